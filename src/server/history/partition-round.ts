import type { Replica, ReplicaManager } from '../../replication/index.ts';

/**
 * Partitions visited in one step. Each takes about a microsecond, because they are scattered in memory. With ten
 * thousand partitions a round takes several minutes.
 */
const STEP = 500;

export interface PartitionTotals {
  led: number;
  underReplicated: number;
  leaderless: number;
  diskBytes: number;
  /** Sum of the high watermarks of the partitions that this node leads, without internal topics. */
  records: number;
  /** Checksum of leader epochs. When it changes, `records` cannot be compared with the previous round. */
  leadership: number;
}

/** Adds up the state of all partitions, in rounds of small steps. */
export class PartitionRounds {
  readonly #partitions: Pick<ReplicaManager, 'all'>;
  #rest: Iterator<Replica> | undefined;
  #next = noTotals();
  /** Totals of the last complete round. */
  #latest = noTotals();

  constructor(partitions: Pick<ReplicaManager, 'all'>) {
    this.#partitions = partitions;
  }

  get latest(): Readonly<PartitionTotals> {
    return this.#latest;
  }

  /** Visits the next partitions. Returns true if that completed a round. */
  step(): boolean {
    const totals = this.#next;
    this.#rest ??= this.#partitions.all()[Symbol.iterator]();
    for (let count = 0; count < STEP; count++) {
      const { done, value: partition } = this.#rest.next();
      if (done === true) {
        [this.#latest, this.#next] = [totals, Object.assign(this.#latest, noTotals())];
        this.#rest = undefined;
        return true;
      }
      totals.diskBytes += partition.log.sizeBytes;
      if (partition.isLeader) {
        totals.led++;
        if (partition.isr.length < partition.replicas.length) totals.underReplicated++;
        if (partition.topic.startsWith('__')) continue;
        totals.records += partition.log.highWatermark;
        totals.leadership += partition.leaderEpoch + 1;
      } else if (partition.leaderId === -1) totals.leaderless++;
    }
    return false;
  }
}

function noTotals(): PartitionTotals {
  return { led: 0, underReplicated: 0, leaderless: 0, diskBytes: 0, records: 0, leadership: 0 };
}
