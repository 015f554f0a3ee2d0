import { join } from 'node:path';
import type { VectorTrouble } from '../../api/index.ts';
import type { VectorMetric, VectorSource } from '../../config/index.ts';
import type { SearchablePartition } from './searchable.ts';

/** Not in the folder of the other indexes, which may be deleted at no cost. */
export function vectorsFolder(dataDir: string): string {
  return join(dataDir, 'vectors');
}

export interface VectorTopic {
  readonly topic: string;
  readonly topicId: string;
  readonly metric: VectorMetric;
  /** Null without `vector.enabled`. */
  readonly source: VectorSource | null;
}

/** What an event loop has of a topic with vectors. */
export interface VectorPeer {
  readonly nodeId: number;
  /** The partitions that it leads. */
  readonly led: readonly SearchablePartition[];
  /** The model that it uses for the topic, whose default is a setting of each node. */
  readonly model: string | null;
  /** The names in the topic's folder. */
  readonly files: readonly string[];
}

/** A file of vectors or a part: `folder` is in `vectorsFolder` or in `indexFolder`. */
export interface FileChunk {
  readonly folder: string;
  readonly name: string;
  /** The position from which it is read. */
  readonly at: number;
  /** The answer can be shorter. */
  readonly length?: number;
}

export interface VectorQuestions {
  /** The named topic, or all topics with `vector.enabled`. */
  readonly vectorTopics: { readonly parameter: string | null; readonly answer: readonly VectorTopic[] };
  /** Of all event loops that respond. `isOwn`: it belongs to this node. */
  readonly vectorPeers: {
    readonly parameter: { readonly topic: string; readonly folder: string };
    readonly answer: readonly (VectorPeer & { readonly isOwn: boolean })[];
  };
  /** Some bytes in Base64; empty at the end of the file. Null if the node does not respond, or lacks the file. */
  readonly vectorChunk: {
    readonly parameter: FileChunk & { readonly nodeId: number };
    readonly answer: string | null;
  };
  /** Replaces the troubles of this node. */
  readonly vectorReport: { readonly parameter: readonly VectorTrouble[]; readonly answer: null };
  /** Those of all nodes that respond. */
  readonly vectorTroubles: { readonly parameter: null; readonly answer: readonly VectorTrouble[] };
}
