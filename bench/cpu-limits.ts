import { existsSync, mkdirSync, rmdirSync, writeFileSync } from 'node:fs';

const VERSION_1 = '/sys/fs/cgroup/cpu';
const VERSION_2 = '/sys/fs/cgroup';
/** Short, so that a limited process seems slow rather than stopped. */
const PERIOD_MICROSECONDS = 10_000;

/** Limits the processor time of processes, each in a control group of its own, as for a container. Needs root. */
export class CpuLimits {
  readonly #groups: string[] = [];

  /** All threads of the process together get `share` of a core. */
  add(pid: number, share: number): void {
    const isVersion1 = existsSync(`${VERSION_1}/cpu.cfs_quota_us`);
    const group = `${isVersion1 ? VERSION_1 : VERSION_2}/chronik-bench-${pid}`;
    const quota = Math.round(share * PERIOD_MICROSECONDS);
    const settings = isVersion1
      ? { 'cpu.cfs_period_us': PERIOD_MICROSECONDS, 'cpu.cfs_quota_us': quota }
      : { 'cpu.max': `${quota} ${PERIOD_MICROSECONDS}` };
    try {
      mkdirSync(group);
      this.#groups.push(group);
      for (const [name, value] of Object.entries({ ...settings, 'cgroup.procs': pid }))
        writeFileSync(`${group}/${name}`, `${value}`);
    } catch (cause) {
      throw new Error(`cannot limit the processor time in ${group}: run this as root, or with --share 0`, { cause });
    }
  }

  /** To be called after the processes have ended. */
  remove(): void {
    for (const group of this.#groups.splice(0)) rmdirSync(group);
  }
}
