import type { LogId } from '../../log/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { NodeCalls } from '../node-calls.ts';
import type { ReplicaReconciler } from './replica-reconciler.ts';

const IS_EMPTY = 'cluster.is-empty';
const IS_DAMAGED = 'cluster.is-damaged';
const TIMEOUT_MS = 2_000;

/** Returns those of `nodes` that answer that their replica has no entry. Such a replica has never been a voter. */
export function emptyReplicas(calls: NodeCalls, id: LogId, nodes: readonly NodeId[]): Promise<readonly NodeId[]> {
  return affirming(calls, IS_EMPTY, id, nodes);
}

/** Returns those of `nodes` that answer that their replica is offline because of damage. */
export function damagedReplicas(calls: NodeCalls, id: LogId, nodes: readonly NodeId[]): Promise<readonly NodeId[]> {
  return affirming(calls, IS_DAMAGED, id, nodes);
}

async function affirming(
  calls: NodeCalls,
  method: string,
  id: LogId,
  nodes: readonly NodeId[],
): Promise<readonly NodeId[]> {
  const asked = nodes.map((node) => calls.call<LogId, boolean>(node, method, id, TIMEOUT_MS).catch(() => false));
  const answers = await Promise.all(asked);
  return nodes.filter((_, at) => answers[at]);
}

export function serveEmptiness(replicas: Pick<ReplicaReconciler, 'get'>, calls: NodeCalls): void {
  calls.serve(IS_EMPTY, ({ topicId, partition }: LogId): boolean => {
    const status = replicas.get(topicId, partition)?.status;
    return status?.isEmpty === true && status.failure === undefined;
  });
  calls.serve(
    IS_DAMAGED,
    ({ topicId, partition }: LogId): boolean => replicas.get(topicId, partition)?.status.failure?.reason === 'damaged',
  );
}
