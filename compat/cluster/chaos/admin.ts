import { type ConnectionSecurity, KafkaClient } from '../../../src/client/index.ts';
import type { ClusterNode } from '../../../test/support/system/cluster.ts';

const TIMEOUT_MS = 10_000;

/** Sends requests of an administrator to some nodes. Rejects if they do not answer in time. */
export type Admin = <Result>(
  nodes: readonly ClusterNode[],
  work: (client: KafkaClient) => Promise<Result>,
  timeoutMs?: number,
) => Promise<Result>;

/** Each call has its own connections, since an earlier one may hang at a node's former address. */
export function adminWith(security: ConnectionSecurity): Admin {
  return async (nodes, work, timeoutMs = TIMEOUT_MS) => {
    const addresses = nodes.map(({ address }) => ({ host: address.host, port: address.kafkaPort }));
    const client = new KafkaClient(addresses, 'chaos', security);
    const late = Promise.withResolvers<never>();
    const timer = setTimeout(() => late.reject(new Error(`no answer within ${timeoutMs} ms`)), timeoutMs);
    try {
      return await Promise.race([work(client), late.promise]);
    } finally {
      clearTimeout(timer);
      client.close();
    }
  };
}
