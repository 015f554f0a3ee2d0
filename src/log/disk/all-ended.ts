import { DiskError } from './disk.ts';

/**
 * Waits for all concurrent writes before it reports a failure, so that none outlasts its caller. A full disk does not
 * hide another error, such as a failed sync, which has to stop the node.
 */
export async function allEnded(writes: readonly Promise<void>[]): Promise<void> {
  const errors = (await Promise.allSettled(writes)).flatMap((each) =>
    each.status === 'rejected' ? [each.reason] : [],
  );
  if (errors.length === 0) return;
  throw errors.find((error) => !(error instanceof DiskError && error.code === 'ENOSPC')) ?? errors[0];
}
