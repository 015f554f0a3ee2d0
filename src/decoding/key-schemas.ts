import type { SchemaSource } from '../schemas/index.ts';
import { RECHECK_MS } from './schema-codecs.ts';

/** Undefined if the registry cannot say. */
type Ids = ReadonlySet<number> | undefined;

/** Begins the names under which a decoder reports which ids it has ruled out. */
const RULED_OUT = 'not-key:';

/**
 * The ids of the schemas that a topic's keys can have. Kafka's LongSerializer writes eight bytes that begin with a zero,
 * as a schema id with three bytes of content does. Only the subjects of the id tell the two apart.
 */
export class KeySchemas {
  readonly #source: SchemaSource;
  readonly #topic: string | undefined;
  #ids: { known: Ids | Promise<Ids> } | undefined;
  readonly #fingerprints = new Map<string, string>();
  #timer: NodeJS.Timeout | undefined;

  constructor(source: SchemaSource, topic: string | undefined) {
    this.#source = source;
    this.#topic = topic;
  }

  /** Returns synchronously if they are cached. */
  ids(): Ids | Promise<Ids> {
    if (this.#topic === undefined || this.#source.keyIds === undefined) return undefined;
    if (this.#ids !== undefined) return this.#ids.known;
    // The look-up of the schema itself then reports a failure.
    const loading = this.#source.keyIds(this.#topic).then(
      (ids) => ids && new Set(ids),
      () => undefined,
    );
    const entry = {
      known: loading.then((ids) => {
        this.#fingerprints.clear();
        entry.known = ids;
        return ids;
      }) as Ids | Promise<Ids>,
    };
    this.#ids = entry;
    this.#timer = setTimeout(() => this.expire(), RECHECK_MS).unref();
    return entry.known;
  }

  expire(): void {
    clearTimeout(this.#timer);
    this.#ids = undefined;
  }

  /** Changes when an id that has this name becomes that of a key's schema. */
  fingerprint(name: string, ids: Ids): string {
    const known =
      this.#fingerprints.get(name) ??
      [...(ids ?? [])]
        .filter((id) => ruledOutName(id) === name)
        .sort()
        .join();
    this.#fingerprints.set(name, known);
    return known;
  }
}

/** Ids with as many bits share a name, since long keys look like any number of ids, but seldom like the small real ones. */
export function ruledOutName(id: number): string {
  return RULED_OUT + Math.clz32(id);
}

export function isRuledOutName(key: number | string): key is string {
  return typeof key === 'string' && key.startsWith(RULED_OUT);
}
