import type { SchemaMethods } from '../../schemas/index.ts';
import type { NodeFacts, NodeQuestions, VectorTopic } from '../api/index.ts';
import type { ServiceAddress } from './embedding-service.ts';
import type { VectorStatus } from './topic-files.ts';

export interface VectorSetup {
  readonly facts: NodeFacts;
  /** Folder of all vectors of this node. */
  readonly folder: string;
  readonly address: ServiceAddress;
  /** See DiskBudget. */
  readonly figures: Float64Array;
}

export interface VectorReport extends VectorStatus {
  readonly topic: string;
  /** See `folderOf`. */
  readonly folder: string;
  /** Why the vectors do not advance. */
  readonly error: string | null;
}

/** Methods of the main thread that the thread for vectors calls. */
export interface VectorHostMethods extends SchemaMethods {
  readonly ask: (question: { readonly name: keyof NodeQuestions; readonly parameter: unknown }) => Promise<unknown>;
  readonly report: (report: VectorReport) => void;
  readonly warn: (message: string) => void;
}

/** The topics with vectors, after each poll. */
export interface VectorList {
  readonly kind: 'topics';
  readonly topics: readonly VectorTopic[];
}
