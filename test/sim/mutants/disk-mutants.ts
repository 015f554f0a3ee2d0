import { withOldCopy } from '../../../sim/cluster/cluster-swarm.ts';
import { type ClusterFault, type ClusterPlan, makeClusterPlan } from '../../../sim/cluster/index.ts';
import { FolderCheck } from '../../../src/cluster/data-folder/folder-check.ts';
import { SegmentReader } from '../../../src/log/segment/segment-reader.ts';
import { batchHeader } from '../../../src/protocol/index.ts';
import { type ClusterMutant, patch } from './cluster-mutant.ts';

/** Three nodes with three replicas, whose records soon leave the memory. */
function replicated(seed: number): ClusterPlan {
  const plan = makeClusterPlan(seed, 3);
  const nodes = { ...plan.nodes, replicationFactor: 3, minInsyncReplicas: 2, segmentBytes: 8_192, tailBytes: 131_072 };
  return { ...plan, nodes: { ...nodes, loops: 1 }, faults: [] };
}

/** Bits flip in several segments of a running node. */
function withLiveRot(seed: number): ClusterPlan {
  const plan = replicated(seed);
  const load = { ...plan.load, producers: 3, thinkMs: 10, recordBytesMax: 1_000, windowMax: 5 };
  const rot = (segment: number): ClusterFault => {
    return { atMs: 2_500, kind: 'rot', node: 2, segment, position: 100, downMs: 0, isLive: true };
  };
  return { ...plan, load, chaosMs: 3_000, faults: [0, 1, 2, 3].map(rot) };
}

export const diskMutants: readonly ClusterMutant[] = [
  {
    name: 'serve batches from segments without a check',
    bug: 'a flipped bit reaches consumers, although other replicas are intact',
    seedsMax: 10,
    // With odd seeds, the background check does not find the damage first.
    makePlan: (seed) => withLiveRot(2 * seed - 1),
    sabotage: () =>
      patch(SegmentReader.prototype, 'read', ({ value: read }) => ({
        async value(this: SegmentReader, ...parameters: Parameters<SegmentReader['read']>) {
          const [segment, request] = parameters;
          if (segment.compacted) return read.call(this, ...parameters);
          const { bytes, release } = await this.piece(segment, 0, segment.sizeBytes);
          let at = 0;
          while (batchHeader.lastOffset(bytes, at) < request.offset) at += batchHeader.sizeBytes(bytes, at);
          const batch = bytes.subarray(at, at + batchHeader.sizeBytes(bytes, at));
          const nextOffset = batchHeader.lastOffset(batch, 0) + 1;
          if (nextOffset <= request.endOffset)
            return { buffers: [batch], sizeBytes: batch.length, nextOffset, release };
          release();
          return read.call(this, ...parameters);
        },
      })),
  },
  {
    name: 'take an old copy of a data folder for the current one',
    bug: 'a node that has forgotten acknowledged records elects a leader that lacks them',
    seedsMax: 30,
    makePlan: (seed) => withOldCopy(replicated(seed)),
    sabotage: () => {
      const mends = [
        patch(FolderCheck.prototype, 'isOldCopy', () => ({ value: async () => false })),
        patch(FolderCheck.prototype, 'start', () => ({ value: () => {} })),
      ];
      return () => {
        for (const mend of mends) mend();
      };
    },
  },
];
