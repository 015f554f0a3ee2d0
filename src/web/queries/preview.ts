import { type Change, durationMs, type Group, type Measurement, nextGroups } from '../../saved-queries/index.ts';
import { type Bucket, groupsAggregation, groupsIn, measure, type Run, searchOf } from './results.ts';
import { find } from './searches.ts';

/** A search takes one pass for all runs, with this many buckets at most. SQL runs again for each, within this time. */
const [BUCKETS_MAX, SQL_RUNS_MAX, SQL_MS] = [360, 60, 10_000];
const CHANGES_MAX = 1_000;

export interface AlertPreview {
  /** The highest value of each run, or the lowest for `below` and `silent`. The oldest first. */
  readonly runs: readonly { readonly atMs: number; readonly value: number | null; readonly firing: number }[];
  readonly changes: readonly (Change & { readonly atMs: number })[];
}

type Measured = readonly (readonly [atMs: number, values: readonly Measurement[]])[];

/** What an alert would have done lately, by the timestamps of the records. Without a window, only what it does now. */
export async function previewAlert(run: Run): Promise<AlertPreview> {
  const { definition } = run;
  const everyMs = durationMs(definition.every);
  const windowMs = definition.newRecords ? everyMs : durationMs(definition.window);
  const isOnePass = definition.sql === undefined && windowMs / divisor(everyMs, windowMs) < BUCKETS_MAX;
  const measured = await (isOnePass ? measureAtOnce : measureEach)(run, everyMs, windowMs);
  const preview = { runs: [] as AlertPreview['runs'][number][], changes: [] as AlertPreview['changes'][number][] };
  let groups: readonly Group[] = [];
  for (const [atMs, values] of measured) {
    const next = nextGroups(groups, values, { definition, atMs, isMuted: true, isOtherSubject: false });
    ({ groups } = next);
    const numbers = values.flatMap(({ value }) => value ?? []);
    const value = numbers.length === 0 ? null : Math[definition.above === undefined ? 'min' : 'max'](...numbers);
    preview.runs.push({ atMs, value, firing: groups.filter(({ state }) => state === 'firing').length });
    preview.changes = [...preview.changes, ...next.changes.map((change) => ({ ...change, atMs }))].slice(-CHANGES_MAX);
  }
  return preview;
}

async function measureEach(run: Run, everyMs: number, windowMs: number): Promise<Measured> {
  const nowMs = Date.now();
  const measured: Measured[number][] = [];
  do {
    const toMs = nowMs - measured.length * everyMs;
    const window = windowMs === 0 ? undefined : { fromMs: toMs - windowMs, toMs };
    measured.unshift([toMs, (await measure({ ...run, scope: { window } })).values]);
  } while (windowMs > 0 && measured.length < SQL_RUNS_MAX && Date.now() - nowMs < SQL_MS);
  return measured;
}

async function measureAtOnce(run: Run, everyMs: number, windowMs: number): Promise<Measured> {
  const { by = [] } = run.definition;
  const stepMs = divisor(everyMs, windowMs);
  const toMs = Math.floor(Date.now() / stepMs) * stepMs;
  const fromMs = toMs - BUCKETS_MAX * stepMs;
  const date_histogram = { field: '_timestamp', fixed_interval: `${stepMs}ms`, min_doc_count: 1 };
  const options = { size: 0, aggs: { times: { date_histogram, aggs: groupsAggregation(by) } } };
  const { aggregations } = await find(
    run.services,
    { ...searchOf(run), window: { fromMs, toMs } },
    options,
    run.signal,
  );
  const { buckets } = (aggregations as { readonly times: { readonly buckets: readonly Bucket[] } }).times;
  const steps = buckets.map((bucket) => ({ atMs: Number(bucket.key), values: groupsIn(bucket, by) }));
  const measured: Measured[number][] = [];
  for (let atMs = toMs; atMs - windowMs >= fromMs; atMs -= everyMs) {
    const within = steps.flatMap((step) => (step.atMs >= atMs - windowMs && step.atMs < atMs ? step.values : []));
    const all = by.length === 0 ? [{ labels: {}, value: 0 }, ...within] : within;
    const sums = [...Map.groupBy(all, ({ labels }) => JSON.stringify(labels)).values()].map((same) => ({
      labels: same[0]!.labels,
      value: same.reduce((sum, { value }) => sum + value!, 0),
    }));
    measured.unshift([atMs, sums]);
  }
  return measured;
}

/** The greatest common divisor. */
function divisor(a: number, b: number): number {
  return b === 0 ? a : divisor(b, a % b);
}
