import { setTimeout as sleep } from 'node:timers/promises';
import { HttpError } from '../../base/index.ts';
import { isRetriable, KafkaError } from '../../client/index.ts';
import { ErrorCode } from '../../protocol/index.ts';

export const WAIT_MS = 10_000;
/** For what the cluster does by itself, which only a very busy machine makes slow. */
export const CLUSTER_WAIT_MS = 60_000;
const POLL_MS = 5;
/** A look that began before the timeout may take this much longer. */
const LAST_LOOK_MS = 1_000;
/** A timer with a longer delay fires at once. */
const TIMER_MS_MAX = 2 ** 31 - 1;
const LATE = Symbol('late');

/**
 * Calls `look` until it returns undefined. Otherwise it returns what it sees, which the error has after the timeout.
 * Throws HttpError.
 */
export async function waitUntil(
  goal: string,
  look: () => Promise<string | undefined> | string | undefined,
  timeoutMs = WAIT_MS,
): Promise<void> {
  const endMs = performance.now() + timeoutMs;
  // Requests that the cluster cannot answer are retried for longer than the timeout may be.
  const late = Promise.withResolvers<typeof LATE>();
  const limitMs = Math.min(Math.max(timeoutMs, WAIT_MS) + LAST_LOOK_MS, TIMER_MS_MAX);
  const timer = setTimeout(() => late.resolve(LATE), limitMs);
  let waitedMs = timeoutMs;
  let seen = 'the cluster does not answer';
  try {
    do {
      const result = await Promise.race([Promise.resolve().then(look).catch(asSeen), late.promise]);
      if (result === undefined) return;
      if (result === LATE) {
        waitedMs = limitMs;
        break;
      }
      seen = result;
      await sleep(POLL_MS);
    } while (performance.now() < endMs);
  } finally {
    clearTimeout(timer);
  }
  // Not 408, after which some HTTP clients repeat the request.
  throw new HttpError(504, `waited ${waitedMs} ms for ${goal}, but ${seen}`);
}

/** The client gives up after a time of its own, which a long wait may outlast. */
function asSeen(error: unknown): string {
  const isPassing = error instanceof KafkaError && isRetriable(error.code);
  if (isPassing && !error.is(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)) return error.message;
  throw error;
}
