import { useState } from 'preact/hooks';
import {
  Badge,
  Button,
  ChangeDialog,
  Checkbox,
  ErrorNotice,
  Field,
  Notice,
  SearchBox,
  Select,
  Table,
} from '../../components/index.ts';
import { useFilter } from '../../list.ts';
import { useLoad } from '../../load.ts';
import { withQuery } from '../../request.ts';
import { CheckAccess } from './acl-check.tsx';
import { KINDS, type Kind, OPERATIONS } from './acl-kinds.ts';
import { GrantPreset } from './acl-preset.tsx';

interface Acl {
  readonly principal: string;
  readonly host: string;
  readonly operation: string;
  readonly permission: string;
  readonly resourceType: string;
  readonly resourceName: string;
  readonly patternType: string;
}

type ShownAcl = Acl & { readonly sentence: string };

export function Acls() {
  const { data, error, reload } = useLoad<{ readonly isEnabled: boolean; readonly acls: readonly ShownAcl[] }>(
    '_api/access/acls',
  );
  const [isCreating, setCreating] = useState(false);
  const [tool, setTool] = useState<'preset' | 'check'>();
  const [ending, setEnding] = useState<ShownAcl>();
  const filter = useFilter();
  const words = filter.value.toLowerCase().split(/\s+/);
  const acls = data?.acls.filter((acl) => {
    const text = `${acl.sentence} ${acl.operation} ${acl.resourceType}`.toLowerCase();
    return words.every((word) => text.includes(word));
  });
  return (
    <>
      {data?.isEnabled === false && (
        <Notice tone="warn">
          Everyone may do everything: the nodes have no <code>authorizer.class.name</code>.
        </Notice>
      )}
      <div class="bar">
        <SearchBox label="Filter by user, operation or resource" {...filter} />
        {data?.isEnabled === true && (
          <div class="row bar-end">
            <Button onClick={() => setTool('check')}>Check access</Button>
            <Button needs="Alter cluster" onClick={() => setCreating(true)}>
              Create ACL
            </Button>
            <Button kind="primary" needs="Alter cluster" onClick={() => setTool('preset')}>
              Grant access
            </Button>
          </div>
        )}
      </div>
      {error !== undefined && <ErrorNotice error={error} onRetry={reload} />}
      {data?.isEnabled === true && (
        <Table
          label="ACLs"
          rows={acls ?? []}
          keyOf={(acl) => JSON.stringify(acl)}
          defaultSort="principal"
          empty={filter.value === '' ? 'There are no ACLs: only super users may do anything.' : 'No ACL is like that.'}
          columns={[
            {
              title: 'Who',
              sort: 'principal',
              value: ({ principal }) => principal,
              cell: ({ principal }) => (principal === 'User:*' ? 'everyone' : principal.replace(/^User:/, '')),
            },
            {
              title: 'Permission',
              cell: ({ permission }) => (
                <Badge tone={permission === 'Deny' ? 'bad' : 'good'}>{permission === 'Deny' ? 'may not' : 'may'}</Badge>
              ),
            },
            {
              title: 'Operation',
              sort: 'operation',
              value: ({ operation }) => operation,
              cell: (acl) => acl.operation,
            },
            {
              title: 'Resource',
              sort: 'resource',
              value: ({ resourceType, resourceName }) => `${resourceType} ${resourceName}`,
              cell: ({ resourceType, resourceName, patternType }) =>
                resourceType === 'Cluster'
                  ? 'the cluster'
                  : `${resourceType} ${resourceName}${patternType === 'Prefixed' ? '…' : ''}`,
              isWide: true,
            },
            { title: 'From', isMinor: true, cell: ({ host }) => (host === '*' ? 'everywhere' : host) },
            {
              title: 'Change',
              needs: 'Alter cluster',
              cell: (acl) => (
                <Button kind="quiet" label={`Delete: ${acl.sentence}`} onClick={() => setEnding(acl)}>
                  Delete
                </Button>
              ),
            },
          ]}
        />
      )}
      {isCreating && <CreateAcl onClose={() => setCreating(false)} onDone={reload} />}
      {tool === 'preset' && <GrantPreset onClose={() => setTool(undefined)} onDone={reload} />}
      {tool === 'check' && <CheckAccess onClose={() => setTool(undefined)} />}
      {ending !== undefined && (
        <ChangeDialog
          title="Delete an ACL"
          method="DELETE"
          path={withQuery('_api/access/acls', { ...ending, sentence: undefined })}
          action="Delete ACL"
          isDangerous
          done="Deleted the ACL"
          onClose={() => setEnding(undefined)}
          onDone={reload}
        >
          <p>{ending.sentence}</p>
        </ChangeDialog>
      )}
    </>
  );
}

function CreateAcl({ onClose, onDone }: { onClose: () => void; onDone: () => void }) {
  const [principal, setPrincipal] = useState('');
  const [isDenied, setDenied] = useState(false);
  const [resourceType, setType] = useState<Kind>('Topic');
  const [operation, setOperation] = useState<string>('Read');
  const [resourceName, setName] = useState('');
  const [isPrefix, setPrefix] = useState(false);
  const [host, setHost] = useState('');
  const hasName = resourceType !== 'Cluster';
  const choose = (kind: Kind): void => {
    setType(kind);
    setOperation(OPERATIONS[kind][0]);
  };
  return (
    <ChangeDialog
      title="Create an ACL"
      method="POST"
      path="_api/access/acls"
      body={{
        principal: principal.trim(),
        operation,
        resourceType,
        permission: isDenied ? 'Deny' : 'Allow',
        ...(hasName ? { resourceName: resourceName.trim(), patternType: isPrefix ? 'Prefixed' : 'Literal' } : {}),
        ...(host.trim() === '' ? {} : { host: host.trim() }),
      }}
      isComplete={principal.trim() !== '' && (!hasName || resourceName.trim() !== '')}
      action="Create ACL"
      done="Created the ACL"
      onClose={onClose}
      onDone={onDone}
    >
      <Field label="User" value={principal} onInput={setPrincipal} hint="* is everyone." />
      <Select label="Resource" value={resourceType} options={KINDS} onChange={choose} />
      {hasName && (
        <>
          <Field label="Name" value={resourceName} onInput={setName} hint="* is all." />
          <Checkbox label="All whose names begin like this" checked={isPrefix} onChange={setPrefix} />
        </>
      )}
      <Select
        label="Operation"
        value={operation}
        options={OPERATIONS[resourceType].map((each) => [each as string, each] as const)}
        onChange={setOperation}
      />
      <Field label="Only from this IP address" value={host} onInput={setHost} placeholder="everywhere" />
      <Checkbox label="Deny it, instead of allowing it" checked={isDenied} onChange={setDenied} />
    </ChangeDialog>
  );
}
