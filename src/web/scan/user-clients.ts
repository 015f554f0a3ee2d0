import type { ClusterAddress, KafkaClient } from '../../client/index.ts';
import { MetadataCachingClient } from './metadata-caching-client.ts';

const IDLE_MS = 60_000;

/** The Kafka clients of a worker thread, which serves all users: one for each login and address. */
export class UserClients {
  readonly #clientId: string;
  readonly #clients = new Map<string, { readonly kafka: KafkaClient; uses: number; timer?: NodeJS.Timeout }>();

  constructor(clientId: string) {
    this.#clientId = clientId;
  }

  async use<Result>(address: ClusterAddress, work: (kafka: KafkaClient) => Promise<Result>): Promise<Result> {
    const key = JSON.stringify([address.host, address.port, address.security?.login, address.security?.statedAddress]);
    const client = this.#clients.getOrInsertComputed(key, () => ({
      kafka: new MetadataCachingClient([address], this.#clientId),
      uses: 0,
    }));
    clearTimeout(client.timer);
    client.uses++;
    try {
      return await work(client.kafka);
    } finally {
      if (--client.uses === 0)
        client.timer = setTimeout(() => {
          this.#clients.delete(key);
          client.kafka.close();
        }, IDLE_MS).unref();
    }
  }
}
