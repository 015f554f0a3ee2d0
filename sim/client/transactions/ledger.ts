import { check } from '../../run/violation.ts';
import { isTombstone, type RecordIdentity, keyOf as sharedKeyOf } from '../record-identity.ts';
import { INVOICES, ORDERS } from '../topic-names.ts';

type Offset = number;
type Fate = 'committed' | 'aborted';

/** A record of `orders`, which takes effect in the transaction that consumes it. */
export interface Input {
  readonly partition: number;
  readonly offset: Offset;
}

/** A transaction as its producer knows it. The identities of its records contain its number. */
export interface Transaction {
  readonly number: number;
  readonly client: string;
  readonly inputs: readonly Input[];
  /** Number of records that were created for it. */
  count: number;
  /** Whether the producer has asked the coordinator to commit it. Only then may it be committed. */
  isCommitAsked: boolean;
  /** Undefined until the producer or a reader has learned it. */
  fate: Fate | undefined;
  /** Who learned it. */
  source: string;
}

/** What a partition holds at an offset, for all replicas and readers. */
type Content = RecordIdentity | 'marker';

/**
 * Tracks all transactions of a run, and checks them while they are read:
 * - Every reader finds a transaction either committed or aborted, in all of its partitions, as its producer was told.
 * - A record is there once, at the offset that was acknowledged, and those of a transaction are in order.
 * - Each record of `orders` is consumed by exactly one committed transaction.
 */
export class Ledger {
  private readonly transactions = new Map<number, Transaction>();
  private readonly partitions = new Map<string, (Content | undefined)[]>();
  /** The offsets of all records, by partition, transaction and number. */
  private readonly offsets = new Map<string, Offset>();
  /** The transaction that consumed an input. */
  private readonly consumers = new Map<string, Transaction>();
  /** Committed records of `orders` that readers have found, and that no transaction has consumed yet. */
  private readonly unconsumed = new Set<string>();
  /** Number of clients that may still write, by topic. */
  private readonly writers = new Map<string, number>();
  private readonly readTopics = new Set<string>();
  committedCount = 0;
  /** The highest number of a committed transaction. */
  newestCommitted = 0;
  /** Missing: the topics are not compacted. With shared keys, compaction also removes committed records. */
  compaction: 'own keys' | 'shared keys' | undefined;

  begin(number: number, client: string, inputs: readonly Input[] = []): Transaction {
    const transaction: Transaction = {
      number,
      client,
      inputs,
      count: 0,
      isCommitAsked: false,
      fate: undefined,
      source: '',
    };
    this.transactions.set(number, transaction);
    return transaction;
  }

  /** Called when a client begins (1) or ends (-1) to write to a topic. */
  writes(topic: string, change: 1 | -1): void {
    this.writers.set(topic, (this.writers.get(topic) ?? 0) + change);
  }

  /** Whether no client will write to the topic any more. */
  isWritten(topic: string): boolean {
    return (this.writers.get(topic) ?? 0) === 0;
  }

  /** The offset after the last record that was acknowledged or read. */
  knownEnd(place: string): Offset {
    return this.contents(place).length;
  }

  /** Called when a reader has read everything that clients will ever write to the topic. */
  finished(topic: string): void {
    this.readTopics.add(topic);
  }

  /** Whether all orders of the run are known and were consumed. */
  get isConsumed(): boolean {
    return this.readTopics.has(ORDERS) && this.unconsumed.size === 0;
  }

  /** Checks where records were stored, as their producer is told. */
  acknowledged(transaction: Transaction, first: number, count: number, place: string, baseOffset: Offset): void {
    for (let at = 0; at < count; at++) {
      const identity = { producer: transaction.number, number: first + at };
      this.put(place, baseOffset + at, identity, 'acknowledged to its producer');
    }
  }

  /** Called when a producer or a reader learns how a transaction ended. */
  decided(transaction: Transaction, fate: Fate, source: string): void {
    const { number, client } = transaction;
    const isPossible = fate === 'aborted' || transaction.isCommitAsked;
    check(isPossible && (transaction.fate ?? fate) === fate, 'transactions are visible whole or not at all', () => {
      const before = isPossible ? `${transaction.fate} as ${transaction.source}` : 'never to be committed';
      return `transaction ${number} of ${client} is ${fate} as ${source}, but ${before}`;
    });
    if (transaction.fate !== undefined) return;
    transaction.fate = fate;
    transaction.source = source;
    if (fate === 'aborted') return;
    this.committedCount++;
    this.newestCommitted = Math.max(this.newestCommitted, number);
    for (const input of transaction.inputs) this.consume(transaction, input);
  }

  /** Called for each record that a read_committed reader passes. `isShown`: whether the application gets it. */
  read(place: string, offset: Offset, identity: RecordIdentity | undefined, isShown: boolean, reader: string): void {
    const transaction = this.transactions.get(identity?.producer ?? -1);
    check(
      identity !== undefined && transaction !== undefined && identity.number < transaction.count,
      'no phantom record',
      () => {
        return `${place}: ${reader} read bytes at ${offset} that nobody wrote`;
      },
    );
    this.put(place, offset, identity, `read by ${reader}`);
    this.decided(transaction, isShown ? 'committed' : 'aborted', `${reader} finds it at ${offset} of ${place}`);
    const order = keyOf(place, offset);
    if (isShown && place.startsWith(`${ORDERS}-`) && !this.consumers.has(order)) this.unconsumed.add(order);
  }

  /** Checks that a reader may skip the offsets from `from` to before `to`. */
  skipped(place: string, from: Offset, to: Offset, reader: string): void {
    check(this.compaction !== undefined, 'acknowledged records survive', () => {
      return `${place}: ${reader} is given ${to} where ${from} must come`;
    });
    if (this.compaction === 'shared keys') return;
    for (const content of this.contents(place).slice(from, to)) {
      if (content === undefined || content === 'marker') continue;
      const source = `compaction has removed it before ${to} of ${place} for ${reader}`;
      this.decided(this.transactions.get(content.producer)!, 'aborted', source);
    }
  }

  marker(place: string, offset: Offset, reader: string): void {
    this.put(place, offset, 'marker', `read by ${reader}`);
  }

  /** Checks that a reader which is at `end` has found something at every offset, and that orders were consumed. For `held`, see CommittedCursor. */
  complete(place: string, end: Offset, held: ReadonlyMap<string, Offset>, reader: string): void {
    const contents = this.contents(place);
    check(contents.length <= end, 'acknowledged records survive', () => {
      return `${place}: there is a record at ${contents.length - 1}, but ${reader} ends at ${end}`;
    });
    for (let offset = 0; offset < end; offset++) {
      check(contents[offset] !== undefined || this.compaction !== undefined, 'acknowledged records survive', () => {
        return `${place}: ${reader} has nothing at ${offset}, before its end ${end}`;
      });
      const order = keyOf(place, offset);
      check(!this.writers.has(INVOICES) || !this.unconsumed.has(order), 'each input takes effect once', () => {
        return `${place}: no committed transaction has consumed the record at ${offset}`;
      });
    }
    if (this.compaction === 'shared keys') this.completeKeys(place, held, reader);
  }

  /** The newest committed record of each key stays, unless a tombstone that may be committed has deleted it. */
  private completeKeys(place: string, held: ReadonlyMap<string, Offset>, reader: string): void {
    const newest = new Map<string, { offset: Offset; mayBeDeleted: boolean }>();
    for (const [offset, content] of this.contents(place).entries()) {
      if (content === undefined || content === 'marker') continue;
      const { fate, isCommitAsked } = this.transactions.get(content.producer)!;
      const key = sharedKeyOf(content);
      const before = newest.get(key);
      if (fate === 'committed') newest.set(key, { offset, mayBeDeleted: isTombstone(content) });
      else if (before && fate === undefined && isCommitAsked && isTombstone(content)) before.mayBeDeleted = true;
    }
    for (const [key, { offset, mayBeDeleted }] of newest) {
      const found = held.get(key);
      check(found === offset || (found === undefined && mayBeDeleted), 'the newest of each key stays', () => {
        return `${place}: the newest committed record of ${key} is at ${offset}, that of ${reader} at ${found ?? 'no offset'}`;
      });
    }
  }

  private consume(transaction: Transaction, { partition, offset }: Input): void {
    const order = keyOf(`${ORDERS}-${partition}`, offset);
    const before = this.consumers.get(order);
    check(before === undefined, 'each input takes effect once', () => {
      return `record ${offset} of ${ORDERS}-${partition} is in ${INVOICES} by transactions ${before!.number} and ${transaction.number}`;
    });
    this.consumers.set(order, transaction);
    this.unconsumed.delete(order);
  }

  private put(place: string, offset: Offset, content: Content, how: string): void {
    const contents = this.contents(place);
    const before = contents[offset];
    if (before !== undefined) {
      check(describe(before) === describe(content), 'offsets keep their records', () => {
        return `${place}: ${describe(content)} was ${how} at ${offset}, where ${describe(before)} was`;
      });
      return;
    }
    contents[offset] = content;
    if (content === 'marker') return;
    const { producer, number } = content;
    const offsetOf = (other: number): Offset | undefined => this.offsets.get(`${place}/${producer}/${other}`);
    const other = offsetOf(number);
    check(other === undefined, 'no record twice', () => {
      return `${place}: ${describe(content)} was ${how} at ${offset}, and is at ${other} too`;
    });
    check(
      (offsetOf(number - 1) ?? -1) < offset && (offsetOf(number + 1) ?? offset + 1) > offset,
      'records in order',
      () => {
        return `${place}: ${describe(content)} is at ${offset}, its neighbours at ${offsetOf(number - 1)} and ${offsetOf(number + 1)}`;
      },
    );
    this.offsets.set(`${place}/${producer}/${number}`, offset);
  }

  private contents(place: string): (Content | undefined)[] {
    const present = this.partitions.get(place);
    if (present !== undefined) return present;
    const contents: (Content | undefined)[] = [];
    this.partitions.set(place, contents);
    return contents;
  }
}

function keyOf(place: string, offset: Offset): string {
  return `${place}@${offset}`;
}

function describe(content: Content): string {
  return content === 'marker' ? 'a marker' : `record ${content.number} of transaction ${content.producer}`;
}
