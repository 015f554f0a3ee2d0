import { setTimeout as sleep } from 'node:timers/promises';
import {
  type ByteRange,
  type Description,
  describePart,
  eachShape,
  ObjectBytes,
  presentPart,
  type Section,
  type UsablePart,
} from '../store/index.ts';

/** The number of parts that are loaded together. It doubles with each, so that a search that ends early wastes little. */
const [WINDOW_MIN, WINDOW_MAX] = [2, 32];
/** After this many requests or this much work, a rehearsal leaves the rest to the real run. */
const [MISSES_MAX, REHEARSAL_MS] = [100, 200];
/** A read that begins within this distance behind the one before is taken for a walk through the part. */
const WALK_BYTES = 4_096;
const STOP_CHECK_MS = 50;

/**
 * Does the first step of a collector's work on a part, such as its filter, and changes nothing that the collector uses.
 * Returns whether the collector will read more. It calls `check` now and then, and is repeated after that or a read has thrown.
 */
export type Rehearsal = (check: () => void) => boolean;

export interface ReadPlan {
  /** In the order in which they will be read. */
  readonly parts: readonly UsablePart[];
  /** False for a part that will not be read. */
  readonly isWanted?: (part: UsablePart) => boolean;
  readonly rehearsalOf?: (part: UsablePart) => Rehearsal;
}

class NotLoaded extends Error {
  readonly range: ByteRange;

  constructor(range: ByteRange) {
    super();
    this.range = range;
  }
}

class TooLong extends Error {}

/** The memory that a part has asked for. A part that is `due` gets it in any case, and one that is `passed` needs no more. */
interface Claim {
  sizeBytes: number;
  state: 'ahead' | 'due' | 'passed';
}

interface Loading {
  readonly claim: Claim;
  readonly bytes: ObjectBytes;
  readonly sections: Sections;
  /** The sections that its rehearsal has read. */
  readonly rehearsed: Set<string>;
  /** Whether the collector will read more than these. */
  readonly goesOn: Promise<boolean>;
  /** The further sections that it has asked for, and the end of all its requests. */
  further: ReadonlySet<string>;
  done: Promise<unknown>;
}

/** The reads of this thread that are loading parts. They share the memory. */
let activeCount = 0;

/**
 * Loads the ranges of the parts in the object store that a collector is going to read, for many parts at once.
 * Collectors read synchronously, so the ranges are found by a rehearsal, which ends at each read that is not loaded, and
 * by what the part before has needed. A wrong guess only costs time: the thread then waits for the range.
 */
export class ReadAhead implements Disposable {
  readonly #isStopped: () => boolean;
  readonly #bytesMax: number;
  readonly #loading = new Map<UsablePart, Loading>();
  #plan: ReadPlan = { parts: [] };
  #places = new Map<UsablePart, number>();
  #window = WINDOW_MIN;
  /** What was loaded of the last part. */
  #partBytes = 0;
  /** For each section, the number of rehearsals that have read it. */
  #counts = new Map<string, number>();
  #rehearsals = 0;
  /** The sections that the collector has read of the last part, besides those of the rehearsal. */
  #further: ReadonlySet<string> = new Set();
  #isDisposed = false;
  /** Resolves when the collector opens its next part. */
  #moved = Promise.withResolvers<void>();

  /** `bytesMax`: for all reads of the thread. */
  constructor(isStopped: () => boolean, bytesMax: number) {
    this.#isStopped = () => this.#isDisposed || isStopped();
    this.#bytesMax = bytesMax;
    activeCount++;
  }

  expect(plan: ReadPlan): void {
    this.#plan = { ...plan, parts: plan.parts.filter(({ summary }) => summary.object !== undefined) };
    this.#places = new Map(this.#plan.parts.map((part, at) => [part, at]));
    [this.#counts, this.#rehearsals, this.#further] = [new Map(), 0, new Set()];
    for (const part of this.#loading.keys()) this.#pass(part);
  }

  /**
   * Waits until a part is loaded, and returns the function through which the collector has to read it; undefined if the
   * request has ended. Throws what a read of the part throws.
   */
  async open(part: UsablePart): Promise<(<Result>(work: () => Result) => Result) | undefined> {
    const own = this.#loading.get(part) ?? this.#begin(part);
    own.claim.state = 'due';
    this.#advance(part, own);
    this.#loading.delete(part);
    this.#moved.resolve();
    this.#moved = Promise.withResolvers();
    const done = own.done.then(() => true);
    while (!(await Promise.race([done, sleep(STOP_CHECK_MS, false, { ref: false })])))
      if (this.#isStopped()) return undefined;
    const goesOn = await own.goesOn;
    const further = new Set<string>();
    const onRead = (range: ByteRange): void => {
      const name = own.sections.nameOf(range);
      if (name !== undefined && !own.rehearsed.has(name)) further.add(name);
    };
    return (work) => {
      try {
        return own.bytes.watched({ onRead, isStopped: this.#isStopped }, work);
      } finally {
        this.#partBytes = own.bytes.sizeBytes;
        if (goesOn && further.symmetricDifference(this.#further).size > 0) this.#further = new Set(further);
      }
    };
  }

  [Symbol.dispose](): void {
    this.#isDisposed = true;
    activeCount--;
  }

  /** Forgets the parts that the collector has passed, and begins to load the next ones. */
  #advance(part: UsablePart, own: Loading): void {
    const { parts, isWanted } = this.#plan;
    const place = this.#places.get(part) ?? parts.length;
    for (const other of this.#loading.keys()) if (this.#places.get(other)! < place) this.#pass(other);
    const count = Math.min(this.#window, this.#bytesMax / activeCount / this.#partBytes);
    for (let [at, left] = [place + 1, count - 1]; at < parts.length && left >= 1; at++) {
      const next = parts[at]!;
      if (isWanted?.(next) === false) continue;
      left--;
      try {
        if (!this.#loading.has(next)) this.#begin(next);
      } catch {
        // It fails again when it is its turn.
      }
    }
    this.#window = Math.min(WINDOW_MAX, 2 * this.#window);
    for (const each of new Set([own, ...this.#loading.values()])) this.#loadFurther(each);
  }

  #pass(part: UsablePart): void {
    this.#loading.get(part)!.claim.state = 'passed';
    this.#loading.delete(part);
  }

  /** Waits for memory first, since a part can need far more than those before it. False if it is no longer needed. */
  async #load({ bytes, claim }: Pick<Loading, 'bytes' | 'claim'>, ranges: readonly ByteRange[]): Promise<boolean> {
    const sizeBytes = ranges.reduce((sum, { from, to }) => sum + to - from, 0);
    const claimedBytes = (): number => this.#loading.values().reduce((sum, each) => sum + each.claim.sizeBytes, 0);
    while (claim.state === 'ahead' && claimedBytes() + sizeBytes > this.#bytesMax / activeCount)
      await this.#moved.promise;
    if (claim.state === 'passed' || this.#isStopped()) return false;
    claim.sizeBytes += sizeBytes;
    await bytes.load(ranges);
    return true;
  }

  #begin(listed: UsablePart): Loading {
    const present = presentPart(listed);
    // A part that has returned to the disk needs no loading.
    const part = present.summary.object === undefined ? listed : present;
    const [bytes, sections] = [ObjectBytes.of(part.summary.object!.key), new Sections(describePart(part.path))];
    const rehearsed = new Set<string>();
    const claim: Claim = { sizeBytes: 0, state: 'ahead' };
    const goesOn = this.#rehearse(part, { bytes, claim, sections, rehearsed });
    goesOn.catch(() => {});
    const loading = { bytes, claim, sections, rehearsed, goesOn, further: new Set<string>(), done: goesOn };
    this.#loading.set(listed, loading);
    return loading;
  }

  #loadFurther(loading: Loading): void {
    const further = this.#further;
    if (loading.further === further) return;
    loading.further = further;
    loading.done = loading.done.then(async () => {
      if (await loading.goesOn) await this.#load(loading, loading.sections.rangesOf(further));
    });
    loading.done.catch(() => {});
  }

  async #rehearse(
    part: UsablePart,
    { bytes, claim, sections, rehearsed }: Pick<Loading, 'bytes' | 'claim' | 'sections' | 'rehearsed'>,
  ): Promise<boolean> {
    const rehearsal = this.#plan.rehearsalOf?.(part);
    if (rehearsal === undefined) return true;
    const counts = this.#counts;
    const usual = counts.keys().filter((name) => counts.get(name)! > this.#rehearsals / 2);
    if (!(await this.#load({ bytes, claim }, sections.rangesOf(usual)))) return true;
    const onRead = (range: ByteRange, isLoaded: boolean): void => {
      const name = sections.nameOf(range);
      if (name !== undefined) rehearsed.add(name);
      if (!isLoaded) throw new NotLoaded(range);
    };
    let last: ByteRange = { from: 0, to: Number.NEGATIVE_INFINITY };
    for (let misses = 0; misses < MISSES_MAX && !this.#isStopped(); misses++) {
      const endMs = performance.now() + REHEARSAL_MS;
      const check = (): void => {
        if (performance.now() > endMs) throw new TooLong();
      };
      try {
        const goesOn = bytes.watched({ onRead, isStopped: this.#isStopped }, () => rehearsal(check));
        for (const name of rehearsed) counts.set(name, (counts.get(name) ?? 0) + 1);
        if (counts === this.#counts) this.#rehearsals++;
        return goesOn;
      } catch (error) {
        // The real run reports other errors, if it has them too.
        if (!(error instanceof NotLoaded)) break;
        const { from, to } = error.range;
        const isWalk = from >= last.from && from - last.to <= WALK_BYTES;
        last = { from, to: isWalk ? Math.min(sections.end, to + 2 * (last.to - last.from)) : to };
        if (!(await this.#load({ bytes, claim }, [last]))) break;
      }
    }
    return true;
  }
}

/** The sections of a part's columns, by names that are the same in all parts. Places count from the object's beginning. */
class Sections {
  readonly end: number;
  readonly #ranges = new Map<string, ByteRange>();
  readonly #names = new Map<string, string>();

  constructor({ shape, object, dataBytes }: Description) {
    const { dataAt } = object!;
    this.end = dataAt + dataBytes;
    for (const [path, { columns }] of eachShape(shape))
      for (const [kind, chunk] of Object.entries(columns))
        for (const [field, section] of [['values', chunk], ...Object.entries(chunk)]) {
          if (!isSection(section)) continue;
          const name = `${path} ${kind} ${field}`;
          const range = { from: dataAt + section.at, to: dataAt + section.at + section.length };
          this.#ranges.set(name, range);
          this.#names.set(`${range.from}-${range.to}`, name);
        }
  }

  /** Undefined for a block of terms. */
  nameOf({ from, to }: ByteRange): string | undefined {
    return this.#names.get(`${from}-${to}`);
  }

  rangesOf(names: Iterable<string>): ByteRange[] {
    return [...names].flatMap((name) => this.#ranges.get(name) ?? []);
  }
}

function isSection(value: unknown): value is Section {
  return typeof value === 'object' && value !== null && 'crc' in value;
}
