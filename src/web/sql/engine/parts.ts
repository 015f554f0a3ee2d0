import type { KafkaClient } from '../../../client/index.ts';
import type { Decoder } from '../../../decoding/index.ts';
import type { ScanSource } from '../../scan/index.ts';
import type { InvalidFile } from '../../store/index.ts';
import type { EngineQuestions, FromEngine, StoreQuestions } from '../messages.ts';
import type { Catalog } from './catalog.ts';
import type { DuckThread } from './duck-thread.ts';

/** The columns of searchable topics. */
export interface Store {
  /** The only folder from which the engine can read them. It is empty between queries. */
  readonly folder: string;
  readonly partitionsOf: StoreQuestions['storedPartitions'];
  readonly fill: StoreQuestions['fillPart'];
  readonly invalidate: (file: InvalidFile) => void;
  /** Writes to the server's log. */
  report(problem: string): void;
}

/** Components shared by all queries of an engine process. */
export interface EngineParts {
  readonly duck: DuckThread;
  readonly catalog: Catalog;
  readonly kafka: KafkaClient;
  readonly decoder: Decoder;
  /** Looks up the current location of a topic's records. */
  findSource(topic: string): Promise<ScanSource>;
  readonly findMarks: StoreQuestions['marks'];
  /** The saved queries in SQL that the user may see. */
  views(): ReturnType<EngineQuestions['views']>;
  /** Those of the topics that are compacted, also for a user who may not see their settings. */
  compacted(topics: readonly string[]): ReturnType<EngineQuestions['compacted']>;
  /** Undefined on a node without a data folder. */
  readonly store: Store | undefined;
  send(message: FromEngine): void;
}
