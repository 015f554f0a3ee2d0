import { assert } from '../../base/index.ts';
import type { LogError, PartitionLog } from '../../log/index.ts';
import type { AppendWork } from '../../raft/index.ts';
import type { GroupContext } from '../group/group-types.ts';
import type { GroupMetrics } from '../metrics.ts';
import type { ReceivedSnapshot } from './snapshot-types.ts';

export interface SnapshotInstallerOptions {
  readonly log: Pick<PartitionLog, 'id'>;
  readonly context: Pick<GroupContext, 'clock' | 'logger'>;
  readonly metrics: GroupMetrics;
  /** A snapshot has replaced the log. `works` are to be written now, in order. */
  readonly onDone: (works: readonly AppendWork[]) => void;
  /** The snapshot could not replace the log: the log is unchanged, but the Raft node assumes that it was replaced. */
  readonly onFailed: (error: LogError) => void;
}

/**
 * Replaces the log of a group by a received snapshot, one at a time. Nothing can be written to the log meanwhile, so
 * the Raft node's writes wait here. They are bounded by the limits of the Raft node.
 */
export class SnapshotInstaller {
  readonly #options: SnapshotInstallerOptions;
  /** The snapshot that is being offered to the Raft node. */
  #received: ReceivedSnapshot | undefined;
  /** Works that wait until the snapshot has replaced the log; undefined if the Raft node does not expect that. */
  #waitingWorks: AppendWork[] | undefined;
  #isWriting = false;

  constructor(options: SnapshotInstallerOptions) {
    this.#options = options;
  }

  /**
   * The Raft node has accepted a snapshot that has not replaced the log yet: its indexes do not refer to the current
   * log.
   */
  get isInstalling(): boolean {
    return this.#waitingWorks !== undefined;
  }
  /**
   * A snapshot is replacing the log, even if the Raft node that accepted it has failed since. A new Raft node cannot
   * start before that is finished.
   */
  get isWriting(): boolean {
    return this.#isWriting;
  }

  /**
   * Runs `show`, which offers the snapshot to the Raft node. If the Raft node accepts it, its work is passed to
   * `intercept`; otherwise the snapshot is deleted.
   */
  offer(received: ReceivedSnapshot, show: () => void): void {
    if (this.#waitingWorks !== undefined || this.#received !== undefined) {
      received.abort();
      return;
    }
    this.#received = received;
    show();
    this.#discardReceived();
  }

  /** Takes a work that contains the snapshot or must wait for it. Returns false if the work is to be written now. */
  intercept(work: AppendWork): boolean {
    if (this.#waitingWorks !== undefined) this.#waitingWorks.push(work);
    else if (work.snapshot !== undefined) this.#begin(work);
    else return false;
    return true;
  }

  /** The Raft node that accepted a snapshot no longer exists. */
  cancel(): void {
    this.#waitingWorks = undefined;
    this.#discardReceived();
  }

  #begin(work: AppendWork): void {
    const received = this.#received;
    this.#received = undefined;
    assert(received !== undefined && received.index === work.snapshot!.index, 'the core installs what was received');
    this.#waitingWorks = [];
    this.#isWriting = true;
    const startedMs = this.#options.context.clock.monotonicMs();
    received.finish(work.hardState).then(
      () => this.#done(work, startedMs),
      (error: unknown) => this.#failed(error as LogError),
    );
  }

  #done(work: AppendWork, startedMs: number): void {
    this.#isWriting = false;
    const waitingWorks = this.#waitingWorks;
    if (waitingWorks === undefined) return;
    this.#waitingWorks = undefined;
    const { log, context, metrics, onDone } = this.#options;
    const { topic, partition } = log.id;
    metrics.observe('snapshotApply', context.clock.monotonicMs() - startedMs);
    metrics.snapshotsInstalled++;
    context.logger.info(
      { event: 'snapshot installed', topic, partition, index: work.snapshot!.index },
      'a snapshot replaced the log of a partition',
    );
    // The work may contain entries as well. Its hard state was written with the snapshot.
    onDone([{ ...work, snapshot: undefined, hardState: undefined }, ...waitingWorks]);
  }

  #failed(error: LogError): void {
    this.#isWriting = false;
    if (this.#waitingWorks === undefined) return;
    const { log, context, metrics, onFailed } = this.#options;
    const { topic, partition } = log.id;
    metrics.snapshotFailures++;
    context.logger.error({ topic, partition, err: error }, `cannot install a snapshot: ${error.message}`);
    onFailed(error);
  }

  #discardReceived(): void {
    this.#received?.abort();
    this.#received = undefined;
  }
}
