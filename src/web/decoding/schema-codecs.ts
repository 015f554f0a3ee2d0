import type { SchemaSource, StoredSchema } from '../api/index.ts';
import { createCodec, type SchemaCodec } from './schema-codec.ts';

/** Of codecs that are kept. */
const COUNT_MAX = 1_000;
/** A schema that was not there is looked for again after so long. */
const MISSING_MS = 5_000;

/** Why there is no codec. */
export interface NoCodec {
  readonly reason: string;
}

type Found = SchemaCodec | NoCodec;

interface Entry {
  readonly found: Found | Promise<Found>;
  readonly untilMs: number;
}

/** The codecs of the schemas that were used lately. */
export class SchemaCodecs {
  readonly #source: SchemaSource;
  readonly #entries = new Map<number | string, Entry>();

  constructor(source: SchemaSource) {
    this.#source = source;
  }

  /** By the schema's id or GUID. At once if it is known. */
  find(key: number | string): Found | Promise<Found> {
    const known = this.#entries.get(key);
    if (known !== undefined && (known.untilMs === Number.POSITIVE_INFINITY || performance.now() < known.untilMs))
      return known.found;
    const found = this.#load(key).then((result) => {
      this.#entries.set(key, {
        found: result,
        untilMs: 'reason' in result ? performance.now() + MISSING_MS : Number.POSITIVE_INFINITY,
      });
      return result;
    });
    if (this.#entries.size >= COUNT_MAX) this.#entries.delete(this.#entries.keys().next().value!);
    this.#entries.set(key, { found, untilMs: Number.POSITIVE_INFINITY });
    return found;
  }

  async #load(key: number | string): Promise<Found> {
    let schema: StoredSchema | undefined;
    try {
      schema = typeof key === 'number' ? await this.#source.byId(key) : await this.#source.byGuid?.(key);
    } catch (error) {
      return { reason: `schema ${key} cannot be read: ${(error as Error).message}` };
    }
    if (schema === undefined) return { reason: `the registry has no schema ${key}` };
    try {
      return await createCodec(schema);
    } catch (error) {
      return { reason: `schema ${key} cannot be used: ${(error as Error).message}` };
    }
  }
}
