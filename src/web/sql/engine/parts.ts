import type { KafkaClient } from '../../../client/index.ts';
import type { Decoder } from '../../decoding/index.ts';
import type { ScanSource } from '../../scan/index.ts';
import type { FromEngine } from '../messages.ts';
import type { Catalog } from './catalog.ts';
import type { DuckThread } from './duck-thread.ts';

/** What all queries of an engine process share. */
export interface EngineParts {
  readonly duck: DuckThread;
  readonly catalog: Catalog;
  readonly kafka: KafkaClient;
  readonly decoder: Decoder;
  /** Where the records of a topic are now. */
  findSource(topic: string): Promise<ScanSource>;
  send(message: FromEngine): void;
}
