import type { Entry, Index } from '../../../src/raft/index.ts';
import { check } from '../../run/violation.ts';

/** Checks for every client write that its answer agrees with what was committed, whichever comes first. */
export class WriteLedger {
  private readonly places = new Map<number, Index>();
  private readonly refusals = new Set<number>();
  private readonly writeIdOf: (entry: Entry) => number | undefined;

  constructor(writeIdOf: (entry: Entry) => number | undefined) {
    this.writeIdOf = writeIdOf;
  }

  committed(entry: Entry): void {
    const writeId = this.writeIdOf(entry);
    if (writeId === undefined) return;
    check(!this.refusals.has(writeId), 'acknowledged writes survive', () => {
      return `write ${writeId} was refused, and committed at ${entry.index} all the same`;
    });
    const earlier = this.places.get(writeId);
    check(earlier === undefined, 'acknowledged writes survive', () => {
      return `write ${writeId} is committed at ${earlier} and at ${entry.index}`;
    });
    this.places.set(writeId, entry.index);
  }

  /** Checks a write that was acknowledged to its client. */
  acknowledged(writeId: number, index: Index): void {
    const place = this.places.get(writeId);
    check(place === index, 'acknowledged writes survive', () => {
      return `write ${writeId} was acknowledged at ${index} but is committed at ${place ?? 'no place'}`;
    });
  }

  /** Checks a write that was refused to its client, so it must never take effect. */
  refused(writeId: number): void {
    this.refusals.add(writeId);
    const place = this.places.get(writeId);
    check(place === undefined, 'acknowledged writes survive', () => {
      return `write ${writeId} was refused although it is committed at ${place}`;
    });
  }
}
