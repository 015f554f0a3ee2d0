import type { LogId } from '../../log/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { NodeCalls } from '../node-calls.ts';
import type { ReplicaReconciler } from './replica-reconciler.ts';

const METHOD = 'cluster.is-empty';
const TIMEOUT_MS = 2_000;

/** Returns those of `nodes` that answer that their replica has no entry. Such a replica has never been a voter. */
export async function emptyReplicas(calls: NodeCalls, id: LogId, nodes: readonly NodeId[]): Promise<readonly NodeId[]> {
  const asked = nodes.map((node) => calls.call<LogId, boolean>(node, METHOD, id, TIMEOUT_MS).catch(() => false));
  const answers = await Promise.all(asked);
  return nodes.filter((_, at) => answers[at]);
}

export function serveEmptiness(replicas: Pick<ReplicaReconciler, 'get'>, calls: NodeCalls): void {
  calls.serve(METHOD, ({ topicId, partition }: LogId): boolean => {
    const status = replicas.get(topicId, partition)?.status;
    return status?.isEmpty === true && status.failure === undefined;
  });
}
