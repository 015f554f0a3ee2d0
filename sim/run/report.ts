import { describeFault } from '../group/plan/faults.ts';

/** The part of a plan that reports need, in any layer. */
interface PlanFacts {
  readonly seed: number;
  readonly layer: string;
  readonly faults: readonly { readonly atMs: number; readonly kind: string }[];
}

/** The part of a run that reports need, in any layer. */
interface RunFacts {
  readonly plan: PlanFacts;
  readonly failure: { readonly invariant: string; readonly message: string; readonly atMs: number } | undefined;
  readonly lines: readonly string[];
}

/** Number of trace lines in a failure report. */
const TRACE_LINES = 60;

/** Formats the settings of a run and its faults, one per line. */
export function describePlan(plan: PlanFacts): string {
  const { faults, ...rest } = plan;
  const settings = Object.entries(rest).map(([name, value]) => `  ${name}: ${JSON.stringify(value)}`);
  return [...settings, `  faults (${faults.length}):`, ...faults.map((fault) => `    ${describeFault(fault)}`)].join(
    '\n',
  );
}

/** Formats a failure: the seed, what broke, the plan, and the events before it. */
export function describeFailure(result: RunFacts, traceLines = TRACE_LINES): string {
  const { plan, failure } = result;
  if (failure === undefined) return `seed ${plan.seed} (${plan.layer}) passed`;
  return [
    `seed ${plan.seed} (${plan.layer}) FAILED after ${failure.atMs.toFixed(3)} virtual ms`,
    `invariant: ${failure.invariant}`,
    failure.message,
    'plan:',
    describePlan(plan),
    'last events:',
    ...result.lines.slice(-traceLines),
    `replay: npm run sim -- --layer ${plan.layer} --seed ${plan.seed} --trace`,
  ].join('\n');
}
