import { createHash } from 'node:crypto';
import { LRUCache } from 'lru-cache';
import { isSystemError } from '../base/index.ts';
import { type SchemaSource, type StoredSchema, schemaMethods } from '../schemas/index.ts';
import { createCodec } from './create-codec.ts';
import { type Current, currentCodec, findCurrent } from './current-schema.ts';
import type { SchemaCodec } from './schema-codec.ts';
import type { Side } from './types.ts';

/** Maximum number of cached codecs. */
const COUNT_MAX = 1_000;
/** Schemas are looked up again at this interval: a missing one may be registered, and the registry may be replaced. */
export const RECHECK_MS = 2_000;

/** Why there is no codec. */
export interface NoCodec {
  readonly reason: string;
  /** The registry did not respond, or the codec could not be loaded, so the schema may exist and be valid. */
  readonly isUnavailable?: true;
}

/** `fingerprint` is equal for codecs that decode alike: the {@link schemaFingerprint}, if values are as written. */
export type Found = (SchemaCodec | NoCodec) & { readonly fingerprint: string };

interface Entry {
  found: Found | Promise<Found>;
  /** Identifies the schemas from which it was made. */
  origin?: string;
  isStale: boolean;
}

/** Equal for schemas that decode alike; empty for a missing one. */
export function schemaFingerprint(schema: StoredSchema | undefined): string {
  return schema === undefined ? '' : digest(JSON.stringify([schema.type, schema.schema, schema.references]));
}

function digest(text: string): string {
  return createHash('sha256').update(text).digest('base64').slice(0, 16);
}

/** A cache of the codecs of recently used schemas. */
export class SchemaCodecs {
  readonly #source: SchemaSource;
  readonly #topic: string | undefined;
  readonly #follows: Side | undefined;
  readonly #entries = new LRUCache<number | string, Entry>({ max: COUNT_MAX });
  /** A timer avoids reading the clock for each record. */
  #timer: NodeJS.Timeout | undefined;

  /** `follows`: decodes with the current schema of the topic's keys or values. */
  constructor(source: SchemaSource, topic?: string, follows?: Side) {
    this.#topic = topic;
    this.#source = source;
    this.#follows = topic === undefined ? undefined : follows;
  }

  /** Finds a codec by schema id or GUID. Returns synchronously if it is cached. */
  find(key: number | string): Found | Promise<Found> {
    const known = this.#entries.get(key);
    if (known?.isStale === false) return known.found;
    const loading = this.#load(key, known).then((loaded) => Object.assign(entry, loaded).found);
    const entry: Entry = { found: loading, isStale: false };
    this.#entries.set(key, entry);
    // The names of fields must not change in the middle of a query.
    this.#timer ??= setTimeout(() => this.expire(this.#follows !== undefined), RECHECK_MS).unref();
    return loading;
  }

  /** The codec if it is cached. */
  known(key: number | string): SchemaCodec | undefined {
    const entry = this.#entries.get(key);
    return entry?.isStale === false && 'decode' in entry.found ? entry.found : undefined;
  }

  /** Each schema is looked up again at its next use. */
  expire(onlyMissing = false): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    for (const entry of this.#entries.values()) if (!onlyMissing || !('decode' in entry.found)) entry.isStale = true;
  }

  async #load(key: number | string, previous: Entry | undefined): Promise<{ found: Found; origin?: string }> {
    const found = await previous?.found;
    const before = found && { found, origin: previous!.origin ?? '' };
    let schema: StoredSchema | undefined;
    let current: Current | undefined;
    try {
      schema = await schemaMethods(this.#source).schema({ key, topic: this.#topic });
      if (schema !== undefined && this.#follows !== undefined)
        current = await findCurrent(this.#source, this.#topic!, this.#follows, schema);
    } catch (error) {
      const reason = `schema ${key} cannot be read from the registry: ${(error as Error).message}`;
      return before ?? { found: { reason, isUnavailable: true, fingerprint: '' } };
    }
    const fingerprint = schemaFingerprint(schema);
    if (schema === undefined) return { found: { reason: `the registry has no schema ${key}`, fingerprint } };
    const origin = `${fingerprint} ${current?.subject} ${schemaFingerprint(current?.schema)}`;
    if (before?.origin === origin) return before;
    try {
      const isCurrent = current === undefined || schemaFingerprint(current.schema) === fingerprint;
      const codec = await (isCurrent ? createCodec(schema) : currentCodec(schema, current!));
      const own = codec.changes === '' ? fingerprint : digest(fingerprint + codec.changes);
      return { found: { ...codec, fingerprint: own }, origin };
    } catch (error) {
      const reason = `schema ${key} cannot be used: ${(error as Error).message}`;
      // Only loading a parser can fail by chance. Any other result is kept while the schemas are the same.
      if (isSystemError(error)) return { found: { reason, isUnavailable: true, fingerprint: '' } };
      return { found: { reason, fingerprint }, origin };
    }
  }
}
