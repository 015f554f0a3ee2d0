import type { KafkaClient } from '../../../client/index.ts';
import type { Decoder } from '../../../decoding/index.ts';
import type { ScanSource } from '../../scan/index.ts';
import type { FromEngine } from '../messages.ts';
import type { Catalog } from './catalog.ts';
import type { DuckThread } from './duck-thread.ts';

/** Components shared by all queries of an engine process. */
export interface EngineParts {
  readonly duck: DuckThread;
  readonly catalog: Catalog;
  readonly kafka: KafkaClient;
  readonly decoder: Decoder;
  /** Looks up the current location of a topic's records. */
  findSource(topic: string): Promise<ScanSource>;
  send(message: FromEngine): void;
}
