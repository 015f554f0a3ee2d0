import type { Metadata } from '../../metadata/index.ts';
import type { NodeId, Term } from '../../raft/index.ts';
import type { Partition } from '../../replication/index.ts';

/** Runs on the controller only. */
export interface ControllerTask {
  /** Called for every epoch in which this node is the controller. */
  begin(): void;
  /** Called when this node stops being the controller. */
  end(): void;
}

/**
 * Tells whether this node is the controller: it leads `__meta` and has applied everything that its log contained at the
 * election, so that it decides on the basis of the complete state.
 */
export class ControllerElection {
  readonly #partition: Partition;
  readonly #metadata: Metadata;
  readonly #tasks: ControllerTask[] = [];
  readonly #listeners = new Set<() => void>();
  #electedEpoch: Term = 0;
  #endAtElection = 0;
  #isActive = false;
  #leaderId: NodeId | -1;
  /**
   * Epoch of `#leaderId`; 0 without a leader. Shows when a node leads again after a restart, which has lost all reports
   * sent to it.
   */
  #leaderEpoch: Term = 0;
  #listening: readonly (() => void)[] = [];

  constructor(partition: Partition, metadata: Metadata) {
    this.#partition = partition;
    this.#metadata = metadata;
    this.#leaderId = partition.status.leaderId;
  }

  /** Whether this node is the controller. */
  get isActive(): boolean {
    return this.#isActive;
  }
  get epoch(): Term {
    return this.#partition.status.leaderEpoch;
  }
  get leaderId(): NodeId | -1 {
    return this.#leaderId;
  }

  /** Resolves with whether this node is the controller, and a majority has confirmed that after the call. */
  async confirm(): Promise<boolean> {
    return (await this.#partition.confirmLeadership()) && this.#isActive;
  }

  /** Adds a task; only before `start`. */
  whileActive(task: ControllerTask): void {
    this.#tasks.push(task);
  }

  /** Calls the listener when the controller, its epoch, or whether it is this node has changed. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  start(): void {
    this.#listening = [
      this.#partition.onStateChange(() => this.#update()),
      this.#metadata.onApplied(() => this.#update()),
    ];
    this.#update();
  }

  close(): void {
    for (const stop of this.#listening) stop();
    this.#setActive(false);
    this.#listeners.clear();
  }

  #update(): void {
    const { isLeader, leaderEpoch, leaderId, logEndOffset } = this.#partition.status;
    const ledEpoch = leaderId === -1 ? 0 : leaderEpoch;
    let changed = leaderId !== this.#leaderId || ledEpoch !== this.#leaderEpoch;
    this.#leaderId = leaderId;
    this.#leaderEpoch = ledEpoch;
    if (isLeader && leaderEpoch !== this.#electedEpoch) {
      changed = this.#setActive(false) || changed;
      this.#electedEpoch = leaderEpoch;
      this.#endAtElection = logEndOffset;
    }
    changed = this.#setActive(isLeader && this.#metadata.appliedEnd >= this.#endAtElection) || changed;
    if (changed) for (const listener of [...this.#listeners]) listener();
  }

  #setActive(isActive: boolean): boolean {
    if (isActive === this.#isActive) return false;
    this.#isActive = isActive;
    for (const task of this.#tasks) {
      if (isActive) task.begin();
      else task.end();
    }
    return true;
  }
}
