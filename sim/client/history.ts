import { type Trace, WORLD } from '../run/trace.ts';
import type { TimeUs } from '../world/scheduler.ts';
import { OffsetHistory } from './offset-history.ts';
import { PartitionHistory, type ReplicaWitness } from './record-history.ts';
import type { RetentionHistory } from './retention-history.ts';
import { ShareHistory } from './share-history.ts';
import { EXPIRING, LATEST } from './topic-names.ts';
import { Ledger } from './transactions/ledger.ts';

/** Identifies a topic. One that is created again under the same name has another id. */
export interface TopicKey {
  readonly name: string;
  readonly topicId: string;
}

/** What all clients of a run did and observed, by partition and by group. */
export class ClusterHistory {
  readonly trace: Trace;
  readonly ledger = new Ledger();
  /** Undefined: no topic expires. */
  readonly retention: RetentionHistory | undefined;
  private readonly now: () => TimeUs;
  private readonly partitions = new Map<string, PartitionHistory>();
  /** Topic ids by name, in the order in which clients learned them. */
  private readonly topicIds = new Map<string, string[]>();
  private readonly offsets = new Map<string, OffsetHistory>();
  private readonly shares = new Map<string, ShareHistory>();
  readonly witness: ReplicaWitness;
  private producers = 0;

  constructor(trace: Trace, now: () => TimeUs, witness: ReplicaWitness, retention?: RetentionHistory) {
    this.retention = retention;
    this.witness = witness;
    this.trace = trace;
    this.now = now;
  }

  get nowUs(): TimeUs {
    return this.now();
  }

  /** Returns a number that is unique among the producers of the run. */
  newProducer(): number {
    return ++this.producers;
  }

  partition({ name, topicId }: TopicKey, partition: number): PartitionHistory {
    const key = `${topicId}-${partition}`;
    const present = this.partitions.get(key);
    if (present !== undefined) return present;
    const round = this.roundOf(name, topicId);
    const label = round === 1 ? `${name}-${partition}` : `${name}(${round})-${partition}`;
    const retention = name === EXPIRING ? this.retention : undefined;
    const history = new PartitionHistory(label, this.witness, retention?.isCompacted ?? name === LATEST, retention);
    this.partitions.set(key, history);
    return history;
  }

  /** Returns 1 for the first topic with this name, 2 for the next one. */
  private roundOf(name: string, topicId: string): number {
    const ids = this.topicIds.get(name) ?? [];
    this.topicIds.set(name, ids);
    if (!ids.includes(topicId)) ids.push(topicId);
    return ids.indexOf(topicId) + 1;
  }

  group(group: string, topic: string, partition: number): OffsetHistory {
    const name = `${group}/${topic}-${partition}`;
    const present = this.offsets.get(name);
    if (present !== undefined) return present;
    const history = new OffsetHistory(name);
    this.offsets.set(name, history);
    return history;
  }

  /** What a share group did with a partition. */
  share(group: string, { name, topicId }: TopicKey, partition: number): ShareHistory {
    const key = `${group}/${topicId}-${partition}`;
    const history = this.shares.get(key) ?? new ShareHistory(`${group}/${name}-${partition}`);
    this.shares.set(key, history);
    return history;
  }

  /** Records that share consumers have accepted. */
  get sharedCount(): number {
    let count = 0;
    for (const share of this.shares.values()) count += share.acceptedCount;
    return count;
  }

  get acknowledgedCount(): number {
    let count = 0;
    for (const partition of this.partitions.values()) count += partition.acknowledgedCount;
    return count;
  }

  get readCount(): number {
    let count = 0;
    for (const partition of this.partitions.values()) count += partition.readCount;
    return count;
  }

  /** Adds a client's action to the trace. */
  note(client: string, kind: string, a: number, b: number, c: number, describe: () => string): void {
    this.trace.event(this.now(), kind, WORLD, a, b, c, () => `${client}: ${describe()}`);
  }
}
