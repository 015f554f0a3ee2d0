import { ClusterError, type Metadata } from '../../metadata/index.ts';
import type { NodeState } from './node-state.ts';

/**
 * Saves the id of the cluster as soon as the metadata contains it, so that this node never connects to another cluster.
 * Returns a function that ends this.
 */
export function saveClusterId(metadata: Metadata, node: NodeState, onFatal: (error: Error) => void): () => void {
  const save = (): void => {
    const { clusterId } = metadata;
    const saved = node.record.clusterId;
    if (clusterId === '' || clusterId === saved) return;
    if (saved === '') node.update({ clusterId }).catch(onFatal);
    else
      onFatal(
        new ClusterError(`The data folder belongs to the cluster ${saved}, its metadata to the cluster ${clusterId}.`),
      );
  };
  save();
  return metadata.onChange((change) => {
    if (change.kind === 'brokers-changed' || change.kind === 'replaced') save();
  });
}
