import { counted, nodesText } from '../../base/index.ts';
import { canSpareNode, inSyncMin, minInsyncOf } from '../../cluster/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import type { NextNode } from '../../http/index.ts';
import { isMajority, type Metadata } from '../../metadata/index.ts';

type View = Pick<Metadata, 'topics' | 'brokers' | 'state'>;

/**
 * Returns a function that says why a rolling restart must not go on from this node to the next; undefined if it may.
 *
 * Once the gate has opened, it stays open: it is also a readiness probe, and one failure would otherwise take all
 * nodes out of service together.
 */
export function restartGate(
  nodeId: number,
  metadata: View,
  config: Pick<LiveConfig, 'number'>,
): (next: NextNode) => string | undefined {
  const opened = new Set<NextNode>();
  return (next) => {
    const reason = opened.has(next) ? undefined : reasonToWait(nodeId, next, metadata, config);
    if (reason === undefined) opened.add(next);
    return reason;
  };
}

function reasonToWait(
  nodeId: number,
  next: NextNode,
  metadata: View,
  config: Pick<LiveConfig, 'number'>,
): string | undefined {
  const { state, brokers } = metadata;
  const ownerOf = (id: number): number => state.ownerOf(id);
  const isOwn = (id: number): boolean => ownerOf(id) === nodeId;
  const mayBeNext = (id: number): boolean => (next === 'lower' ? ownerOf(id) < nodeId : !isOwn(id));
  const behind: string[] = [];
  const atRisk: string[] = [];
  const needed = new Set<number>();
  for (const topic of metadata.topics()) {
    const { name, partitions } = topic;
    const minInsyncReplicas = minInsyncOf(topic, config);
    for (const image of partitions) {
      const { partition, leaderId, replicas, isr, addingReplicas } = image;
      const isBehind = (id: number): boolean => isOwn(id) && !isr.includes(id) && !addingReplicas?.includes(id);
      if (leaderId !== -1 && replicas.some(isBehind)) behind.push(`${name}-${partition}`);
      // Waiting does not help a partition that needs all its replicas.
      if (!canSpareNode(image, minInsyncReplicas)) continue;
      // The ISR keeps a stopped node until its leader has reported, and says nothing without a leader.
      const inSync = isr.filter((id) => brokers.has(id));
      if (leaderId !== -1 && inSync.length > inSyncMin(image, minInsyncReplicas)) continue;
      if (inSync.some(mayBeNext)) atRisk.push(`${name}-${partition}`);
      for (const id of inSync.filter(mayBeNext)) needed.add(ownerOf(id));
    }
  }
  if (behind.length > 0) return `replicas are catching up: ${behind.length}, such as ${behind[0]}`;
  if (atRisk.length > 0)
    return `${counted(atRisk.length, 'partition')}, such as ${atRisk[0]}, cannot spare ${nodesText(needed)}: other replicas are down or behind`;
  const { voters, lost } = state.metadataMembers;
  const running = voters.filter((id) => brokers.has(id) && !lost.includes(id));
  if (voters.length < 3 || isMajority(running.slice(1), voters) || !running.some(mayBeNext)) return undefined;
  return `the metadata cannot spare ${nodesText(running.filter(mayBeNext))}: other voters are down or have lost it`;
}
