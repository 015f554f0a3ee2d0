import type { Metadata } from '../metadata/index.ts';
import type { AuditLog } from './audit-log.ts';

/** Records nodes that join or leave, while this node is the controller. Returns a function that ends this. */
export function auditMembers(audit: AuditLog, metadata: Metadata, nodeId: number): () => void {
  // Further event loops are members too, but no nodes.
  const nodes = (): ReadonlySet<number> =>
    new Set([...metadata.state.members.keys()].filter((id) => metadata.state.ownerOf(id) === id));
  let known = nodes();
  return metadata.onChange(({ kind }) => {
    if (kind !== 'brokers-changed' && kind !== 'replaced') return;
    const before = known;
    const after = nodes();
    known = after;
    if (metadata.controllerId !== nodeId) return;
    for (const id of new Set([...before, ...after])) {
      if (before.has(id) && after.has(id)) continue;
      const action = after.has(id) ? 'join' : 'leave';
      // Listeners run while the metadata applies an event, and must not propose the next one.
      queueMicrotask(() => audit.record({ kind: 'node', name: String(id), action, values: [] }, audit.ownActor));
    }
  });
}
