import { HttpError } from '../../../base/index.ts';
import { counted } from '../preview.ts';
import type { ConnectCluster } from './cluster.ts';
import { connectorPath, readStatus } from './connectors.ts';
import type { ConnectorInfo, ConnectorStateInfo, ServerInfo } from './rest-types.ts';
import type { Plan } from './save.ts';

export interface Restart {
  readonly onlyFailed: boolean;
  readonly task?: number;
}

/** Throws if the connector does not exist. */
async function statusOf(cluster: ConnectCluster, name: string): Promise<ConnectorStateInfo> {
  await cluster.read<ConnectorInfo>(connectorPath(name));
  return readStatus(cluster, name);
}

export async function planPause(cluster: ConnectCluster, name: string): Promise<Plan> {
  const { connector, tasks } = await statusOf(cluster, name);
  const effect = `Pauses ${name} and ${counted(tasks.length, 'task')}; no records are copied until it is resumed`;
  return {
    preview: { effects: connector.state === 'PAUSED' ? [] : [effect] },
    summary: 'pause',
    action: 'pause',
    apply: () => cluster.change('PUT', `${connectorPath(name)}/pause`),
  };
}

export async function planResume(cluster: ConnectCluster, name: string): Promise<Plan> {
  const { connector } = await statusOf(cluster, name);
  return {
    preview: { effects: connector.state === 'RUNNING' ? [] : [`Resumes ${name} from its last offsets`] },
    summary: 'resume',
    action: 'resume',
    apply: () => cluster.change('PUT', `${connectorPath(name)}/resume`),
  };
}

export async function planRestart(cluster: ConnectCluster, name: string, { onlyFailed, task }: Restart): Promise<Plan> {
  const { connector, tasks } = await statusOf(cluster, name);
  if (task !== undefined && !tasks.some(({ id }) => id === task))
    throw new HttpError(404, `the connector ${name} has no task ${task}`);
  const isChosen = ({ state }: { readonly state: string }): boolean => !onlyFailed || state === 'FAILED';
  const chosen = tasks.filter((each) => isChosen(each) && (task ?? each.id) === each.id);
  const restartsConnector = task === undefined && isChosen(connector);
  const effects = [
    ...(restartsConnector ? [`Restarts the connector ${name}`] : []),
    ...(chosen.length === 0
      ? []
      : [`Restarts ${task === undefined ? counted(chosen.length, 'task') : `task ${task}`}`]),
  ];
  const paths =
    task === undefined && restartsTasks(await cluster.read<ServerInfo>('/'))
      ? [`restart?includeTasks=true&onlyFailed=${onlyFailed}`]
      : [...(restartsConnector ? ['restart'] : []), ...chosen.map(({ id }) => `tasks/${id}/restart`)];
  return {
    preview: { effects, warnings: chosen.length === 0 ? [] : ['Records since the last commit may be copied again.'] },
    summary: `restart${task === undefined ? '' : ` task ${task}`}${onlyFailed ? ' if failed' : ''}`,
    action: task === undefined ? 'restart' : `restart-task-${task}`,
    async apply() {
      if (effects.length > 0) for (const path of paths) await cluster.change('POST', `${connectorPath(name)}/${path}`);
    },
  };
}

/**
 * Workers before Kafka 3.0 (KIP-745) ignore `includeTasks` and `onlyFailed`. Confluent Platform reports its own
 * version, such as 6.2.1-ccs; its 7.0 is Kafka 3.0.
 */
function restartsTasks({ version }: ServerInfo): boolean {
  return Number.parseInt(version, 10) >= (/-(?:ccs|ce)\b/.test(version) ? 7 : 3);
}

export async function planDelete(cluster: ConnectCluster, name: string): Promise<Plan> {
  const { tasks } = await statusOf(cluster, name);
  return {
    preview: {
      effects: [`Stops ${counted(tasks.length, 'task')} and deletes ${name} with its settings and secrets`],
      warnings: ['Its topics and offsets stay: a new connector with this name continues from these offsets.'],
      confirm: name,
    },
    summary: 'delete',
    action: 'delete',
    apply: () => cluster.change('DELETE', connectorPath(name)),
  };
}
