import { createServer } from 'node:net';
import { addressError } from '../start-error.ts';

/**
 * Checks early that the Kafka port can be bound. The listener starts last, possibly after a long wait for other nodes.
 * Throws StartError.
 */
export async function checkPort({ host, port }: { readonly host: string; readonly port: number }): Promise<void> {
  if (port === 0) return;
  const server = createServer();
  try {
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen({ port, ...(host === '*' ? {} : { host }) }, resolve);
    });
  } catch (error) {
    throw addressError(error, 'Kafka listener', host, port, '--kafka-port or --bind-addr');
  } finally {
    await new Promise((resolve) => server.close(resolve));
  }
}
