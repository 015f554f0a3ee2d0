import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import type { LogManager, LogManagerOptions, LogSettings } from '../../src/log/index.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, openOn, SMALL, Writer } from './opened.ts';
import { overridden } from './overridden.ts';

type Operation = 'read' | 'write' | 'sync';

/** The logs of a node, on a simulated disk that records reads, writes and syncs. */
export class CountedNode {
  readonly disk = new SimulatedDisk({ random: new SeededRandom(1) });
  readonly clock = new ManualClock();
  manager!: LogManager;
  writer!: Writer;
  /** Awaited before the result of an operation is returned. */
  delay: (operation: Operation, path: string) => Promise<void> | undefined = () => undefined;
  readonly #settings: Partial<LogSettings>;
  readonly #options: Partial<LogManagerOptions>;
  readonly #done: [Operation, string, number][] = [];

  constructor(settings: Partial<LogSettings> = {}, options: Partial<LogManagerOptions> = {}) {
    this.#settings = { retentionMs: -1, fileDeleteDelayMs: 0, ...settings };
    this.#options = options;
  }

  get log(): UnifiedLog {
    return this.writer.log as UnifiedLog;
  }

  async open(excludesRelease5 = true): Promise<this> {
    const mounted = this.disk.mount();
    const disk = overridden(mounted, {
      open: async (path, options) => {
        const file = await mounted.open(path, options);
        const counted = async <Result>(operation: Operation, amount: number, running: Promise<Result>) => {
          const result = await running;
          this.#done.push([operation, path, amount]);
          await this.delay(operation, path);
          return result;
        };
        return overridden(file, {
          read: (...place) => counted('read', place[2], file.read(...place)),
          write: (...place) => counted('write', place[2], file.write(...place)),
          sync: () => counted('sync', 1, file.sync()),
        });
      },
    });
    this.manager = await openOn(disk, { ...SMALL, clock: this.clock, ...this.#options });
    if (excludesRelease5) await this.manager.excludeRelease5();
    this.writer = await this.partition(0);
    return this;
  }

  partition(partition: number): Promise<Writer> {
    return Writer.open(this.manager, { ...ID, partition }, this.#settings);
  }

  /** Appends batches of one record, whose timestamp is ten times its offset. */
  async fill(count: number, valueBytes: number, writer = this.writer): Promise<void> {
    const values = ['x'.repeat(valueBytes)];
    let last: Promise<void> | undefined;
    for (let at = 0; at < count; at++) {
      await this.manager.waitForRoom();
      last = writer.append({ values, timestamps: [10 * writer.log.logEndOffset] });
      if (at % 8 === 7) await last;
    }
    await last;
  }

  async flush(): Promise<void> {
    (await this.log.copySegments(this.log.logEndOffset, true)).release();
  }

  async restart(how: 'stop' | 'power loss', meanwhile?: () => unknown): Promise<void> {
    if (how === 'stop') await this.manager.close();
    else this.disk.crash();
    await meanwhile?.();
    await this.open();
  }

  /** Bytes, or the number of syncs, in the files that match, while `action` runs. */
  async count(operation: Operation, files: RegExp, action: () => Promise<unknown>): Promise<number> {
    const from = this.#done.length;
    await action();
    const matching = this.#done.slice(from).filter(([each, path]) => each === operation && files.test(path));
    return matching.reduce((sum, [, , amount]) => sum + amount, 0);
  }
}
