import { check } from '../run/violation.ts';
import type { TimeUs } from '../world/scheduler.ts';
import { isTombstone, KEYS, keyOf, type RecordIdentity } from './record-identity.ts';
import { withoutSkipped } from './restored-end.ts';
import type { RetentionHistory } from './retention-history.ts';

type Offset = number;

/** A batch as its producer knows it. Each producer numbers its records from 0; those of a batch are consecutive. */
export interface SentBatch {
  readonly producer: number;
  readonly first: number;
  readonly count: number;
  readonly idempotent: boolean;
  /** Lowest offset that the batch may get: everything before it was acknowledged before the batch was first sent. */
  readonly floor: Offset;
  /** When the batch was first sent. */
  readonly sentUs: TimeUs;
  /** Of its records. Missing in topics whose records never expire. */
  readonly timestampMs?: number;
}

/** What the checker must know of the cluster: how many nodes can have stored a batch, and how many must have. */
export interface ReplicaWitness {
  readonly minInsyncReplicas: number;
  /** Number of nodes that were running at any time since then. */
  nodesUpSince(sinceUs: TimeUs): number;
  /** The highest term of a partition's running replicas. */
  termOf?(topic: string, partition: number): number;
}

/** Tells a batch from any other, with the fields that its checksum leaves out. */
export interface BatchPrint {
  readonly sizeBytes: number;
  readonly leaderEpoch: number;
  readonly crc: number;
}

interface RecordFacts {
  readonly timestampMs: number | undefined;
  readonly idempotent: boolean;
  /** Number of copies that the log may contain: one for each time the record was sent and not definitely rejected. */
  sends: number;
  /** The offset acknowledged to the producer; -1: none. */
  acknowledgedAt: Offset;
  /** Offsets at which readers found the record; more than one only without idempotence. */
  readonly seenAt: Offset[];
}

/**
 * Tracks everything that clients did to one partition, and checks it while it happens:
 * - An acknowledged record (acks=all) stays at its offset for every reader, and no other record is there.
 * - An offset never holds two different records, whichever replica is asked.
 * - A record appears at most as often as it was sent, with idempotence once. No record appears that was not sent.
 * - A batch is acknowledged only if at least min.insync.replicas nodes have run since it was sent.
 * - A batch that was sent after another was acknowledged gets higher offsets.
 * - Records of an idempotent producer are in the order in which they were sent, without gaps.
 */
export class PartitionHistory {
  readonly name: string;
  acknowledgedCount = 0;
  readCount = 0;
  /** Deletion of all records before this offset was requested, or they have expired, so they may be missing. */
  deletedTo: Offset = 0;
  /** Records by offset, as readers found them or as they were acknowledged. */
  private readonly places: (RecordIdentity | undefined)[] = [];
  private readonly records = new Map<number, RecordFacts[]>();
  /** What readers found of each batch, by its base offset. */
  private readonly batches = new Map<Offset, BatchPrint>();
  /** The offset after the last acknowledged record. */
  private acknowledgedEnd: Offset = 0;
  /** For a compacted partition: the offsets that readers skipped. */
  private readonly skips = new Set<Offset>();
  private readonly witness: ReplicaWitness;
  /** Whether readers may skip records that a newer record with the same key replaces. */
  readonly isCompacted: boolean;
  /** Undefined: records never expire. */
  readonly retention: RetentionHistory | undefined;

  constructor(name: string, witness: ReplicaWitness, isCompacted: boolean, retention?: RetentionHistory) {
    this.retention = retention;
    this.name = name;
    this.witness = witness;
    this.isCompacted = isCompacted;
  }

  /** The floor of a batch that is first sent now. */
  get floor(): Offset {
    return this.acknowledgedEnd;
  }

  /** Called when a producer sends the batch, possibly again. */
  sent(batch: SentBatch): void {
    for (let number = batch.first; number < batch.first + batch.count; number++) {
      const facts = this.find({ producer: batch.producer, number });
      if (facts === undefined) this.add(batch, number);
      else facts.sends++;
    }
  }

  /** Called when one attempt to send the batch was rejected, which certainly left nothing in the log. */
  refused(batch: SentBatch): void {
    for (let number = batch.first; number < batch.first + batch.count; number++) {
      this.find({ producer: batch.producer, number })!.sends--;
    }
  }

  /** Checks the acknowledgement that a quorum has stored the batch from `baseOffset` on. */
  acknowledged(batch: SentBatch, baseOffset: Offset): void {
    check(baseOffset >= batch.floor, 'acknowledgements in real time', () => {
      return `${this.name}: batch ${describeBatch(batch)} was acknowledged at ${baseOffset}, but everything before ${batch.floor} had been acknowledged before it was sent`;
    });
    const { witness } = this;
    check(
      witness.nodesUpSince(batch.sentUs) >= witness.minInsyncReplicas,
      'acknowledged by enough replicas',
      () =>
        `${this.name}: batch ${describeBatch(batch)} was acknowledged, though since it was first sent at ${batch.sentUs} us only ${witness.nodesUpSince(batch.sentUs)} nodes have run, and min.insync.replicas is ${witness.minInsyncReplicas}`,
    );
    for (let delta = 0; delta < batch.count; delta++) {
      const identity = { producer: batch.producer, number: batch.first + delta };
      const facts = this.find(identity)!;
      const offset = baseOffset + delta;
      check(facts.acknowledgedAt === -1 || facts.acknowledgedAt === offset, 'acknowledged records survive', () => {
        return `${this.name}: ${describe(identity)} was acknowledged at ${facts.acknowledgedAt} and then at ${offset}`;
      });
      facts.acknowledgedAt = offset;
      this.place(identity, offset, 'acknowledged to its producer');
      this.acknowledgedCount++;
    }
    this.acknowledgedEnd = Math.max(this.acknowledgedEnd, baseOffset + batch.count);
  }

  /** Checks a record returned to a consumer. `identity` undefined: the bytes match no record of this run. */
  read(offset: Offset, identity: RecordIdentity | undefined, reader: string): void {
    check(identity !== undefined, 'no phantom record', () => {
      return `${this.name}: ${reader} read bytes at ${offset} that nobody wrote`;
    });
    this.readCount++;
    this.place(identity, offset, `read by ${reader}`);
  }

  /** Checks that a batch has the same bytes wherever it is read. Compaction may change it. */
  readBatch(baseOffset: Offset, found: BatchPrint, reader: string): void {
    if (this.isCompacted) return;
    const before = this.batches.get(baseOffset);
    if (before === undefined) this.batches.set(baseOffset, found);
    const { sizeBytes, leaderEpoch, crc } = before ?? found;
    const isSame = sizeBytes === found.sizeBytes && leaderEpoch === found.leaderEpoch && crc === found.crc;
    check(isSame, 'offsets keep their bytes', () => {
      return `${this.name}: ${reader} is given the batch ${JSON.stringify(found)} at ${baseOffset}, where another reader had ${JSON.stringify(before)}`;
    });
  }

  /** Checks that a reader may skip the offsets from `from` to before `to`, which only compaction allows. */
  skipped(from: Offset, to: Offset, reader: string): void {
    check(this.isCompacted, 'acknowledged records survive', () => {
      return `${this.name}: ${reader} is given ${to} where ${from} must come`;
    });
    for (let offset = from; offset < to; offset++) this.skips.add(offset);
  }

  /** Records before `offset` may be deleted from now on. */
  deleting(offset: Offset): void {
    this.deletedTo = Math.max(this.deletedTo, offset);
  }

  /** Checks the log start offset of a replica. Returns whether retention has removed further records. */
  startsAt(start: Offset, replica: string): boolean {
    if (start <= this.deletedTo) return false;
    for (let offset = this.deletedTo; offset < withoutSkipped(start); offset++) {
      check(this.mayHaveExpired(offset), 'only expired records are deleted', () => {
        return `${this.name}: the log of ${replica} starts at ${start}, but no retention allows to delete the record at ${offset}`;
      });
    }
    this.deletedTo = start;
    return true;
  }

  /** Whether retention may have removed the record. A segment from which compaction has removed it does not wait for it. */
  mayHaveExpired(offset: Offset): boolean {
    if (this.retention === undefined) return false;
    const identity = this.places[offset];
    if (identity === undefined || this.retention.mayHaveExpired(this.find(identity)!.timestampMs!)) return true;
    const replacement = this.find({ ...identity, number: identity.number + KEYS });
    return this.isCompacted && (isTombstone(identity) || replacement !== undefined);
  }

  /**
   * Checks the whole partition after healing, as one replica returned it. Throws if anything acknowledged is missing.
   */
  complete(start: Offset, end: Offset, reader: string): void {
    check(end >= this.acknowledgedEnd, 'acknowledged records survive', () => {
      return `${this.name}: records up to ${this.acknowledgedEnd} were acknowledged, but ${reader} ends at ${end}`;
    });
    const next = new Map<number, number>();
    for (let offset = start; offset < end; offset++) {
      const identity = this.places[offset];
      check(identity !== undefined, 'acknowledged records survive', () => {
        return `${this.name}: ${reader} has nothing at ${offset}, before its end ${end}`;
      });
      if (this.find(identity)?.idempotent !== true) continue;
      // Earlier records may have been deleted.
      const expected = next.get(identity.producer) ?? (start > 0 ? identity.number : 0);
      check(identity.number === expected, 'records in order', () => {
        return `${this.name}: at ${offset} lies ${describe(identity)}, where record ${expected} of that idempotent producer must come first`;
      });
      next.set(identity.producer, expected + 1);
    }
  }

  /**
   * Checks a compacted partition after healing, when all replicas were read. `held`: the offset of the newest record by
   * key on one of them. It must have the newest record of each key; a deleted key may be missing, but must not have an
   * older record. Skipped records must have been replaced.
   */
  completeCompacted(end: Offset, held: ReadonlyMap<string, Offset>, reader: string): void {
    check(end >= this.acknowledgedEnd, 'acknowledged records survive', () => {
      return `${this.name}: records up to ${this.acknowledgedEnd} were acknowledged, but ${reader} ends at ${end}`;
    });
    const newest = new Map<string, Offset>();
    for (const [offset, identity] of this.places.entries()) if (identity) newest.set(keyOf(identity), offset);
    for (const [key, offset] of newest) {
      const identity = this.places[offset]!;
      if (offset < this.deletedTo) continue;
      const found = held.get(key);
      check(found === offset || (found === undefined && isTombstone(identity)), 'the newest of each key stays', () => {
        return `${this.name}: the newest of ${key} is ${describe(identity)} at ${offset}, that of ${reader} is at ${found ?? 'no offset'}`;
      });
    }
    for (const offset of this.skips) {
      const identity = this.places[offset];
      if (identity === undefined || isTombstone(identity) || offset < this.deletedTo) continue;
      check(newest.get(keyOf(identity))! > offset, 'the newest of each key stays', () => {
        return `${this.name}: a reader was led past ${describe(identity)} at ${offset}, the newest of ${keyOf(identity)}`;
      });
    }
  }

  private place(identity: RecordIdentity, offset: Offset, how: string): void {
    const facts = this.find(identity);
    check(facts !== undefined, 'no phantom record', () => {
      return `${this.name}: ${describe(identity)} was ${how} at ${offset}, but never sent`;
    });
    const before = this.places[offset];
    if (before === undefined) {
      this.places[offset] = identity;
      this.seen(identity, facts, offset);
      return;
    }
    const isSame = before.producer === identity.producer && before.number === identity.number;
    check(isSame, 'offsets keep their records', () => {
      return `${this.name}: ${describe(identity)} was ${how} at ${offset}, where ${describe(before)} ${this.historyOf(before)}`;
    });
  }

  private seen(identity: RecordIdentity, facts: RecordFacts, offset: Offset): void {
    facts.seenAt.push(offset);
    const timesMax = facts.idempotent ? Math.min(1, facts.sends) : facts.sends;
    check(facts.seenAt.length <= timesMax, 'no record twice', () => {
      return `${this.name}: ${describe(identity)} is at ${facts.seenAt.join(' and ')}, though it may be there ${timesMax} times`;
    });
    if (!facts.idempotent) return;
    const before = this.find({ producer: identity.producer, number: identity.number - 1 })?.seenAt[0] ?? -1;
    const after = this.find({ producer: identity.producer, number: identity.number + 1 })?.seenAt[0];
    check(before < offset && (after === undefined || after > offset), 'records in order', () => {
      return `${this.name}: ${describe(identity)} of an idempotent producer is at ${offset}, its neighbours at ${before} and ${after ?? '?'}`;
    });
  }

  private historyOf(identity: RecordIdentity): string {
    const facts = this.find(identity)!;
    return facts.acknowledgedAt === -1 ? 'was read' : `was acknowledged at ${facts.acknowledgedAt}`;
  }

  private find({ producer, number }: RecordIdentity): RecordFacts | undefined {
    return this.records.get(producer)?.[number];
  }

  private add(batch: SentBatch, number: number): void {
    const ofProducer = this.records.get(batch.producer) ?? [];
    ofProducer[number] = {
      timestampMs: batch.timestampMs,
      idempotent: batch.idempotent,
      sends: 1,
      acknowledgedAt: -1,
      seenAt: [],
    };
    this.records.set(batch.producer, ofProducer);
  }
}

function describe({ producer, number }: RecordIdentity): string {
  return `record ${number} of producer ${producer}`;
}

function describeBatch({ producer, first, count }: SentBatch): string {
  return `${first}..${first + count - 1} of producer ${producer}`;
}
