import type { KafkaClient } from '../../client/index.ts';
import type { LinkServices, SourceAddress } from '../types.ts';
import { openSource } from './open-source.ts';

/** Caches a client of the source until the address or credentials change, or `reset` is called. */
export class SourceClient {
  readonly #services: LinkServices;
  #open: { readonly key: string; readonly client: KafkaClient } | undefined;
  #isClosed = false;

  constructor(services: LinkServices) {
    this.#services = services;
  }

  /** Returns the client. Throws as `openSource` does. */
  of(address: SourceAddress): KafkaClient {
    if (this.#isClosed) throw new Error('the link has stopped on this node');
    const key = `${address.credentials} ${address.bootstrapServers}`;
    if (this.#open?.key !== key) this.reset();
    this.#open ??= { key, client: openSource(address, this.#services) };
    return this.#open.client;
  }

  /** Closes the client, so that the next one reads the credentials again. */
  reset(): void {
    this.#open?.client.close();
    this.#open = undefined;
  }

  close(): void {
    this.#isClosed = true;
    this.reset();
  }
}
