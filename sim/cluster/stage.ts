import type { Trace } from '../run/trace.ts';
import type { Invariant } from '../run/violation.ts';
import type { SimWorld } from '../world/host.ts';

/** What a companion or a further check may use of a run. */
export interface Stage {
  readonly world: SimWorld;
  readonly trace: Trace;
  readonly fail: (error: unknown) => void;
  readonly hasFailed: () => boolean;
  /** Advances time until `isTrue`; fails the run if that takes longer than `limitMs`. */
  readonly until: (isTrue: () => boolean, limitMs: number, what: string | (() => string)) => Promise<void>;
  /** Advances time until `findFault` returns nothing; fails the run with the last fault if that takes too long. */
  readonly settle: (invariant: Invariant, findFault: () => string | undefined) => Promise<void>;
}
