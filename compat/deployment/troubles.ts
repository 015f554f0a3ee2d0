// Causes each trouble of a table on real nodes, and checks that doctor, the console,
// the status and an alert of a real Prometheus name it. Ordinary operations must fire no alert.
import { equal, expect, pause } from '../../test/support/system/expect.ts';
import { printTotals } from '../support/verdict.ts';
import { MINUTE_MS, PATIENCE_MS, type Site, startSite } from './troubles/site.ts';
import { type Row, TABLE } from './troubles/table.ts';

/** Longer than the `for` of the rules about nodes and replicas. */
const CALM_MS = 6 * MINUTE_MS;

/** Waits for a line that matches `wanted`, or for no lines at all if that is undefined. */
async function shown(source: string, read: () => Promise<string[]>, wanted: RegExp | undefined): Promise<string> {
  for (const endMs = performance.now() + PATIENCE_MS; ; await pause(1_000)) {
    const lines = await read();
    if (wanted === undefined && lines.length === 0) return `${source}: nothing`;
    const line = lines.find((each) => wanted?.test(each));
    if (line !== undefined) return `${source}: ${line}`;
    expect(performance.now() < endMs, `${source} should show ${wanted ?? 'nothing'}, and has:\n${lines.join('\n')}`);
  }
}

async function observe(row: Row, site: Site): Promise<string[]> {
  const { prometheus, cluster } = site;
  const alerts = async (): Promise<string[]> =>
    (await prometheus.firing()).map(
      ({ labels, annotations }) => `${labels.alertname}: ${annotations.summary} (${annotations.runbook_url})`,
    );
  await shown('doctor, before the trouble', site.doctor, undefined);
  await row.cause(site);
  if (row.alert === undefined) await pause(CALM_MS);
  const alert = await shown('alert', alerts, row.alert);
  const seen = [alert, await shown('doctor', site.doctor, row.finding)];
  if (cluster.node(1).running) seen.push(await shown('console', site.overview, row.finding));
  const { code, stderr } = await site.command('cluster status --check');
  equal(code, row.check, `the exit code of the status (${stderr})`);
  const fired = await prometheus.query('group by (alertname) (last_over_time(ALERTS{alertstate="firing"}[1h]))');
  const others = fired.map(({ metric }) => metric['alertname']!).filter((name) => !alert.includes(` ${name}: `));
  equal(
    others.filter((name) => !row.besides?.includes(name)),
    [],
    'alerts without a cause',
  );
  await row.meanwhile?.(site);
  return [...seen, `status: ${code} ${stderr.trim()}`, `other alerts: ${others.join(', ') || 'none'}`];
}

const rows = process.argv.slice(2).map((name) => {
  const row = TABLE.find((each) => each.name === name);
  expect(row !== undefined, `there is no trouble ${name}, only ${TABLE.map((each) => each.name).join(', ')}`);
  return row;
});
const chosen = rows.length > 0 ? rows : TABLE;
let failures = 0;
for (const row of chosen) {
  await using stack = new AsyncDisposableStack();
  const startMs = performance.now();
  let site: Site | undefined;
  try {
    site = await startSite(row, stack);
    const seen = await observe(row, site);
    console.log([`✔ ${row.name} (${Math.round((performance.now() - startMs) / 1_000)} s)`, ...seen].join('\n    '));
  } catch (error) {
    failures++;
    console.log(`✖ ${row.name}: ${(error as Error).message}\n${site?.cluster.logTails(5) ?? ''}`);
  }
}
printTotals(chosen.length - failures, failures);
process.exit();
