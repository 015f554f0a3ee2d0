import { createHash } from 'node:crypto';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { Limiter } from '../../base/index.ts';
import type { KafkaClient, ReadNetwork } from '../../client/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import {
  isKeySubject,
  type ParsedSchema,
  parseSchema,
  type SchemaSource,
  type StoredSchema,
} from '../../schemas/index.ts';
import { RegistryError } from './errors.ts';
import { resolveReferences, toStored } from './references.ts';
import { aliased, findById, findInSubject, inAnyContext } from './state/contexts.ts';
import { SchemaState, type SchemaVersion } from './state/schema-state.ts';
import { plainName } from './state/subject-names.ts';
import { type Change, decodeChange } from './storage/records.ts';
import { SchemaLog } from './storage/schema-log.ts';

/** Maximum attempts for a change that conflicts with writes of other nodes. */
const ATTEMPTS_MAX = 100;
/** Size of the cache of parsed schemas. Very long schemas are not cached. */
const PARSED_MAX = 300;
const PARSED_CHARACTERS_MAX = 100_000;
const STORED_MAX = 1_000;
/**
 * Lookups of unknown ids within this time share one read of the topic. Values that only appear to start with a schema
 * id cause many such lookups.
 */
const MISS_PAUSE_MS = 20;
/** Interval for checking whether the topic was replaced; known ids are otherwise served from memory. */
const RECHECK_MS = 1_000;
/** Timeout for that check, so that known schemas stay available while the topic has no leader. */
const RECHECK_TIMEOUT_MS = 200;
/** How long queries wait for the first read of the topic. Those of topics without schemas must work without it. */
const FIRST_READ_TIMEOUT_MS = 3_000;

export interface Decision<Result> {
  readonly changes: readonly Change[];
  readonly result: Result;
}

/** The content of the topic _schemas, shared by all users of the web process. */
export class SchemaStore implements SchemaSource {
  readonly #state = new SchemaState();
  readonly #log: SchemaLog;
  readonly #config: LiveConfig;
  readonly #writing = new Limiter(1);
  /** Keyed by version, not GUID: the same text has another meaning if its references resolve differently. */
  readonly #parsed = new Map<SchemaVersion, Promise<ParsedSchema>>();
  readonly #stored = new Map<SchemaVersion, StoredSchema>();
  readonly #digests = new WeakMap<SchemaVersion, string>();
  #recheck: { readonly sinceMs: number; readonly done: Promise<unknown> } | undefined;
  #miss: Promise<void> | undefined;
  #firstRead: Promise<unknown> | undefined;

  constructor(network: ReadNetwork, config: LiveConfig) {
    this.#config = config;
    this.#log = new SchemaLog(network, config.string('kafkastore.topic'), {
      reset: () => {
        this.#state.clear();
        this.#stored.clear();
        this.#parsed.clear();
      },
      reach: (offset) => this.#state.reach(offset),
      apply: (key, value, origin) => {
        this.#state.reach(origin.offset);
        const change = decodeChange(key, value, origin);
        if (change !== undefined) this.#state.apply(change);
      },
    });
  }

  /** The compatibility level that applies if neither the subject nor the global configuration sets one. */
  get defaultLevel(): string {
    return this.#config.string('schema.compatibility.level');
  }

  /** Returns the cached state, which is at most about a second old while the topic is readable. */
  async recent(): Promise<SchemaState> {
    const nowMs = performance.now();
    if (this.#recheck === undefined || nowMs - this.#recheck.sinceMs > RECHECK_MS) {
      const done = Promise.race([
        this.#log.refresh().catch(() => {}),
        sleep(RECHECK_TIMEOUT_MS, undefined, { ref: false }),
      ]);
      this.#recheck = { sinceMs: nowMs, done };
    }
    await this.#recheck.done;
    return this.#state;
  }

  /** Returns a state that includes every change that any node acknowledged before the call. */
  async read(): Promise<SchemaState> {
    await this.#log.refresh();
    return this.#state;
  }

  /**
   * Makes a change that `decide` derives from the present state; nothing is written if it returns no changes. `decide`
   * is called again if another node has changed something meanwhile. The broker checks whether the user of `kafka` may
   * write.
   */
  change<Result>(kafka: KafkaClient, decide: (state: SchemaState) => Promise<Decision<Result>>): Promise<Result> {
    return this.#writing.run(async () => {
      for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
        await this.#log.refresh();
        const { turn } = this.#log;
        const { changes, result } = await decide(this.#state);
        if (changes.length === 0 || (await this.#log.append(kafka, changes, turn))) return result;
      }
      throw new RegistryError(50001, 'Other nodes change schemas all the time; try again');
    });
  }

  /** Finds the newest version whose identity is one of these. Each version is parsed only once for this. */
  async findIdentical(
    versions: readonly SchemaVersion[],
    identities: readonly string[],
  ): Promise<SchemaVersion | undefined> {
    const digestOf = (text: string): string => createHash('sha256').update(text).digest('base64');
    const wanted = identities.map(digestOf);
    for (const version of versions.toReversed()) {
      let digest = this.#digests.get(version);
      if (digest === undefined) {
        digest = await this.parse(version)
          .then((parsed) => digestOf(parsed.identity()))
          .catch(() => '');
        this.#digests.set(version, digest);
        // A subject may have thousands of versions, and other requests must not wait for all of them.
        await setImmediate();
      }
      if (wanted.includes(digest)) return version;
    }
    return undefined;
  }

  /** Parses a registered schema, with an LRU cache. */
  async parse(version: SchemaVersion): Promise<ParsedSchema> {
    const known = this.#parsed.get(version);
    if (known !== undefined) {
      this.#parsed.delete(version);
      this.#parsed.set(version, known);
      return known;
    }
    const { type, value, references } = version;
    const parsing = parseSchema(type, value.schema, resolveReferences(this.#state, references));
    if (value.schema.length > PARSED_CHARACTERS_MAX) return parsing;
    this.#parsed.set(version, parsing);
    parsing.catch(() => this.#parsed.delete(version));
    for (const oldest of this.#parsed.keys()) {
      if (this.#parsed.size <= PARSED_MAX) break;
      this.#parsed.delete(oldest);
    }
    return parsing;
  }

  byId(id: number, topic?: string): Promise<StoredSchema | undefined> {
    const subjects = topic === undefined ? [] : [`${topic}-value`, `${topic}-key`];
    return this.#look(
      (state) =>
        subjects.map((subject) => findInSubject(state, id, aliased(state, subject))).find(Boolean) ??
        findById(state, id, '') ??
        findInOnlyContext(state, id),
    );
  }

  byGuid(guid: string): Promise<StoredSchema | undefined> {
    return this.#look((state) => state.byGuid(guid));
  }

  async latest(subject: string): Promise<StoredSchema | undefined> {
    const state = await this.read();
    const latest = inAnyContext(state, aliased(state, subject))
      .map((each) => state.latest(each))
      .find(Boolean);
    return latest === undefined ? undefined : this.stored(latest);
  }

  async newest(subject: string, count: number): Promise<readonly StoredSchema[]> {
    this.#firstRead ??= Promise.race([
      this.#log.refresh().catch(() => {}),
      sleep(FIRST_READ_TIMEOUT_MS, undefined, { ref: false }),
    ]);
    await this.#firstRead;
    const state = await this.recent();
    const name = inAnyContext(state, aliased(state, subject)).find((each) => state.latest(each) !== undefined);
    const versions = name === undefined ? [] : state.versions(name);
    // Records of deleted versions may still exist.
    const end = versions.findLastIndex(({ isDeleted }) => !isDeleted) + 1;
    return versions
      .slice(Math.max(0, end - count), end)
      .reverse()
      .map((each) => this.stored(each));
  }

  async keyIds(topic: string): Promise<readonly number[]> {
    const state = await this.read();
    const subjects = state.subjects().filter((subject) => isKeySubject(plainName(subject), topic));
    return [...subjects, aliased(state, `${topic}-key`)].flatMap((subject) =>
      state.versions(subject).map(({ id }) => id),
    );
  }

  /** Looks up a schema; on a cache miss, reads the topic again. */
  async #look(find: (state: SchemaState) => SchemaVersion | undefined): Promise<StoredSchema | undefined> {
    if (find(await this.recent()) === undefined) {
      this.#miss ??= sleep(MISS_PAUSE_MS).then(() => {
        this.#miss = undefined;
        return this.#log.refresh();
      });
      await this.#miss;
    }
    const found = find(this.#state);
    return found === undefined ? undefined : this.stored(found);
  }

  /** Returns the same object for a version each time, so that decoders can use it as a cache key. */
  stored(version: SchemaVersion): StoredSchema {
    const known = this.#stored.get(version);
    if (known !== undefined) return known;
    const stored = toStored(this.#state, version);
    if (this.#stored.size >= STORED_MAX) this.#stored.clear();
    this.#stored.set(version, stored);
    return stored;
  }
}

/** Resolves an id if it is unambiguous across contexts. Values carry no context, and the subject may not reveal it. */
function findInOnlyContext(state: SchemaState, id: number): SchemaVersion | undefined {
  const found = state.contexts().flatMap((context) => state.withId(context, id).slice(0, 1));
  return found.every(({ guid }) => guid === found[0]!.guid) ? found[0] : undefined;
}
