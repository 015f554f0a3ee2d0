import type { BrokerKind } from '../../test/support/system/broker.ts';
import type { Figures } from '../metrics.ts';
import { unsettledFigures } from './settling.ts';

export const WARM_UP_ROUNDS_MAX = 30;

/** The rounds of one broker under one load. */
export interface Series {
  readonly warmUp: Figures[];
  readonly measured: Figures[];
  /** Present if a cap ended the warm-up. */
  unsettled?: { readonly figures: readonly string[]; readonly cap: 'rounds' | 'time' };
}

export interface Plan {
  readonly kinds: readonly BrokerKind[];
  /** The figures that must stop improving. */
  readonly settles: readonly string[];
  readonly warmUpRoundsMax: number;
  readonly rounds: number;
  /** Length of a measured round, in rounds of the warm-up. */
  readonly length: number;
  /** Seconds until the measured rounds should be over. */
  readonly secondsLeft: () => number;
  readonly round: (kind: BrokerKind, length: number, label: string) => Promise<Figures>;
}

/** Rounds that the rule needs to say anything. The time limit does not cut them. */
const WARM_UP_ROUNDS_MIN = 6;

/** Warms each broker up until it has settled or a cap is reached, then measures them in turn. */
export async function runRounds(plan: Plan): Promise<Partial<Record<BrokerKind, Series>>> {
  const brokers = plan.kinds.map((kind) => ({ kind, seconds: 0, series: { warmUp: [], measured: [] } as Series }));
  for (let done = 0; ; done++) {
    const cold = brokers
      .map((broker) => ({ broker, figures: unsettledFigures(broker.series.warmUp, plan.settles) }))
      .filter(({ figures }) => figures.length > 0);
    if (cold.length === 0) break;
    const measuring = plan.rounds * plan.length * brokers.reduce((sum, { seconds }) => sum + seconds, 0);
    const isLate = done >= WARM_UP_ROUNDS_MIN && plan.secondsLeft() <= measuring;
    if (done >= plan.warmUpRoundsMax || isLate) {
      for (const { broker, figures } of cold) broker.series.unsettled = { figures, cap: isLate ? 'time' : 'rounds' };
      break;
    }
    for (const { broker } of cold) {
      const before = plan.secondsLeft();
      broker.series.warmUp.push(await plan.round(broker.kind, 1, `warm-up ${done + 1}`));
      // Pauses and topic changes do not grow with the length of a round.
      broker.seconds = (before - plan.secondsLeft()) * (plan.length > 1 ? 0.7 : 1);
    }
  }
  for (let number = 1; number <= plan.rounds; number++) {
    // Neither broker always finds the machine as the other has left it.
    for (const { kind, series } of number % 2 === 1 ? brokers : brokers.toReversed())
      series.measured.push(await plan.round(kind, plan.length, `round ${number} of ${plan.rounds}`));
  }
  return Object.fromEntries(brokers.map(({ kind, series }) => [kind, series]));
}
