import type { KafkaClient } from '../../client/index.ts';
import { MetadataCachingClient } from './metadata-caching-client.ts';
import type { ScanSource } from './types.ts';

/** Idle time before connections are closed; readers often come in quick succession. */
const IDLE_MS = 1_000;

interface Shared {
  readonly kafka: KafkaClient;
  users: number;
  timer: NodeJS.Timeout | undefined;
}

/** Clients shared by concurrent or consecutive readers of the same source. */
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
