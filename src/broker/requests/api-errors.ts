import { withTimeout } from '../../base/index.ts';
import { ApiError } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { BrokerServices } from '../types.ts';

/** An error as responses carry it. */
export interface Refusal {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

/**
 * Runs `work` and returns the ApiError that it throws as an error for the response. Other errors are defects and are
 * thrown on.
 */
export async function refusalOf(work: () => Promise<unknown>): Promise<Refusal | undefined> {
  try {
    await work();
    return undefined;
  } catch (error) {
    return asRefusal(error);
  }
}

/** Converts a caught ApiError to an error for the response. Other errors are defects and are thrown again. */
export function asRefusal(error: unknown): Refusal {
  if (error instanceof ApiError) return { errorCode: error.code, errorMessage: error.message };
  throw error;
}

/**
 * Waits for `work` at most `timeoutMs` milliseconds (0 or less: `request.timeout.ms` of the server), then rejects with
 * REQUEST_TIMED_OUT. The work itself continues.
 */
export function withinTimeout<Result>(
  services: BrokerServices,
  timeoutMs: number,
  work: Promise<Result>,
): Promise<Result> {
  const delayMs = timeoutMs > 0 ? timeoutMs : services.config.number('request.timeout.ms');
  return withTimeout(services.clock, delayMs, work, () => {
    throw new ApiError(
      ErrorCode.REQUEST_TIMED_OUT,
      `Not completed within ${delayMs} ms. The operation continues and may still succeed.`,
    );
  });
}
