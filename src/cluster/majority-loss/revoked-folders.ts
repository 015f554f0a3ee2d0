import type { Uuid } from '../../base/index.ts';
import type { Metadata, MetadataState } from '../../metadata/index.ts';
import type { Transport } from '../../transport/index.ts';
import { type NodeState, revocationOf, revokedError } from '../data-folder/node-state.ts';

/**
 * The data folders that recoveries have given up, with their node ids as values. Stored like the settings of a
 * resource; Kafka has no resources of type 0, so clients cannot name this one.
 */
export const REVOKED_FOLDERS = { resourceType: 0, resourceName: 'revoked-folders' } as const;

export function revokedFoldersOf(state: MetadataState): readonly Uuid[] {
  return [...state.dynamicConfigs(REVOKED_FOLDERS.resourceType, REVOKED_FOLDERS.resourceName).keys()];
}

/**
 * Copies the revoked folders from the metadata to the node's state, so that nodes that join later refuse them too, from
 * their first handshake after a start. Returns a function that ends this.
 */
export function saveRevokedFolders(metadata: Metadata, node: NodeState, onFatal: (error: Error) => void): () => void {
  const save = (): void => {
    const saved = node.record.revokedFolders ?? [];
    const added = revokedFoldersOf(metadata.state).filter((folder) => !saved.includes(folder));
    if (added.length > 0) node.update({ revokedFolders: [...saved, ...added] }).catch(onFatal);
  };
  save();
  return metadata.onChange((change) => {
    if (change.kind === 'configs-changed' || change.kind === 'replaced') save();
  });
}

/**
 * Stops this node for good when a peer says that the cluster was recovered without it. Being refused is not enough: the
 * lost nodes are a majority, and would serve clients among themselves. Returns a function that ends this.
 */
export function stopWhenRevoked(transport: Transport, node: NodeState, onFatal: (error: Error) => void): () => void {
  return transport.onPeer(({ state, reason }) => {
    const { record } = node;
    if (state !== 'refused' || reason !== revocationOf(record) || revokedError(record) !== undefined) return;
    const stop = (): void => onFatal(revokedError(node.record)!);
    node.update({ revokedFolders: [...(record.revokedFolders ?? []), record.directoryId] }).then(stop, stop);
  });
}
