import type { RequestContext } from '../../api/index.ts';

/** Limits how much clients may ask for in a time. Without them, no client is slowed down. */
export interface Quotas {
  /**
   * Counts a request that has been handled. Returns how long its client has to pause after the response, in
   * milliseconds; 0 within its quota. The response contains the time. `busyMs`: how long the request has kept the event
   * loop busy.
   */
  pauseMs(context: RequestContext, sizeBytes: number, response: unknown, busyMs: number): number;
  /**
   * Corrects a pause by what the client uses on other event loops of the node at the same time. Undefined: it stands.
   */
  confirmPause?(context: RequestContext, pauseMs: number): Promise<number> | undefined;
  /** Whether the client could produce this many bytes now without a pause. Counts nothing. */
  mayProduce(context: RequestContext, sizeBytes: number): boolean;
  /** Some quota is about the time of the processor, which is measured only then. */
  readonly measuresTime: boolean;
}
