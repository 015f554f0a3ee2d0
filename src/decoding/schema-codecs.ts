import { createHash } from 'node:crypto';
import { isSystemError } from '../base/index.ts';
import { type SchemaSource, type StoredSchema, schemaMethods } from '../schemas/index.ts';
import { createCodec, type SchemaCodec } from './schema-codec.ts';

/** Maximum number of cached codecs. */
const COUNT_MAX = 1_000;
/** Schemas are looked up again at this interval: a missing one may be registered, and the registry may be replaced. */
const RECHECK_MS = 2_000;

/** Why there is no codec. */
export interface NoCodec {
  readonly reason: string;
  /** The registry did not respond, or the codec could not be loaded, so the schema may exist and be valid. */
  readonly isUnavailable?: true;
}

/** `fingerprint`: see {@link schemaFingerprint}. */
type Found = (SchemaCodec | NoCodec) & { readonly fingerprint: string };

interface Entry {
  found: Found | Promise<Found>;
  isStale: boolean;
}

/** Equal for schemas that decode alike; empty for a missing one. */
export function schemaFingerprint(schema: StoredSchema | undefined): string {
  if (schema === undefined) return '';
  return createHash('sha256')
    .update(JSON.stringify([schema.type, schema.schema, schema.references]))
    .digest('base64')
    .slice(0, 16);
}

/** A cache of the codecs of recently used schemas. */
export class SchemaCodecs {
  readonly #source: SchemaSource;
  readonly #topic: string | undefined;
  readonly #entries = new Map<number | string, Entry>();
  /** A timer avoids reading the clock for each record. */
  #timer: NodeJS.Timeout | undefined;

  constructor(source: SchemaSource, topic?: string) {
    this.#topic = topic;
    this.#source = source;
  }

  /** Finds a codec by schema id or GUID. Returns synchronously if it is cached. */
  find(key: number | string): Found | Promise<Found> {
    const known = this.#entries.get(key);
    if (known?.isStale === false) return known.found;
    const loading = this.#load(key, known?.found).then((found) => {
      entry.found = found;
      return found;
    });
    const entry: Entry = { found: loading, isStale: false };
    if (known === undefined && this.#entries.size >= COUNT_MAX)
      this.#entries.delete(this.#entries.keys().next().value!);
    this.#entries.set(key, entry);
    this.#timer ??= setTimeout(() => this.expire(), RECHECK_MS).unref();
    return loading;
  }

  /** Each schema is looked up again at its next use. */
  expire(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    for (const entry of this.#entries.values()) entry.isStale = true;
  }

  async #load(key: number | string, previous: Entry['found'] | undefined): Promise<Found> {
    const before = await previous;
    let schema: StoredSchema | undefined;
    try {
      schema = await schemaMethods(this.#source).schema({ key, topic: this.#topic });
    } catch (error) {
      const reason = `schema ${key} cannot be read from the registry: ${(error as Error).message}`;
      return before ?? { reason, isUnavailable: true, fingerprint: '' };
    }
    const fingerprint = schemaFingerprint(schema);
    if (schema === undefined) return { reason: `the registry has no schema ${key}`, fingerprint };
    if (before?.fingerprint === fingerprint) return before;
    try {
      return { ...(await createCodec(schema)), fingerprint };
    } catch (error) {
      const reason = `schema ${key} cannot be used: ${(error as Error).message}`;
      // Only loading a parser can fail by chance. A result with the schema's fingerprint is kept while that is the same.
      return isSystemError(error) ? { reason, isUnavailable: true, fingerprint: '' } : { reason, fingerprint };
    }
  }
}
