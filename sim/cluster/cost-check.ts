import { CONSUMER_OFFSETS, SHARE_GROUP_STATE, TRANSACTION_STATE } from '../../src/metadata/index.ts';
import { type Entry, type Index, MessageType } from '../../src/raft/index.ts';
import type { RaftPartition, ReplicaManager } from '../../src/replication/index.ts';
import { chargeOf } from '../../src/transport/index.ts';
import { check } from '../run/violation.ts';
import type { BrokerNode } from './broker-node.ts';

/** In units of `memory.tail.bytes`: one for producers, half of one for committed entries of followers, half for budgets. */
const TAILS_MAX = 2;
const SENT_PER_MISSED_MAX = 1.2;
/** For the messages that exceed a budget, and for the probes of new leaders. */
const SPARE_BYTES = 32 * 1024;
/** Counting memory walks all entries. */
const LOOKS_PER_COUNT = 5;
const COORDINATED = [CONSUMER_OFFSETS, TRANSACTION_STATE, SHARE_GROUP_STATE];

/** Bytes of the entries that have reached one process, and of those among them that its logs lacked and took. */
interface Traffic {
  sent: number;
  missed: number;
}

/** Checks what replication costs each node. It looks at logs and messages, not at the counters of the flow control. */
export class CostCheck {
  private readonly nodes: readonly BrokerNode[];
  private readonly tailBytes: number;
  private readonly walBytes: number;
  private readonly traffic = new WeakMap<ReplicaManager, Traffic>();
  /** What a start has replayed is limited by the write-ahead log instead. */
  private readonly replayedTo = new WeakMap<RaftPartition, Index>();
  /**
   * The entries that coordinators have appended while the data disk hung. Unlike producers, they do not wait for memory.
   * Each has its term, so that one which replaces it after a truncation counts as usual.
   */
  private readonly unpaced = new WeakMap<RaftPartition, Map<Index, number>>();
  private readonly seenTo = new WeakMap<RaftPartition, Index>();
  private readonly ledTerms = new WeakMap<RaftPartition, number>();
  private looks = 0;

  constructor(nodes: readonly BrokerNode[], tailBytes: number, walBytes: number) {
    this.nodes = nodes;
    this.walBytes = walBytes;
    this.tailBytes = tailBytes;
  }

  /** Throws InvariantViolation. */
  look(): void {
    const countsMemory = this.looks++ % LOOKS_PER_COUNT === 0;
    for (const { id, replicas, disk } of this.nodes) {
      if (replicas === undefined) continue;
      const traffic = this.traffic.get(replicas) ?? { sent: 0, missed: 0 };
      this.traffic.set(replicas, traffic);
      let [heldBytes, unpacedBytes, largestBytes] = [0, 0, 0];
      for (const replica of replicas.all()) {
        if (!this.replayedTo.has(replica)) this.watch(replica, traffic, () => replicas.isAtReserve(id));
        const unpaced = this.noteUnpaced(replica, disk.isDataHung);
        if (!countsMemory) continue;
        for (const entry of this.heldEntries(replica)) {
          largestBytes = Math.max(largestBytes, chargeOf([entry]));
          if (unpaced?.get(entry.index) === entry.term) unpacedBytes += chargeOf([entry]);
          else heldBytes += chargeOf([entry]);
        }
      }
      // Each peer can exceed its budget by one entry, and so can the last request of a producer.
      const spareBytes = Math.max(
        SPARE_BYTES,
        this.nodes.filter((each) => each.replicas !== undefined).length * largestBytes,
      );
      check(heldBytes <= TAILS_MAX * this.tailBytes + spareBytes, 'memory stays within its limit', () => {
        return `n${id} holds ${heldBytes} bytes of committed entries of up to ${largestBytes}, and memory.tail.bytes is ${this.tailBytes}`;
      });
      check(unpacedBytes <= this.walBytes, 'memory stays within its limit', () => {
        return `n${id} holds ${unpacedBytes} bytes that its coordinators wrote while its disk hung, and wal.bytes is ${this.walBytes}`;
      });
      check(traffic.sent <= SENT_PER_MISSED_MAX * traffic.missed + SPARE_BYTES, 'missed entries are sent once', () => {
        return `n${id} was sent ${traffic.sent} bytes of entries for ${traffic.missed} that it lacked`;
      });
    }
  }

  private noteUnpaced(replica: RaftPartition, isDataHung: boolean): ReadonlyMap<Index, number> | undefined {
    if (!COORDINATED.includes(replica.topic)) return undefined;
    const { lastIndex } = replica.log;
    const unpaced = this.unpaced.getOrInsertComputed(replica, () => new Map());
    if (replica.isLeader) this.ledTerms.set(replica, replica.group.term);
    const term = this.ledTerms.get(replica);
    // By term, since the node may have handed over after it appended an entry, and before this look.
    if (isDataHung && term !== undefined)
      for (let index = (this.seenTo.get(replica) ?? lastIndex) + 1; index <= lastIndex; index++)
        if (replica.log.termAt(index) === term) unpaced.set(index, term);
    this.seenTo.set(replica, lastIndex);
    return unpaced;
  }

  /** Uncommitted entries are limited by the memory of their leaders instead. */
  private heldEntries(replica: RaftPartition): readonly Entry[] {
    const { log } = replica;
    const from = Math.max(log.firstIndex, log.memoryFrom, this.replayedTo.get(replica)! + 1);
    return log.entriesInMemory(from, log.commitIndex + 1, Number.POSITIVE_INFINITY) ?? [];
  }

  private watch(replica: RaftPartition, traffic: Traffic, isAtReserve: () => boolean): void {
    const { group, log } = replica;
    this.replayedTo.set(replica, log.lastIndex);
    const isInLog = ({ index, term }: Entry): boolean => log.termAt(index) === term;
    const step = group.step.bind(group);
    group.step = (message, release) => {
      // A node without room, or with a newer leader, drops entries through no fault of their sender.
      const mayDrop = group.failure !== undefined || message.term < group.term;
      const entries = message.type !== MessageType.Append || mayDrop || isAtReserve() ? [] : message.entries;
      const lacked = entries.filter((entry) => !isInLog(entry));
      const lackedBytes = chargeOf(lacked);
      traffic.sent += chargeOf(entries);
      step(message, release);
      if (lacked.every(isInLog)) traffic.missed += lackedBytes;
    };
  }
}
