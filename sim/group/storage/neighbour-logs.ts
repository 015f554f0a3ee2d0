import {
  DEFAULT_LOG_SETTINGS,
  LogError,
  type LogId,
  type LogManager,
  type PartitionLog,
} from '../../../src/log/index.ts';
import { EntryKind } from '../../../src/raft/index.ts';
import type { Machine } from '../../world/machine.ts';
import type { AppendListener } from './replica-disk.ts';

/** Pause before a log that the disk has refused is tried again. */
const RETRY_US = 300_000;
const ENTRY = { index: 1, term: 1, kind: EntryKind.NoOp, data: Buffer.alloc(0) };

/** The logs of other partitions on a node, which share the write-ahead log with the group. Each gets one entry. */
export class NeighbourLogs {
  private count = 0;
  /** The partitions whose entry was reported durable. */
  private readonly durable = new Set<number>();

  async create(manager: LogManager, machine: Machine, listener: AppendListener): Promise<void> {
    const partition = this.count++;
    const log = await manager.open(idOf(partition), DEFAULT_LOG_SETTINGS).catch((error: unknown) => {
      // No log is created after a failed sync.
      if (error instanceof LogError && error.reason === 'io-error') return undefined;
      throw error;
    });
    if (log === undefined) return;
    let retry: 'none' | 'due' | 'made' = 'none';
    log.setProgressListener({
      onWritten: () => {},
      onDurable: (index) => {
        if (index === 0) return;
        this.durable.add(partition);
        const isOvertaken = retry !== 'none' && this.durable.has(partition + 1);
        if (isOvertaken) listener.reach('a refused log is created after a newer one');
      },
      onFailed: () => {
        if (retry === 'due') return;
        retry = 'due';
        machine.after(RETRY_US, () => {
          retry = 'made';
          machine.settleSoon();
          log.resume().then(
            () => write(log),
            () => {},
          );
        });
      },
    });
    write(log);
  }

  /** What a start has lost of them; undefined if nothing. */
  async explainLoss(manager: LogManager): Promise<string | undefined> {
    for (const partition of this.durable) {
      const log = await manager.open(idOf(partition), DEFAULT_LOG_SETTINGS);
      if (log.failure !== undefined) throw log.failure;
      if (log.lastIndex === 0) return `the neighbouring log ${partition} has lost its entry`;
    }
    return undefined;
  }
}

function idOf(partition: number): LogId {
  return { topic: 'neighbour', topicId: 'bmVpZ2hib3VyaW5nLWxvZw', partition };
}

function write(log: PartitionLog): void {
  if (log.lastIndex > 0) return;
  log.append([ENTRY], { term: 1, vote: 0, commit: 1 });
  log.commitTo(1);
}
