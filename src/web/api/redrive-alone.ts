import { HttpError } from '../../base/index.ts';
import type { WebHost } from './services.ts';

const runningTopics = (): Set<string> => new Set();

/**
 * Runs a redrive unless this node runs another one for the dead-letter topic: both would begin at the same progress,
 * and send every letter.
 */
export async function redriveAlone<Result>(
  host: WebHost,
  { topic, isDryRun }: { readonly topic: string; readonly isDryRun: boolean },
  redrive: () => Promise<Result>,
): Promise<Result> {
  if (isDryRun) return redrive();
  const running = host.shared.get(runningTopics);
  if (running.has(topic)) throw new HttpError(409, `a redrive of ${topic} is running: try again when it has ended`);
  running.add(topic);
  try {
    return await redrive();
  } finally {
    running.delete(topic);
  }
}
