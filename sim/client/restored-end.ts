import { UNKNOWN_OFFSETS } from '../../src/recovery-points/index.ts';

/** Nothing is written after a run's cluster is restored, so the offsets that the restore skips end every log. */
export function withoutSkipped(end: number): number {
  return end >= UNKNOWN_OFFSETS ? end - UNKNOWN_OFFSETS : end;
}
