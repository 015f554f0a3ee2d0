import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { Limiter } from '../../../base/index.ts';
import { keyBefore, type PartObject, parsePartKey, partObject, type SearchablePartition } from '../../api/index.ts';
import type { LogSource } from '../follower/log-records.ts';
import type { Offsets } from '../parts/names.ts';
import type { Head } from '../parts/part-file.ts';
import type { KnownPart, PartList } from '../parts/part-list.ts';
import { remoteHead } from '../parts/remote-head.ts';
import type { ObjectMethods } from './object-access.ts';
import { kindOf, ObjectList } from './object-list.ts';
import { batchCrcAt, SameHistory } from './same-history.ts';

/** All objects of a partition are listed this often, which finds the deleted ones. */
const FULL_LISTING_MS = 3_600_000;
/** A refusal can be wrong, as after bytes were damaged on the way. The first listing after this time ends it. */
const REFUSED_MS = 600_000;
/** The pauses between listings for parts that the leader has yet to upload, and after errors. They double. */
const [PAUSE_MS_MIN, PAUSE_MS_MAX] = [1_000, 60_000];
/** The number of descriptions that are loaded together. */
const ADOPTED_MAX = 256;
const HEADS_AT_ONCE = 32;

export interface ObjectTools extends LogSource, Omit<ObjectMethods, 'readInto'> {
  /** Resolves when the node may upload so many bytes. */
  readonly uploadTurn: (bytes: number) => Promise<unknown>;
  /** One upload or download runs at a time, which limits the memory. */
  readonly transfer: { isBusy: boolean };
  /** Called when work in the background has ended. */
  readonly onExchanged: (problem?: string) => void;
}

/**
 * The parts of one partition in the object store. The leader uploads them. Each replica keeps a *stub* for those that
 * its disk lacks. Requests run in the background, so that a slow store delays no indexing.
 */
export class StoredParts {
  readonly #parts: PartList;
  readonly #tools: ObjectTools;
  readonly #history: SameHistory;
  #own: SearchablePartition;
  /** By key. Undefined before the first listing. */
  #listed: Map<string, PartObject> | undefined;
  #usable: ObjectList | undefined;
  /** The keys of objects that are damaged, outdated or of another history, with the time of the refusal. */
  readonly #refused = new Map<string, number>();
  /** The parts whose last batch cannot be read. They are built again for an upload when they have left the disk. */
  readonly #skipped = new WeakSet<KnownPart>();
  #writer = { name: '', epoch: -1 };
  #listing = { fullMs: Number.NEGATIVE_INFINITY, nextMs: 0, pauseMs: PAUSE_MS_MIN };
  #failure = { untilMs: 0, pauseMs: 0 };
  #work: 'none' | 'running' | 'closed' = 'none';

  constructor(parts: PartList, own: SearchablePartition, tools: ObjectTools) {
    this.#parts = parts;
    this.#own = own;
    this.#tools = tools;
    this.#history = new SameHistory(tools);
  }

  update(own: SearchablePartition): void {
    // The former leader may have uploaded more.
    if (own.objects?.mayUpload === true && this.#own.objects?.mayUpload !== true) this.#listAllSoon();
    if (own.objects === undefined) this.#listed = undefined;
    this.#own = own;
    if (this.#usable?.isCurrent(own, Date.now()) === false) this.#usable = undefined;
  }

  close(): void {
    this.#work = 'closed';
  }

  /** See PartitionState. */
  get hasStubs(): boolean {
    if (this.#own.objects === undefined) return false;
    return this.#failure.pauseMs > 0 || (this.#listed !== undefined && this.#adoptable().length === 0);
  }

  /** The offsets that need not be indexed, because the store has them or may have them. */
  expected(): readonly Offsets[] {
    const { objects } = this.#own;
    if (objects === undefined) return [];
    return this.#listed === undefined ? [{ from: 0, to: objects.to }] : this.#list.spans;
  }

  /** Whether a part has to wait for another's upload, since it might leave the disk before its own. */
  isHeldUp({ to }: Offsets): boolean {
    return this.#mayUpload(to) && this.#failure.pauseMs === 0 && this.#isBusy;
  }

  /** Whether an outline without an object should be built again now, because only this node can give the store its offsets. */
  wantsBuilt(outline: KnownPart): boolean {
    const isReady = this.#listed !== undefined && this.#failure.pauseMs === 0 && !this.#isBusy;
    return isReady && this.#mayUpload(outline.next);
  }

  /** Whether a stub may be about to replace an outline. */
  mayHave({ first, next }: KnownPart): boolean {
    const { from, objects } = this.#own;
    if (objects === undefined || first >= objects.to) return false;
    return this.#listed === undefined || this.#list.within({ from: Math.max(first, from), to: next }).length > 0;
  }

  copyOf(part: KnownPart): PartObject | undefined {
    return this.#listed && this.#list.copyOf(part);
  }

  /** A query could not use the part, so its object is not used either. The leader replaces it. */
  refuse(part: KnownPart): void {
    const key = part.object?.key ?? this.copyOf(part)?.key;
    if (key === undefined) return;
    this.#refuse(key);
    // A merged part may have replaced it.
    this.#listAllSoon();
  }

  /** Begins the next request, unless one is running. `refillBytes`: the size up to which a stub is replaced by its part. */
  exchange(refillBytes: number): void {
    if (this.#work !== 'none' || this.#own.objects === undefined || performance.now() < this.#failure.untilMs) return;
    const work = this.#nextWork(refillBytes);
    // What has failed is no longer needed.
    if (work === undefined && !this.#tools.transfer.isBusy) this.#failure.pauseMs = 0;
    if (work === undefined) return;
    this.#work = 'running';
    const end = (error?: Error): void => {
      if (this.#work === 'closed') return;
      this.#work = 'none';
      const isFirst = this.#failure.pauseMs === 0;
      const pauseMs = error === undefined ? 0 : Math.min(PAUSE_MS_MAX, 2 * this.#failure.pauseMs || PAUSE_MS_MIN);
      this.#failure = { untilMs: performance.now() + pauseMs, pauseMs };
      const title = `the search index of ${this.#own.topic}-${this.#own.partition}`;
      this.#tools.onExchanged(
        error && isFirst ? `${title} cannot use the object store, and tries again: ${error.message}` : undefined,
      );
    };
    work.then(() => end(), end);
  }

  #nextWork(refillBytes: number): Promise<void> | undefined {
    const nowMs = performance.now();
    if (this.#listed === undefined || nowMs - this.#listing.fullMs >= FULL_LISTING_MS) return this.#listFrom(0);
    const adoptable = this.#adoptable();
    if (adoptable.length > 0) return this.#adopt(adoptable.slice(-ADOPTED_MAX));
    const { from, objects } = this.#own;
    const mayTransfer = !this.#tools.transfer.isBusy;
    const whole = this.#parts.all.filter((part) => !part.isOutline && part.first >= from && part.next <= objects!.to);
    const unstored = whole.find(
      (part) => part.revision === this.#own.revision && !this.#skipped.has(part) && this.#list.lacks(part),
    );
    // The oldest first, since it is the next to leave the disk.
    if (unstored !== undefined && objects!.mayUpload && mayTransfer) return this.#transfer(this.#upload(unstored));
    const awaited = Math.min(unstored?.first ?? objects!.to, this.#uncovered()[0]?.from ?? objects!.to);
    if (awaited < objects!.to && !objects!.mayUpload && nowMs >= this.#listing.nextMs) return this.#listFrom(awaited);
    if (refillBytes <= 0 || !mayTransfer) return undefined;
    const stub = this.#parts.all.findLast((part) => part.object !== undefined && this.#isWhole(part));
    if (stub !== undefined && stub.dataBytes < refillBytes) return this.#transfer(this.#download(stub));
    return undefined;
  }

  get #list(): ObjectList {
    this.#usable ??= new ObjectList(
      (this.#listed ?? new Map<string, PartObject>()).values().filter(({ key }) => !this.#refused.has(key)),
      this.#own,
      Date.now(),
    );
    return this.#usable;
  }

  /** A batch that stays unreadable must not hold up the other parts. */
  get #hasFailedLong(): boolean {
    return this.#failure.pauseMs >= PAUSE_MS_MAX;
  }

  get #isBusy(): boolean {
    return this.#work !== 'none' || this.#tools.transfer.isBusy;
  }

  #mayUpload(next: number): boolean {
    return this.#own.objects?.mayUpload === true && next <= this.#own.objects.to;
  }

  /** Whether a stub stands for all offsets of its object. */
  #isWhole({ first, object }: KnownPart): boolean {
    return first === parsePartKey(object!.key)?.first && first >= this.#own.from;
  }

  #refuse(key: string): void {
    this.#refused.set(key, performance.now());
    this.#usable = undefined;
  }

  #listAllSoon(): void {
    this.#listing.fullMs = Number.NEGATIVE_INFINITY;
  }

  /** The offsets of the log that have neither a part nor a stub. */
  #uncovered(): Offsets[] {
    const gaps: Offsets[] = [];
    let { from } = this.#own;
    for (const part of this.#parts.all) {
      if (part.isOutline && part.object === undefined) continue;
      if (part.first > from) gaps.push({ from, to: part.first });
      from = Math.max(from, part.next);
    }
    return from < this.#own.to ? [...gaps, { from, to: this.#own.to }] : gaps;
  }

  #adoptable(): ReturnType<ObjectList['cover']> {
    const found: ReturnType<ObjectList['cover']> = [];
    for (const { from, to } of this.#uncovered()) {
      // The object for the gap before may reach into this one.
      const begin = Math.max(from, found.at(-1)?.object.next ?? 0);
      for (const each of this.#list.cover({ from: begin, to })) found.push(each);
    }
    return found;
  }

  async #listFrom(offset: number): Promise<void> {
    const { prefix } = this.#own.objects!;
    const isFull = offset === 0;
    // An object that begins before the offset may have replaced those that end there.
    const first = Math.min(offset, this.#list.all.findLast((each) => each.first < offset)?.first ?? 0);
    const [startMs, before] = [performance.now(), this.#listing];
    if (isFull) this.#listing = { ...before, fullMs: startMs };
    let keys: string[];
    try {
      keys = await this.#tools.listObjects({ prefix, after: keyBefore(prefix, first) });
    } catch (error) {
      if (isFull) this.#listAllSoon();
      throw error;
    }
    if (this.#work === 'closed' || this.#own.objects === undefined) return;
    const isNew = keys.some((key) => this.#listed?.has(key) !== true);
    const pauseMs = isNew ? PAUSE_MS_MIN : Math.min(PAUSE_MS_MAX, 2 * before.pauseMs);
    this.#listing = { ...this.#listing, nextMs: performance.now() + pauseMs, pauseMs };
    const earlier = [...(this.#listed ?? [])].filter(([, object]) => object.first < first);
    const objects = keys.flatMap((key) => parsePartKey(key) ?? []);
    const listed = new Map([...earlier, ...objects.map((each) => [each.key, each] as const)]);
    [this.#listed, this.#usable] = [listed, undefined];
    for (const [key, sinceMs] of this.#refused)
      if (!listed.has(key) || startMs - sinceMs >= REFUSED_MS) this.#refused.delete(key);
    // A stub that was copied from the leader meanwhile can be newer than the listing.
    const isGone = ({ object, addedMs }: KnownPart): boolean =>
      object !== undefined && object.key >= keyBefore(prefix, first) && !listed.has(object.key) && addedMs < startMs;
    this.#parts.drop(isGone);
    for (const part of this.#parts.all) {
      const known = part.object === undefined ? undefined : listed.get(part.object.key);
      if (known !== undefined) this.#history.prove(known);
    }
  }

  async #adopt(chosen: ReturnType<ObjectList['cover']>): Promise<void> {
    const objects = chosen.map(({ object }) => object);
    const limiter = new Limiter(HEADS_AT_ONCE);
    const heads = new Map(
      await Promise.all(objects.map((each) => limiter.run(async () => [each.key, await this.#headOf(each)] as const))),
    );
    for (const [key, head] of heads) if (head === undefined) this.#refuse(key);
    const readable = objects.filter(({ key }) => heads.get(key) !== undefined);
    const strangers = await this.#history.strangersAmong(readable, this.#own, this.#hasFailedLong);
    for (const { key } of strangers) this.#refuse(key);
    if (this.#work === 'closed' || strangers.length > 0) return;
    // The log and the disk may have changed meanwhile.
    const stubs = this.#adoptable().flatMap(({ object, first }) => {
      const head = heads.get(object.key);
      // Within the log, a stub leaves out only what a neighbor has.
      return head === undefined ? [] : { key: object.key, head, first: first > this.#own.from ? first : object.first };
    });
    this.#parts.addStubs(stubs, this.#own.revision);
  }

  /** Undefined if the object is missing or damaged. */
  async #headOf({ key, first, next, epoch }: PartObject): Promise<Head | undefined> {
    const head = await remoteHead(async (to) => {
      const bytes = await this.#tools.readObject({ key, from: 0, to });
      if (bytes === 'down') throw new Error(`${key} cannot be read`);
      if (bytes === 'missing') this.#listAllSoon();
      return typeof bytes === 'string' ? new Uint8Array() : bytes;
    });
    const own = head?.description;
    const fits = own?.first === first && own.next === next && own.epoch === epoch;
    return fits && own.analyzer === this.#own.analyzer ? head : undefined;
  }

  async #transfer(work: Promise<void>): Promise<void> {
    this.#tools.transfer.isBusy = true;
    try {
      await work;
    } finally {
      this.#tools.transfer.isBusy = false;
    }
  }

  async #upload(part: KnownPart): Promise<void> {
    // At once, since the file may leave the disk.
    const [own, bytes] = [this.#own, readFileSync(part.path)];
    const { first, next, epoch, checksum } = part;
    await this.#tools.uploadTurn(bytes.length);
    const lastEpoch = own.epochs.at(-1)?.[0] ?? 0;
    if (this.#writer.epoch !== lastEpoch) this.#writer = { name: randomBytes(8).toString('hex'), epoch: lastEpoch };
    const writer = this.#writer.name;
    const batchCrc = await batchCrcAt(this.#tools, own, next - 1).catch((error: unknown) => {
      if (this.#hasFailedLong) this.#skipped.add(part);
      throw error;
    });
    // The batch must be of the log from which the part was built.
    const now = this.#own;
    if (this.#work === 'closed' || !this.#mayUpload(next) || first < now.from) return;
    if (now.revision !== own.revision || now.epochs.at(-1)?.[0] !== own.epochs.at(-1)?.[0]) return;
    const timeMs = (this.#listed ?? new Map<string, PartObject>())
      .values()
      .filter((each) => each.first < next && each.next > first)
      .reduce((time, each) => Math.max(time, each.timeMs + 1), Date.now());
    const facts = { first, next, epoch, kind: kindOf(part), checksum, batchCrc, writer, timeMs };
    const object = partObject(own.objects!.prefix, facts);
    await this.#tools.putObject({ key: object.key, bytes });
    this.#listed?.set(object.key, object);
    this.#usable = undefined;
    this.#history.prove(object);
  }

  async #download(stub: KnownPart): Promise<void> {
    const { key } = stub.object!;
    const bytes = await this.#tools.downloadObject({ key, bytes: stub.dataBytes });
    if (this.#work === 'closed' || !this.#parts.all.includes(stub)) return;
    if (bytes !== 'missing' && this.#parts.refill(stub, Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)))
      return;
    this.refuse(stub);
    this.#parts.drop((part) => part === stub);
  }
}
