import type { Disk } from '../../src/log/index.ts';
import type { Trace } from '../run/trace.ts';
import type { Machine } from '../world/machine.ts';
import type { Scheduler } from '../world/scheduler.ts';

/** One operation that takes seconds: the next of its kind, after `skips` others. */
export interface Stall {
  readonly of: 'upload' | 'store-read' | 'segment-read';
  readonly skips: number;
  readonly forMs: number;
}

const STATES = {
  upload: 'an upload takes seconds',
  'store-read': 'a read of the store takes seconds',
  'segment-read': 'a read of a local segment takes seconds',
} as const;

/** Delays single operations of stores and disks. */
export class Stalls {
  /** The number of reads of the store that have stalled. */
  storeReads = 0;
  private readonly scheduler: Scheduler;
  readonly trace: Trace;
  private readonly expected = new Map<Stall['of'], { skips: number; readonly forMs: number }>();
  private untilUs = 0;

  constructor(scheduler: Scheduler, trace: Trace) {
    this.scheduler = scheduler;
    this.trace = trace;
  }

  expect({ of, skips, forMs }: Stall): void {
    this.expected.set(of, { skips, forMs });
  }

  /** Lets no further operation stall. Returns the milliseconds until the present ones continue. */
  end(): number {
    this.expected.clear();
    return Math.max(0, this.untilUs - this.scheduler.nowUs) / 1_000;
  }

  /** To be awaited before each operation. */
  async pass(of: Stall['of'], machine: Machine): Promise<void> {
    const stall = this.expected.get(of);
    if (stall === undefined || stall.skips-- > 0) return;
    this.expected.delete(of);
    this.trace.reach(STATES[of]);
    if (of === 'store-read') this.storeReads++;
    this.untilUs = Math.max(this.untilUs, this.scheduler.nowUs + stall.forMs * 1_000);
    await new Promise<void>((resolve) => machine.after(stall.forMs * 1_000, resolve));
  }

  /** Lets reads of the segments of user topics stall on a disk that was just mounted. */
  watch(disk: Disk, machine: Machine): void {
    const open = disk.open.bind(disk);
    disk.open = async (path, options) => {
      const file = await open(path, options);
      if (!/\d{20}\.log$/.test(path) || path.includes('__')) return file;
      const read = file.read.bind(file);
      file.read = async (...range) => {
        await this.pass('segment-read', machine);
        return read(...range);
      };
      return file;
    };
  }
}
