import { useState } from 'preact/hooks';
import { Button, ChangeDialog, ErrorNotice, Field, SearchBox, Table } from '../../components/index.ts';
import { useFilter } from '../../list.ts';
import { useLoad } from '../../load.ts';
import { href } from '../../navigation.ts';
import { withQuery } from '../../request.ts';

interface User {
  readonly name: string;
  readonly mechanisms: readonly string[];
  readonly acls: number;
}

type Change = { readonly kind: 'create' } | { readonly kind: 'password' | 'delete'; readonly name: string };

/** Users who have a password. */
export function Users() {
  const { data, error, reload } = useLoad<{ readonly users: readonly User[] }>('_api/access/users');
  const [change, setChange] = useState<Change>();
  const filter = useFilter();
  const users = data?.users.filter(({ name }) => name.toLowerCase().includes(filter.value.toLowerCase())) ?? [];
  const close = (): void => setChange(undefined);
  return (
    <>
      <div class="bar">
        <SearchBox label="Filter by name" {...filter} />
        <Button kind="primary" needs="Alter cluster" onClick={() => setChange({ kind: 'create' })}>
          Create user
        </Button>
      </div>
      {error !== undefined && <ErrorNotice error={error} onRetry={reload} />}
      {data !== undefined && (
        <Table
          label="Users"
          rows={users}
          keyOf={({ name }) => name}
          defaultSort="name"
          empty={filter.value === '' ? 'Nobody has a password here yet.' : 'No user is called like that.'}
          columns={[
            { title: 'Name', sort: 'name', value: ({ name }) => name, cell: ({ name }) => name, isWide: true },
            { title: 'Logs in with', isMinor: true, cell: ({ mechanisms }) => mechanisms.join(', ') },
            {
              title: 'ACLs',
              isNumber: true,
              sort: 'acls',
              value: ({ acls }) => acls,
              cell: ({ name, acls }) => <a href={href(['access'], { tab: 'acls', filter: name })}>{acls}</a>,
            },
            {
              title: 'Change',
              needs: 'Alter cluster',
              cell: ({ name }) => (
                <>
                  <Button
                    kind="quiet"
                    label={`Change the password of ${name}`}
                    onClick={() => setChange({ kind: 'password', name })}
                  >
                    Password
                  </Button>
                  <Button kind="quiet" label={`Delete ${name}`} onClick={() => setChange({ kind: 'delete', name })}>
                    Delete
                  </Button>
                </>
              ),
            },
          ]}
        />
      )}
      {change?.kind === 'delete' && (
        <ChangeDialog
          title={`Delete ${change.name}`}
          method="DELETE"
          path={pathOf(change.name)}
          action="Delete user"
          isDangerous
          done={`Deleted ${change.name}`}
          onClose={close}
          onDone={reload}
        />
      )}
      {(change?.kind === 'create' || change?.kind === 'password') && (
        <SetPassword name={change.kind === 'create' ? undefined : change.name} onClose={close} onDone={reload} />
      )}
    </>
  );
}

/** `name` is undefined for a new user. The password is discarded when the dialog closes. */
function SetPassword(props: { name: string | undefined; onClose: () => void; onDone: () => void }) {
  const [typed, setTyped] = useState('');
  const name = props.name ?? typed.trim();
  const [password, setPassword] = useState('');
  const isNew = props.name === undefined;
  return (
    <ChangeDialog
      title={isNew ? 'Create a user' : `Change the password of ${name}`}
      method="PUT"
      path={withQuery(pathOf(name), { exists: !isNew })}
      body={{}}
      secret={{ password }}
      isComplete={name !== '' && password !== ''}
      action={isNew ? 'Create user' : 'Change password'}
      done={isNew ? `Created ${name}` : `${name} has another password`}
      onClose={props.onClose}
      onDone={props.onDone}
    >
      {isNew && <Field label="Name" value={typed} onInput={setTyped} />}
      <Field
        label="Password"
        type="password"
        value={password}
        onInput={setPassword}
        hint="Nodes keep only salted hashes: nobody can read it here later."
      />
    </ChangeDialog>
  );
}

function pathOf(name: string): string {
  return `_api/access/users/${encodeURIComponent(name)}`;
}
