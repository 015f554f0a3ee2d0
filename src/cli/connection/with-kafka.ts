import { KafkaClient } from '../../client/index.ts';
import { bootstrapBrokers } from './addresses.ts';
import type { GlobalOptions } from './session.ts';

/** Runs `work` with a client of the cluster that the options name, and closes it in any case. */
export async function withKafka<Result>(
  options: GlobalOptions,
  work: (client: KafkaClient) => Promise<Result>,
): Promise<Result> {
  const client = new KafkaClient(bootstrapBrokers(options), undefined, options.security);
  try {
    return await work(client);
  } finally {
    client.close();
  }
}
