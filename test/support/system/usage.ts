import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';

/** Kernel clock ticks per second, the unit of the CPU times in /proc. */
const ticksPerSecond = Number(execFileSync('getconf', ['CLK_TCK'], { encoding: 'utf8' }));

/** CPU seconds (user and system) used by a process, its running children and those it has waited for. */
export function cpuSeconds(pid: number): number {
  let total = 0;
  for (const member of [pid, ...descendants(pid)]) {
    // The second field is the process name in brackets, which may contain spaces.
    const fields = readFileSync(`/proc/${member}/stat`, 'utf8')
      .replace(/^.*\) /s, '')
      .split(' ');
    // utime, stime, cutime and cstime are fields 14 to 17, counted from 1; the first two fields were removed.
    for (const field of [11, 12, 13, 14]) total += Number(fields[field]);
  }
  return total / ticksPerSecond;
}

/** CPU seconds used by the compiler threads of a JVM. */
export function compilerSeconds(pid: number): number {
  let total = 0;
  for (const task of readdirSync(`/proc/${pid}/task`)) {
    const fields = /\(C\d CompilerThre.*\) (.*)/.exec(ofThread(pid, task, 'stat'))?.[1]?.split(' ');
    if (fields !== undefined) total += Number(fields[11]) + Number(fields[12]);
  }
  return total / ticksPerSecond;
}

/** Empty if the thread has ended since it was listed. */
function ofThread(pid: number, task: string, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/task/${task}/${file}`, 'utf8');
  } catch (error) {
    if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return '';
    throw error;
  }
}

/** Resident memory in MB: current and peak. */
export function residentMegabytes(pid: number): { now: number; peak: number } {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const kilobytes = (name: string): number => Number(new RegExp(`${name}:\\s+(\\d+) kB`).exec(status)?.[1] ?? 0);
  return { now: (kilobytes('VmRSS') * 1024) / 1e6, peak: (kilobytes('VmHWM') * 1024) / 1e6 };
}

/** The processes that `pid` has started, and theirs. */
export function descendants(pid: number): number[] {
  const children = readdirSync(`/proc/${pid}/task`).flatMap((task) =>
    ofThread(pid, task, 'children').trim().split(' ').filter(Boolean).map(Number),
  );
  return children.flatMap((child) => [child, ...descendants(child)]);
}
