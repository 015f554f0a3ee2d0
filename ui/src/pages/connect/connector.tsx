import { useState } from 'preact/hooks';
import { may, mayChange } from '../../access.ts';
import {
  Button,
  ChangeDialog,
  type Column,
  CopyButton,
  Empty,
  ErrorNotice,
  isMissing,
  LinkButton,
  Menu,
  Page,
  Section,
  Stats,
  Table,
} from '../../components/index.ts';
import { formatCount } from '../../format.ts';
import { useLoad } from '../../load.ts';
import { go, href } from '../../navigation.ts';
import { LAG_HINT } from './list.tsx';
import { State, shortName } from './state.tsx';
import { apiPath, type ConnectorDetails, HIDDEN, type Task } from './types.ts';

const EVERY_MS = 2_000;

interface Action {
  readonly title: string;
  /** Suffix of the connector's URL; empty for deletion. */
  readonly path: string;
  readonly done: string;
}

// Workers accept these requests and carry them out afterwards.
const PAUSE: Action = { title: 'Pause', path: '/pause', done: 'The connector is being paused' };
const RESUME: Action = { title: 'Resume', path: '/resume', done: 'The connector is being resumed' };
const RESTART: Action = { title: 'Restart', path: '/restart', done: 'The connector is being restarted' };
const RESTART_FAILED: Action = {
  title: 'Restart failed',
  path: '/restart?onlyFailed=true',
  done: 'The restart has begun',
};
const DELETE: Action = { title: 'Delete connector', path: '', done: 'The connector is deleted' };

export function Connector({ cluster, name }: { cluster: string; name: string }) {
  const path = apiPath(cluster, 'connectors', name);
  const [action, setAction] = useState<Action>();
  const [isDeleted, setDeleted] = useState(false);
  // Do not reload a connector that is being deleted.
  const { data, error, reload } = useLoad<ConnectorDetails>(action === DELETE || isDeleted ? undefined : path, {
    everyMs: EVERY_MS,
  });
  const above = [['Connect', ['connect']]] as const;
  if (data === undefined || isMissing(error))
    return (
      <Page title={name} above={above}>
        {error !== undefined &&
          (isMissing(error) ? <Empty>{error.message}</Empty> : <ErrorNotice error={error} onRetry={reload} />)}
      </Page>
    );
  const { state, tasks } = data;
  const failedTasks = tasks.filter((task) => task.state === 'FAILED').length;
  const offered = [
    state === 'PAUSED' || state === 'STOPPED' ? RESUME : PAUSE,
    ...(failedTasks > 0 || state === 'FAILED' ? [RESTART_FAILED] : []),
    RESTART,
    DELETE,
  ];
  const items = offered.map((each) => ({
    title: `${each.title}…`,
    isDangerous: each === DELETE,
    onClick: () => setAction(each),
  }));
  const actions = mayChange('Alter cluster') && (
    <>
      <LinkButton to={href(['connect', cluster, name, 'edit'])}>Edit settings</LinkButton>
      <Menu title="Change" items={items} />
    </>
  );
  return (
    <Page title={name} above={above} more={<State state={state} failedTasks={failedTasks} />} actions={actions}>
      {error !== undefined && <ErrorNotice error={error} onRetry={reload} />}
      <Errors connector={data} />
      <Stats
        items={[
          ['Cluster', cluster],
          ['Type', data.type],
          ['Lag', formatCount(data.lag)],
          ['Plugin', <code key="plugin">{shortName(data.config['connector.class'] ?? '')}</code>],
        ]}
      />
      <Section
        title="Tasks"
        actions={
          data.group !== null &&
          may('Describe any group') && <a href={href(['groups', data.group])}>Show the consumer group</a>
        }
      >
        {data.lagNote !== null && <p class="hint">{data.lagNote}</p>}
        <Table
          label="Tasks"
          columns={taskColumns(setAction)}
          rows={tasks}
          keyOf={({ id }) => id}
          empty="The connector has no tasks."
        />
      </Section>
      <Section title="Settings" actions={<CopyButton text={JSON.stringify(data.config, null, 2)} />}>
        <dl class="connect-settings">
          {Object.entries(data.config).map(([setting, value]) => (
            <div key={setting}>
              <dt>{setting}</dt>
              <dd class={value === HIDDEN ? 'hint' : ''}>{value}</dd>
            </div>
          ))}
        </dl>
      </Section>
      {action !== undefined && (
        <ChangeDialog
          title={`${action.title}: ${name}`}
          method={action === DELETE ? 'DELETE' : 'POST'}
          path={path + action.path}
          action={action.title}
          isDangerous={action === DELETE}
          done={action.done}
          onDone={() => {
            if (action !== DELETE) return reload();
            setDeleted(true);
            go(['connect']);
          }}
          onClose={() => setAction(undefined)}
        />
      )}
    </Page>
  );
}

function taskColumns(onAction: (action: Action) => void): readonly Column<Task>[] {
  const restart: Column<Task> = {
    title: 'Action',
    needs: 'Alter cluster',
    cell: ({ id }) => (
      <Button
        kind="quiet"
        onClick={() =>
          onAction({ title: `Restart task ${id}`, path: `/restart?task=${id}`, done: `Task ${id} is restarted` })
        }
      >
        Restart…
      </Button>
    ),
  };
  return [
    { title: 'Task', cell: ({ id }) => id },
    { title: 'State', cell: ({ state }) => <State state={state} /> },
    { title: 'Worker', isWide: true, isMinor: true, cell: ({ worker }) => worker },
    { title: 'Lag', isNumber: true, hint: LAG_HINT, cell: ({ lag }) => formatCount(lag) },
    restart,
  ];
}

function Errors({ connector }: { connector: ConnectorDetails }) {
  const all = [
    { ...connector, title: 'Connector' },
    ...connector.tasks.map((task) => ({ ...task, title: `Task ${task.id}` })),
  ];
  const failed = all.filter(({ trace }) => trace !== null);
  if (failed.length === 0) return null;
  return (
    <ul class="findings" aria-label="Errors">
      {failed.map(({ title, error, trace }) => (
        <li key={title} class="bad">
          <strong>{title}:</strong> {error}
          <details>
            <summary>Stack trace</summary>
            <pre class="connect-trace">{trace}</pre>
          </details>
        </li>
      ))}
    </ul>
  );
}
