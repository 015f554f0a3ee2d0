import type { KafkaClient } from '../../client/index.ts';
import { MetadataCachingClient } from './metadata-caching-client.ts';
import type { ScanSource } from './types.ts';

/** Readers often follow each other, so their connections stay open for this long. */
const IDLE_MS = 1_000;

interface Shared {
  readonly kafka: KafkaClient;
  users: number;
  timer: NodeJS.Timeout | undefined;
}

/** Clients of those who read from the same source at the same time, or soon after each other. */
const shared = new WeakMap<ScanSource, Shared>();

/** Lets `work` use a client for this source. */
export async function* withClient<Value>(
  source: ScanSource,
  work: (kafka: KafkaClient) => AsyncGenerator<Value, void>,
): AsyncGenerator<Value, void> {
  const client = shared.get(source) ?? {
    kafka: new MetadataCachingClient([source.address], 'chronik-scan'),
    users: 0,
    timer: undefined,
  };
  shared.set(source, client);
  clearTimeout(client.timer);
  client.users++;
  try {
    yield* work(client.kafka);
  } finally {
    if (--client.users === 0) {
      client.timer = setTimeout(() => {
        shared.delete(source);
        client.kafka.close();
      }, IDLE_MS).unref();
    }
  }
}
