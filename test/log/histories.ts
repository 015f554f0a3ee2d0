import type { SeededRandom } from '../../sim/world/random.ts';
import type { Entry } from '../../src/raft/index.ts';
import { batch, dataEntry, marker, noOp } from './batches.ts';

const TRANSACTIONAL = 0x10;

/** An entry, and the state of a log that ends with it. */
export interface HistoryStep {
  readonly entry: Entry;
  readonly termBefore: number;
  readonly endOffset: number;
  /** First offsets of the open transactions, by producer. */
  readonly open: ReadonlyMap<number, number>;
  readonly aborted: readonly { readonly firstOffset: number; readonly lastOffset: number }[];
}

const EMPTY: HistoryStep = { entry: noOp(0, 0), termBefore: 0, endOffset: 0, open: new Map(), aborted: [] };

/**
 * Random entries of one partition, with transactions: the history that is committed in the end, which has even terms,
 * and branches with odd ones. A branch can have higher terms than what replaces it, as in figure 8 of the Raft paper.
 */
export class Histories {
  readonly #random: SeededRandom;
  readonly #valueBytesMax: number;
  /** By index. */
  readonly #committed = [EMPTY];
  /** By index and term. */
  readonly #steps = new Map([['0 0', EMPTY]]);
  readonly #branchTerms = new Set<number>();

  constructor(random: SeededRandom, valueBytesMax: number) {
    this.#random = random;
    this.#valueBytesMax = valueBytesMax;
  }

  /** A step of the committed history. */
  at(index: number): HistoryStep {
    while (this.#committed.length <= index) {
      const last = this.#committed.at(-1)!;
      const isElected = last === EMPTY || this.#random.below(8) === 0;
      this.#committed.push(this.#add(last, last.entry.term + (isElected ? 20 : 0)));
    }
    return this.#committed[index]!;
  }

  /** The committed entries in (after, to]. */
  committed(after: number, to: number): Entry[] {
    this.at(to);
    return this.#committed.slice(after + 1, to + 1).map(({ entry }) => entry);
  }

  isCommitted(index: number, term: number): boolean {
    return this.#committed[index]?.entry.term === term;
  }

  /** New entries that follow the one with this index and term, and are never committed. */
  branch(index: number, term: number): Entry[] {
    let step = this.#steps.get(`${index} ${term}`)!;
    return Array.from({ length: this.#random.between(1, 10) }, (_, at) => {
      const isElected = at === 0 || this.#random.below(5) === 0;
      step = this.#add(step, isElected ? this.#newBranchTerm(step.entry.term) : step.entry.term);
      return step.entry;
    });
  }

  /** Whether this very entry was made, behind one of `termBefore`. */
  follows({ index, term, data }: Entry, termBefore: number): boolean {
    const step = this.#steps.get(`${index} ${term}`);
    return step?.termBefore === termBefore && step.entry.data.equals(data);
  }

  #newBranchTerm(above: number): number {
    let term = above + (this.#random.below(2) === 0 ? 1 : this.#random.between(1, 60));
    while (term % 2 === 0 || this.#branchTerms.has(term)) term++;
    this.#branchTerms.add(term);
    return term;
  }

  #add(before: HistoryStep, term: number): HistoryStep {
    const step = { ...before, ...this.#changes(before, term), termBefore: before.entry.term };
    this.#steps.set(`${step.entry.index} ${term}`, step);
    return step;
  }

  #changes(before: HistoryStep, term: number): Partial<HistoryStep> {
    const random = this.#random;
    const [index, baseOffset] = [before.entry.index + 1, before.endOffset];
    const choice = random.below(10);
    if (choice === 0) return { entry: noOp(index, term) };
    const producer = { producerId: random.between(1, 3), producerEpoch: 0 };
    const open = new Map(before.open);
    const firstOffset = open.get(producer.producerId);
    if (choice < 4) {
      const commits = random.below(2) === 0;
      open.delete(producer.producerId);
      const ended = commits || firstOffset === undefined ? [] : [{ firstOffset, lastOffset: baseOffset }];
      const entry = dataEntry(index, marker({ baseOffset, term, ...producer }, commits), term);
      return { entry, endOffset: baseOffset + 1, open, aborted: [...before.aborted, ...ended] };
    }
    const count = 1 + random.below(3) * random.below(6);
    const values = Array.from({ length: count }, () => 'x'.repeat(random.below(this.#valueBytesMax)));
    const transactional = choice < 8 ? { ...producer, baseSequence: 0, attributes: TRANSACTIONAL } : undefined;
    if (transactional !== undefined) open.set(producer.producerId, firstOffset ?? baseOffset);
    const entry = dataEntry(index, batch({ baseOffset, term, values, ...transactional }), term);
    return { entry, endOffset: baseOffset + count, open };
  }
}
