import type { RestorePhase, RestoreStep } from '../../src/cluster/index.ts';
import type { FaultyStore } from './faulty-store.ts';

/** The phases of `chronik cluster restore`, in order. `marked` and `planned` are its first two marks in the store. */
const MOMENTS = ['before', 'watching', 'reading', 'marked', 'planned', 'filling', 'after'] as const;

export type Moment = (typeof MOMENTS)[number];

const MOMENT_OF: Partial<Record<RestorePhase, Moment>> = {
  watching: 'watching',
  reading: 'reading',
  topics: 'filling',
};

/** Lets others act at a certain phase of a restore. */
export class Moments {
  private readonly gates = MOMENTS.map(() => Promise.withResolvers<void>());
  private passed = -1;

  /** `store`: that of the new cluster. */
  constructor(store: FaultyStore) {
    store.watch(({ kind, key }) => {
      if (kind === 'put' && key.includes('/successors/')) this.pass(this.hasPassed('marked') ? 'planned' : 'marked');
    });
  }

  until(moment: Moment): Promise<void> {
    return this.gates[MOMENTS.indexOf(moment)]!.promise;
  }

  hasPassed(moment: Moment): boolean {
    return this.passed >= MOMENTS.indexOf(moment);
  }

  /** Also passes the earlier ones, since a restore may leave out a phase. */
  pass(moment: Moment): void {
    while (!this.hasPassed(moment)) this.gates[++this.passed]!.resolve();
  }

  see({ phase }: RestoreStep): void {
    const moment = phase && MOMENT_OF[phase];
    if (moment !== undefined) this.pass(moment);
  }
}
