import { useState } from 'preact/hooks';
import { Button, Field, Page } from '../../components/index.ts';
import { useLoad } from '../../load.ts';
import { go, place } from '../../navigation.ts';
import { SettingList } from './setting-list.tsx';
import type { Resource } from './types.ts';

interface Choices {
  readonly groups: readonly string[];
  readonly clientMetrics: readonly string[];
}

interface Cluster {
  readonly members: readonly { readonly nodeId: number; readonly state: string }[];
}

/** Settings of all resource types. Topics and groups also show theirs on their own pages. */
export default function Settings() {
  const { query } = place.value;
  const { data: cluster } = useLoad<Cluster>('_api/cluster');
  const { data: known } = useLoad<Choices>('_api/settings/resources');
  const first = cluster?.members.find(({ state }) => state === 'up')?.nodeId ?? cluster?.members[0]?.nodeId;
  const type = (query.get('type') ?? 'broker') as Resource['type'];
  const name = query.get('name') ?? (query.has('type') || first === undefined ? '' : String(first));
  const chosen = `${type}:${name}`;
  const nodes = cluster?.members ?? [];
  const [isOther, setOther] = useState(false);
  const choose = (value: string): void => {
    if (value === 'other') {
      setOther(true);
      return;
    }
    const at = value.indexOf(':');
    go(['settings'], { type: value.slice(0, at), name: value.slice(at + 1) });
  };
  const isListed = known !== undefined && cluster !== undefined;
  const groups = [
    [
      'Nodes',
      [
        ...nodes.map(({ nodeId }) => [`broker:${nodeId}`, `Node ${nodeId}`] as const),
        ['broker:', 'All nodes, while they run'] as const,
      ],
    ],
    ['Log levels', nodes.map(({ nodeId }) => [`logger:${nodeId}`, `Loggers of node ${nodeId}`] as const)],
    ['Groups with own settings', (known?.groups ?? []).map((group) => [`group:${group}`, group] as const)],
    ['Client metrics', (known?.clientMetrics ?? []).map((each) => [`client-metrics:${each}`, each] as const)],
  ] as const;
  const isKnown = groups.some(([, options]) => options.some(([value]) => value === chosen));
  return (
    <Page title="Settings">
      <div class="field resource">
        <label for="resource">Settings of</label>
        <select id="resource" value={chosen} onChange={(event) => choose(event.currentTarget.value)}>
          {groups.map(
            ([title, options]) =>
              options.length > 0 && (
                <optgroup key={title} label={title}>
                  {options.map(([value, text]) => (
                    <option key={value} value={value}>
                      {text}
                    </option>
                  ))}
                </optgroup>
              ),
          )}
          {!isKnown && isListed && <option value={chosen}>{chosen.replace(':', ' ')}</option>}
          <option value="other">A topic, group or client metrics subscription…</option>
        </select>
      </div>
      {isOther && <OtherResource onClose={() => setOther(false)} />}
      {isListed && <SettingList key={chosen} type={type} name={name} />}
    </Page>
  );
}

const TYPES = ['topic', 'group', 'client-metrics'] as const;

function OtherResource({ onClose }: { onClose: () => void }) {
  const [type, setType] = useState<(typeof TYPES)[number]>('topic');
  const [name, setName] = useState('');
  return (
    <form
      class="row"
      onSubmit={(event) => {
        event.preventDefault();
        if (name === '') return;
        onClose();
        go(['settings'], { type, name });
      }}
    >
      <div class="field">
        <label for="other-type">Kind</label>
        <select
          id="other-type"
          value={type}
          onChange={(event) => setType(event.currentTarget.value as (typeof TYPES)[number])}
        >
          {TYPES.map((each) => (
            <option key={each} value={each}>
              {each.replace('-', ' ')}
            </option>
          ))}
        </select>
      </div>
      <Field label="Name" value={name} onInput={setName} />
      <Button type="submit">Show</Button>
      <Button onClick={onClose}>Cancel</Button>
    </form>
  );
}
