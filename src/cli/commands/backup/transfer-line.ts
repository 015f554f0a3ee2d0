import type { Transfer } from '../../../backup/index.ts';
import { bytesText } from '../../../base/index.ts';
import { terminal } from '../../output/terminal.ts';

const REDRAW_MS = 500;

/** Shows a transfer's progress while `work` runs: one line on standard error, on a terminal only. */
export async function withProgress<Result>(
  verb: string,
  transfer: Transfer,
  work: () => Promise<Result>,
): Promise<Result> {
  const { stderr } = terminal();
  if (stderr.isTTY !== true) return work();
  const startMs = performance.now();
  const timer = setInterval(() => {
    const line = progressText(verb, transfer, performance.now() - startMs);
    stderr.write(`\r\u001b[K${line.slice(0, (stderr.columns ?? 80) - 1)}`);
  }, REDRAW_MS);
  try {
    return await work();
  } finally {
    clearInterval(timer);
    stderr.write('\r\u001b[K');
  }
}

/** Formats progress as `copied 45 %, 1.2 GB, 85 MB a second, 2 min left`. */
export function progressText(verb: string, transfer: Transfer, elapsedMs: number): string {
  const { doneOffsets, totalOffsets, bytes } = transfer;
  const share = totalOffsets === 0 ? 1 : Math.min(1, doneOffsets / totalOffsets);
  const perSecond = bytesText((bytes / Math.max(1, elapsedMs)) * 1_000);
  const left = share > 0 ? `, ${durationText((elapsedMs / share) * (1 - share))} left` : '';
  return `${verb} ${Math.floor(share * 100)} %, ${bytesText(bytes)}, ${perSecond} a second${left}`;
}

export function durationText(durationMs: number): string {
  const seconds = Math.ceil(durationMs / 1_000);
  if (seconds < 100) return `${seconds} s`;
  const minutes = Math.ceil(seconds / 60);
  return minutes < 100 ? `${minutes} min` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}
