import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from './expect.ts';

const ROOT = '/sys/fs/cgroup';
const IS_V2 = existsSync(join(ROOT, 'cgroup.controllers'));

/** A new cgroup with limits on memory and disk. No existing cgroup is changed. */
export class Cgroup {
  readonly #memory: string;
  readonly #io: string;
  readonly #folders: readonly string[];

  /** Below the cgroup of this process, or below PARENT_CGROUP, a path as in /proc/self/cgroup. */
  constructor(name: string) {
    const parent = process.env['PARENT_CGROUP'];
    const folder = (controller: string): string => join(ROOT, controller, parent ?? ownCgroup(controller), name);
    this.#memory = folder(IS_V2 ? '' : 'memory');
    this.#io = folder(IS_V2 ? '' : 'blkio');
    this.#folders = [...new Set([this.#memory, this.#io])];
  }

  create(memoryBytes: number): void {
    for (const folder of this.#folders) mkdirSync(folder);
    if (IS_V2 && !['memory.max', 'io.max'].every((file) => existsSync(join(this.#memory, file))))
      throw new Error('name a cgroup with memory and io in its cgroup.subtree_control, as in PARENT_CGROUP=/');
    writeFileSync(join(this.#memory, IS_V2 ? 'memory.max' : 'memory.limit_in_bytes'), `${memoryBytes}`);
    const swap = join(this.#memory, IS_V2 ? 'memory.swap.max' : 'memory.swappiness');
    if (existsSync(swap)) writeFileSync(swap, '0');
  }

  /** Version 1 limits direct writes and syncs, but not what the kernel writes back by itself. */
  limitDisk(device: string, bytesPerSecond: number): void {
    if (IS_V2) writeFileSync(join(this.#io, 'io.max'), `${device} rbps=${bytesPerSecond} wbps=${bytesPerSecond}`);
    else
      for (const kind of ['read', 'write'])
        writeFileSync(join(this.#io, `blkio.throttle.${kind}_bps_device`), `${device} ${bytesPerSecond}`);
  }

  /** A command that runs its arguments in this cgroup. */
  get enter(): readonly string[] {
    const script = 'echo $$ > "$1/cgroup.procs" && echo $$ > "$2/cgroup.procs" && shift 2 && exec "$@"';
    return ['sh', '-c', script, 'sh', this.#memory, this.#io];
  }

  /** Memory of all its processes, without the page cache. */
  get anonymousBytes(): number {
    return this.#count('memory.stat', IS_V2 ? 'anon' : 'total_rss');
  }

  /** The processes that the kernel has killed for lack of memory. */
  get kills(): number {
    return this.#count(IS_V2 ? 'memory.events' : 'memory.oom_control', 'oom_kill');
  }

  async killProcesses(): Promise<void> {
    await until(60_000, `the end of the processes in ${this.#memory}`, () => {
      const pids = readFileSync(join(this.#memory, 'cgroup.procs'), 'utf8').match(/\d+/g) ?? [];
      for (const pid of pids) {
        try {
          process.kill(Number(pid), 'SIGKILL');
        } catch {
          // It has ended since it was listed.
        }
      }
      return pids.length === 0;
    });
  }

  async remove(): Promise<void> {
    if (existsSync(this.#memory)) await this.killProcesses();
    for (const folder of this.#folders) if (existsSync(folder)) rmdirSync(folder);
  }

  #count(file: string, name: string): number {
    return Number(new RegExp(`^${name} (\\d+)`, 'm').exec(readFileSync(join(this.#memory, file), 'utf8'))?.[1]);
  }
}

function ownCgroup(controller: string): string {
  const path = new RegExp(`^\\d+:${controller}:(.*)`, 'm').exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1];
  if (path === undefined) throw new Error(`this machine has no cgroup controller ${controller}`);
  return path;
}
