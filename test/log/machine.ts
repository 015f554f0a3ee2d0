import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { silentLogger } from '../../src/base/index.ts';
import type { Disk, LogManager, LogManagerOptions } from '../../src/log/index.ts';
import { ManualClock } from './manual-clock.ts';
import { firstValues, openOn, readAll, Writer } from './opened.ts';
import { overridden } from './overridden.ts';

export const FILE_BYTES = 1 << 16;

/** Disks by their paths, and a process that uses some of them. */
export class Machine {
  readonly disks = new Map<string, SimulatedDisk>();
  readonly clock = new ManualClock();
  readonly lines: string[] = [];
  readonly #random: SeededRandom;

  constructor(seed = 1) {
    this.#random = new SeededRandom(seed);
  }

  disk(path: string): SimulatedDisk {
    if (!this.disks.has(path)) this.disks.set(path, new SimulatedDisk({ random: this.#random }));
    return this.disks.get(path)!;
  }

  mount(path: string): Disk {
    return overridden(this.disk(path).mount(), { description: path });
  }

  open(wal: string | undefined, data = '/data', more: Partial<LogManagerOptions> = {}): Promise<LogManager> {
    const log = (_fields: unknown, message: string): void => void this.lines.push(message);
    return openOn(this.mount(data), {
      walDisk: wal === undefined ? undefined : this.mount(wal),
      findFolder: async (path) => (this.disks.has(path) ? this.mount(path) : undefined),
      clock: this.clock,
      logger: { ...silentLogger, warn: log, error: log },
      walSlotBytes: FILE_BYTES,
      walBytesMax: 8 * FILE_BYTES,
      ...more,
    });
  }

  /** Appends a record and cuts the power, so that only the write-ahead log has it. */
  async write(wal: string | undefined, value: string, data = '/data'): Promise<void> {
    await (await Writer.open(await this.open(wal, data))).append({ values: [value] });
    this.end('crash');
  }

  async read(wal: string | undefined, data = '/data'): Promise<string[]> {
    const values = firstValues(await readAll((await Writer.open(await this.open(wal, data))).log));
    this.end('crash');
    return values;
  }

  end(how: 'crash' | 'kill'): void {
    for (const disk of this.disks.values()) disk[how]();
  }

  async copy(from: string, to: string): Promise<void> {
    const target = this.mount(to);
    await target.makeFolder('wal');
    for (const path of this.disk(from).paths()) {
      const [bytes, file] = [this.disk(from).contents(path), await target.open(path, { create: true })];
      await file.write(bytes, 0, bytes.length, 0);
    }
    this.disk(to).snapshot()();
  }

  /** The folders with files of a write-ahead log. */
  get withWal(): string[] {
    return [...this.disks].flatMap(([path, disk]) => (disk.paths().some((file) => file.endsWith('.wal')) ? path : []));
  }

  async nextSecond(): Promise<void> {
    this.clock.advance(1_000);
    await new Promise((resolve) => setImmediate(resolve));
  }
}
