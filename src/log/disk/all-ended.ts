import { isFatal } from '../errors.ts';
import { isNoRoom } from './disk.ts';

/**
 * Waits for all concurrent writes before it reports a failure, so that none outlasts its caller. Reports the worst
 * error: a failed sync has to stop the node, and a full disk passes.
 */
export async function allEnded(writes: readonly Promise<void>[]): Promise<void> {
  const errors = (await Promise.allSettled(writes)).flatMap((each) =>
    each.status === 'rejected' ? [each.reason] : [],
  );
  if (errors.length === 0) return;
  throw errors.find(isFatal) ?? errors.find((error) => !isNoRoom(error)) ?? errors[0];
}
