import { type Clock, HttpError, sleep } from '../../base/index.ts';
import { PrivateResource, PrivateStore, type PrivateStoreServices } from '../../metadata/index.ts';
import {
  ANONYMOUS,
  type Commit,
  type Definition,
  type Notice,
  type Owner,
  type Progress,
  retire,
  type SavedQuery,
} from '../../saved-queries/index.ts';

/** Every node keeps all saved queries in memory. */
const [QUERIES_MAX, OWNER_QUERIES_MAX] = [1_000, 250];
/** Beyond this length, the oldest notices of a query are dropped. */
const NOTICES_LENGTH_MAX = 128 * 1024;
/** How often a change waits for a run that commits at the same time, and how long. */
const [ATTEMPTS_MAX, ATTEMPT_PAUSE_MS] = [50, 100];
const NOTICE = 'notice:';
const NO_PROGRESS: Progress = { serial: 0 };
/** The owner of a query that was saved without a login. */
export const NOBODY: Owner = { name: ANONYMOUS, groups: [], host: '127.0.0.1' };

export type Saved = Pick<SavedQuery, 'definition' | 'owner' | 'savedMs'>;
export type Entry = readonly [key: string, value: unknown];

/**
 * The saved queries in the cluster's metadata. Each is a resource with the keys `saved`, `reads`, `mute` and `progress`,
 * one for each notice, and those of run-commits.ts. Notices may outlast the rest. Writes reject with ApiError.
 */
export class QueryStore {
  readonly values: PrivateStore<unknown>;
  readonly #clock: Clock;

  constructor(services: PrivateStoreServices & { readonly clock: Clock }) {
    this.values = PrivateStore.ofJson(PrivateResource.SavedQuery, services);
    this.#clock = services.clock;
  }

  all(): SavedQuery[] {
    return this.values
      .names()
      .toSorted()
      .flatMap((name) => this.get(name) ?? []);
  }

  get(name: string): SavedQuery | undefined {
    const value = <Value>(key: string) => this.values.get(name, key) as Value | undefined;
    const saved = value<Saved>('saved');
    if (saved === undefined) return undefined;
    const untilMs = value<number>('mute') ?? 0;
    return {
      name,
      ...saved,
      reads: value<string[]>('reads') ?? null,
      mutedUntilMs: untilMs > this.#clock.wallMs() ? untilMs : null,
      progress: value<Progress>('progress') ?? NO_PROGRESS,
      notices: this.noticesOf(name),
    };
  }

  /** The oldest first. A deleted query may have some too. */
  noticesOf(name: string): Notice[] {
    return [...this.values.texts(name).keys()]
      .flatMap((key) => (key.startsWith(NOTICE) ? (this.values.get(name, key) as Notice) : []))
      .sort((a, b) => a.serial - b.serial);
  }

  /** Throws HttpError. */
  existing(name: string): SavedQuery {
    const query = this.get(name);
    if (query === undefined) throw new HttpError(404, `there is no saved query ${name}`);
    return query;
  }

  /** The stored values of these keys, as the condition of a swap. */
  basis(name: string, ...keys: readonly string[]): Entry[] {
    return keys.map((key) => [key, this.values.get(name, key) ?? null]);
  }

  /** Throws HttpError at a limit, or if somebody else changes the query at the same time. */
  async save(
    name: string,
    given: Omit<Saved, 'savedMs'>,
    more: Partial<Pick<SavedQuery, 'reads' | 'progress'>>,
  ): Promise<void> {
    const old = this.get(name);
    const others = this.all().filter((each) => each.name !== name);
    const own = others.filter(({ owner }) => owner.name === given.owner.name && owner.name !== NOBODY.name);
    if (others.length >= QUERIES_MAX || own.length >= OWNER_QUERIES_MAX)
      throw new HttpError(400, `a cluster can have ${QUERIES_MAX} saved queries, and a user ${OWNER_QUERIES_MAX}`);
    const saved: Saved = { ...given, savedMs: Math.max(this.#clock.wallMs(), (old?.savedMs ?? 0) + 1) };
    // The notices of a deleted query of this name are delivered before those of the new one.
    const serial = old === undefined ? this.noticesOf(name).at(-1)?.serial : undefined;
    const progress = serial === undefined ? {} : { progress: { ...more.progress, serial } };
    await this.#replace(name, given.definition, () => Object.entries({ saved, ...more, ...progress }));
  }

  /** Changes values unless the query was saved or deleted since its permissions were checked. */
  async change(name: string, changes: readonly Entry[]): Promise<void> {
    if (!(await this.values.swap(name, this.basis(name, 'saved'), changes))) throw conflict(name);
  }

  async delete(name: string): Promise<void> {
    const removals = (): Entry[] =>
      [...this.values.texts(name).keys()].flatMap((key) => (key.startsWith(NOTICE) ? [] : [[key, null] as const]));
    await this.#replace(name, undefined, () => [...removals(), ['progress', null], ['prepared', null]]);
    // A run may have added keys meanwhile, which a later query of this name must not inherit.
    await this.values.swap(name, [['saved', null]], removals());
  }

  /** Like `change`, for replacing or deleting the definition. The same write has the last notices of the former one. */
  async #replace(name: string, next: Definition | undefined, changes: () => readonly Entry[]): Promise<void> {
    const saved = this.basis(name, 'saved');
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const old = this.get(name);
      const left = old && retire(old, next, this.#clock.wallMs());
      const ends: Entry[] =
        left === undefined
          ? []
          : [
              ['progress', left.progress],
              ...old!.notices.flatMap((each) =>
                left.notices.includes(each) ? [] : [[noticeKey(each), null] as const],
              ),
              ...left.notices.flatMap((each) =>
                old!.notices.includes(each) ? [] : [[noticeKey(each), each] as const],
              ),
            ];
      // A run that commits meanwhile could notify of something that these notices do not end.
      const mayNotify = left !== undefined || old?.definition.notify !== undefined;
      const runs: Entry[] = mayNotify ? [...this.basis(name, 'progress'), ['prepared', null]] : [];
      if (await this.values.swap(name, [...saved, ...runs], [...ends, ...changes()])) return;
      await sleep(this.#clock, ATTEMPT_PAUSE_MS);
      if (JSON.stringify(this.basis(name, 'saved')) !== JSON.stringify(saved)) break;
    }
    throw conflict(name);
  }

  /** The changes that make a run count. Notices that no longer fit are dropped, the oldest first. */
  entriesOf({ name, progress, reads, notices }: Omit<Commit, 'output'>): Entry[] {
    let length = JSON.stringify(notices).length;
    const dropped = this.noticesOf(name)
      .toReversed()
      .filter((notice) => {
        length += JSON.stringify(notice).length;
        return length > NOTICES_LENGTH_MAX;
      });
    const message = `notifications for ${dropped[0]?.receiver} were dropped, because too many were waiting`;
    return [
      ['progress', dropped.length === 0 ? progress : { ...progress, loss: { message, atMs: this.#clock.wallMs() } }],
      ['reads', reads],
      ...dropped.map((notice): Entry => [noticeKey(notice), null]),
      ...notices.map((notice): Entry => [noticeKey(notice), notice]),
    ];
  }
}

function conflict(name: string): HttpError {
  return new HttpError(409, `${name} has just changed: try again`);
}

export function noticeKey({ serial, receiver }: Pick<Notice, 'serial' | 'receiver'>): string {
  return `${NOTICE}${serial}:${receiver}`;
}
