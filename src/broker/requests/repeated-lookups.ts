import { ApiKey } from '../../protocol/index.ts';
import type { Client } from './client.ts';
import { CloseConnection } from './close-connection.ts';
import type { Request } from './request.ts';

/** Longer than a short command takes, and than most elections. */
const PATIENCE_MS = 1_000;

/**
 * Closes connections that keep asking a node that is cut off for leaders or coordinators. librdkafka always asks the
 * broker that it used last, and so would not learn of new leaders. The first requests of a connection are answered:
 * they tell a new client of the other nodes, and this node may be the only one left.
 */
export class RepeatedLookups {
  readonly #isCutOff: () => boolean;
  readonly #firstMs = new WeakMap<Client, number>();

  constructor(isCutOff: () => boolean) {
    this.#isCutOff = isCutOff;
  }

  /** Throws CloseConnection. */
  check({ route: { apiKey }, client, receivedMs }: Request): void {
    if (apiKey !== ApiKey.Metadata && apiKey !== ApiKey.FindCoordinator) return;
    const firstMs = this.#firstMs.get(client);
    if (!this.#isCutOff()) this.#firstMs.delete(client);
    else if (firstMs === undefined) this.#firstMs.set(client, receivedMs);
    else if (receivedMs - firstMs >= PATIENCE_MS) {
      throw new CloseConnection('the metadata of this node may be outdated, so the client should ask another node');
    }
  }
}
