import type { MetricFamily } from '../../base/index.ts';
import type { MetadataView } from '../../metadata/index.ts';
import type { NodeState } from '../data-folder/node-state.ts';

/** The metrics of the membership of a node in its cluster. */
export function clusterFamilies({ record }: NodeState, metadata: MetadataView): MetricFamily[] {
  const labels = { node_id: record.nodeId };
  return [
    {
      name: 'chronik_raft_node_restarts_total',
      help: 'Restarts of this node on the same data folder.',
      type: 'counter',
      collect: () => [{ labels, value: record.restarts }],
    },
    {
      name: 'chronik_raft_metadata_leader',
      help: 'Id of the controller; -1 while there is none.',
      type: 'gauge',
      collect: () => [{ labels, value: metadata.controllerId }],
    },
  ];
}
