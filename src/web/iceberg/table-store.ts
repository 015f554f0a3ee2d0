import type { ObjectStore } from '../../object-store/index.ts';
import type { WebHost } from '../api/index.ts';

/** The server's object store, opened at its first use. */
export class TableStore {
  readonly #host: WebHost;
  #store: Promise<ObjectStore | undefined> | undefined;

  constructor(host: WebHost) {
    this.#host = host;
  }

  /** Undefined if the server has none. */
  open(): Promise<ObjectStore | undefined> {
    this.#store ??= import('../../object-store/index.ts').then(({ configuredObjectStore, openObjectStore }) => {
      const settings = configuredObjectStore(this.#host.config);
      return settings && openObjectStore(settings);
    });
    return this.#store;
  }

  /** How Iceberg's clients reach the store, by the names of their properties. Never includes credentials. */
  async clientProperties(): Promise<Record<string, string>> {
    const { configuredObjectStore, s3Place } = await import('../../object-store/index.ts');
    const settings = configuredObjectStore(this.#host.config);
    if (settings?.url.startsWith('s3:') !== true) return {};
    const { endpoint, region, pathStyle } = s3Place(settings);
    return {
      ...(endpoint === undefined ? {} : { 's3.endpoint': endpoint }),
      // Java and PyIceberg have different names for it.
      ...(region === undefined ? {} : { 'client.region': region, 's3.region': region }),
      's3.path-style-access': String(pathStyle),
    };
  }

  async close(): Promise<void> {
    await (await this.#store?.catch(() => undefined))?.close();
  }
}
