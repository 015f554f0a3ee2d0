import { useState } from 'preact/hooks';
import { AmountField, Button, ChangeDialog, ErrorNotice, Field, Select, Table } from '../../components/index.ts';
import { formatBytes } from '../../format.ts';
import { useLoad } from '../../load.ts';
import { readAmount, unitOf } from '../../units.ts';

type Entity = Readonly<Partial<Record<'user' | 'client-id' | 'ip', string | null>>>;

interface Quota {
  readonly entity: Entity;
  /** The entity, described in words. */
  readonly who: string;
  readonly values: Readonly<Record<string, number>>;
}

const LIMITS = [
  ['producer_byte_rate', 'Bytes written a second'],
  ['consumer_byte_rate', 'Bytes read a second'],
  ['request_percentage', 'Time of the processor, %'],
  ['controller_mutation_rate', 'Partitions created or deleted a second'],
] as const;
const ADDRESS_LIMITS = [['connection_creation_rate', 'Connections a second']] as const;

const KINDS = [
  ['user', 'A user'],
  ['client-id', 'A client id'],
  ['both', 'A user with a client id'],
  ['ip', 'An IP address'],
] as const;
type Kind = (typeof KINDS)[number][0];

export function Quotas() {
  const { data, error, reload } = useLoad<{ readonly quotas: readonly Quota[] }>('_api/access/quotas');
  const [edited, setEdited] = useState<Quota | 'new'>();
  return (
    <>
      <div class="bar">
        <p class="hint">Each node applies the limits separately. The most specific quota applies to a client.</p>
        <Button kind="primary" needs="AlterConfigs cluster" onClick={() => setEdited('new')}>
          Create quota
        </Button>
      </div>
      {error !== undefined && <ErrorNotice error={error} onRetry={reload} />}
      {data !== undefined && (
        <Table
          label="Quotas"
          rows={data.quotas}
          keyOf={({ entity }) => JSON.stringify(entity)}
          defaultSort="who"
          empty="There are no quotas: nobody is slowed down."
          columns={[
            { title: 'For', sort: 'who', value: ({ who }) => who, cell: ({ who }) => who, isWide: true },
            {
              title: 'Limits',
              cell: ({ values }) =>
                Object.entries(values)
                  .map(([name, value]) => `${name} ${limitText(name, value)}`)
                  .join(', '),
            },
            {
              title: 'Change',
              needs: 'AlterConfigs cluster',
              cell: (quota) => (
                <Button kind="quiet" label={`Change the quota for ${quota.who}`} onClick={() => setEdited(quota)}>
                  Change
                </Button>
              ),
            },
          ]}
        />
      )}
      {edited !== undefined && (
        <EditQuota quota={edited === 'new' ? undefined : edited} onClose={() => setEdited(undefined)} onDone={reload} />
      )}
    </>
  );
}

function EditQuota({ quota, onClose, onDone }: { quota: Quota | undefined; onClose: () => void; onDone: () => void }) {
  const [kind, setKind] = useState<Kind>('user');
  const [name, setName] = useState('');
  const [clientId, setClientId] = useState('');
  const [values, setValues] = useState<Readonly<Record<string, string>>>(() =>
    Object.fromEntries(Object.entries(quota?.values ?? {}).map(([key, value]) => [key, String(value)])),
  );
  const entity = quota?.entity ?? entityOf(kind, name.trim(), clientId.trim());
  const limits = entity.ip === undefined ? LIMITS : ADDRESS_LIMITS;
  // An empty field removes the quota that there was.
  const wanted = limits.flatMap(([key]) => {
    const text = values[key]?.trim() ?? '';
    const value = unitOf(key) === 'bytes' ? readAmount(text, 'bytes').value : text;
    return value === '' && quota?.values[key] === undefined
      ? []
      : [[key, value === '' ? null : Number(value)] as const];
  });
  return (
    <ChangeDialog
      title={quota === undefined ? 'Create a quota' : `Quota for ${quota.who}`}
      method="PUT"
      path="_api/access/quotas"
      body={{ entity, values: Object.fromEntries(wanted) }}
      isComplete={wanted.length > 0 && wanted.every(([, value]) => !Number.isNaN(value))}
      action={quota === undefined ? 'Create quota' : 'Change quota'}
      done={wanted.every(([, value]) => value === null) ? 'The quota is removed' : 'The quota is in effect'}
      onClose={onClose}
      onDone={onDone}
    >
      {quota === undefined && (
        <>
          <Select label="For" value={kind} options={KINDS} onChange={setKind} />
          <Field
            label={kind === 'client-id' ? 'Client id' : kind === 'ip' ? 'Address' : 'User'}
            value={name}
            onInput={setName}
            placeholder="all without a quota of their own"
          />
          {kind === 'both' && (
            <Field label="Client id" value={clientId} onInput={setClientId} placeholder="each of them by itself" />
          )}
        </>
      )}
      {limits.map(([key, label]) => {
        const value = values[key] ?? '';
        const onInput = (text: string): void => setValues({ ...values, [key]: text });
        const field = { label, value, onInput, placeholder: 'no limit' };
        return unitOf(key) === 'bytes' ? (
          <AmountField key={key} unit="bytes" {...field} />
        ) : (
          <Field key={key} {...field} error={Number.isNaN(Number(value)) ? 'Enter a number.' : undefined} />
        );
      })}
    </ChangeDialog>
  );
}

function limitText(name: string, value: number): string {
  return unitOf(name) === 'bytes' ? `${formatBytes(value)}/s` : value.toLocaleString('en-US');
}

function entityOf(kind: Kind, name: string, clientId: string): Entity {
  if (kind === 'both') return { user: name || null, 'client-id': clientId || null };
  return { [kind]: name || null };
}
