/**
 * Measures the processor time of alerts: a node takes 5,000 log lines a second, first alone and then with 200 alerts
 * that each look at the last minute once a minute.
 *
 *   node bench/alerts.ts [--alerts 200] [--seconds 60] [--sql] [--without-index]
 */
import { parseArgs } from 'node:util';
import { Limiter } from '../src/base/index.ts';
import { createTopics, KafkaClient, sendRecords } from '../src/client/index.ts';
import type { Definition, ListedQuery } from '../src/saved-queries/index.ts';
import { freePort } from '../test/support/free-port.ts';
import { Broker } from '../test/support/system/broker.ts';
import { equal, expect, pause } from '../test/support/system/expect.ts';
import { temporaryDirectory } from '../test/support/system/temporary.ts';
import { cpuSeconds } from '../test/support/system/usage.ts';

const [LINES_PER_SECOND, STEP_MS, PARTITIONS, SERVICES] = [5_000, 100, 3, 20];
const { values: options } = parseArgs({
  options: {
    alerts: { type: 'string', default: '200' },
    seconds: { type: 'string', default: '60' },
    sql: { type: 'boolean', default: false },
    'without-index': { type: 'boolean', default: false },
  },
});
const [count, seconds] = [Number(options.alerts), Number(options.seconds)];

function line(id: number): object {
  const level = id % 101 === 0 ? 'error' : id % 17 === 0 ? 'warn' : 'info';
  const message =
    level === 'error' ? `upstream timeout code E${id % 53}` : `GET /orders/${id} for customer ${(id * 31) % 9_973}`;
  return {
    level,
    service: `service${id % SERVICES}`,
    pod: `pod-${id % 97}`,
    message,
    duration_ms: (id * 7_919) % 1_000,
  };
}

/** Four kinds: errors of one service, a word for each service, slow requests, and silence among all lines. */
function alertOf(at: number): Definition {
  const [service, every] = [`service${at % SERVICES}`, `${seconds}s`];
  const [search, where, by] = [
    [`service:${service} level:error`, `service = '${service}' and level = 'error'`, undefined],
    [`timeout E${at % 53}`, `message like '%timeout code E${at % 53}'`, 'service'],
    [`duration_ms > ${790 + at}`, `duration_ms > ${790 + at}`, 'service'],
    ['', 'true', 'pod'],
  ][at % 4]!;
  const condition = { every, window: every, ...(by === 'pod' ? { silent: true } : { above: 100_000 }) };
  if (!options.sql) return { ...condition, topics: 'logs', search: search!, by: by === undefined ? [] : [by] };
  return {
    ...condition,
    sql: `select ${by === undefined ? '' : `${by}, `}count(*) from logs where ${where} group by all`,
  };
}

const directory = temporaryDirectory('bench-alerts');
const port = await freePort();
const broker = await Broker.start({
  kind: 'chronik',
  directory: directory.path,
  environment: { CHRONIK_SEARCH_PORT: `${port}` },
});
const kafka = new KafkaClient([{ host: '127.0.0.1', port: broker.port }]);
const url = `http://127.0.0.1:${port}/_api/queries`;
let isOver = false;

async function produce(): Promise<void> {
  const [startMs, lines] = [Date.now(), (LINES_PER_SECOND * STEP_MS) / 1_000];
  for (let step = 0; !isOver; step++) {
    await pause(Math.max(0, startMs + step * STEP_MS - Date.now()));
    const records = Array.from({ length: lines }, (_, at) => ({
      timestamp: Date.now(),
      value: Buffer.from(JSON.stringify(line(step * lines + at))),
    }));
    await sendRecords(kafka, { topic: 'logs', partition: step % PARTITIONS }, records);
  }
}

/** The cores that the node and its child processes use during one interval. */
async function cores(): Promise<number> {
  const [before, startMs] = [cpuSeconds(broker.pid), performance.now()];
  await pause(seconds * 1_000);
  return (1_000 * (cpuSeconds(broker.pid) - before)) / (performance.now() - startMs);
}

try {
  const settings = [['searchable', `${!options['without-index']}`]] as const;
  await createTopics(kafka, [{ name: 'logs', partitions: PARTITIONS, replicationFactor: 1, settings }]);
  const producing = produce();
  await pause(seconds * 250);
  const alone = await cores();
  const save = async (at: number): Promise<void> => {
    const request = {
      method: 'PUT',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(alertOf(at)),
    };
    const response = await fetch(`${url}/alert${at}`, request);
    expect(response.ok, await response.text());
  };
  const limiter = new Limiter(8);
  await Promise.all(Array.from({ length: count }, (_, at) => limiter.run(() => save(at))));
  await pause(seconds * 500);
  const startMs = Date.now();
  const withAlerts = await cores();
  const { queries } = (await (await fetch(url)).json()) as { queries: ListedQuery[] };
  isOver = true;
  await producing;
  const done = queries.filter(({ state, lastRunMs }) => state === 'ok' && lastRunMs! > startMs - 2_000);
  console.log(`the lines alone: ${alone.toFixed(3)} cores; with ${count} alerts: ${withAlerts.toFixed(3)} cores`);
  console.log(
    `the alerts: ${(withAlerts - alone).toFixed(3)} cores, ${(((withAlerts - alone) * seconds * 1_000) / done.length).toFixed(0)} ms for a run`,
  );
  equal(done.length, count, 'alerts that have run in time');
} finally {
  isOver = true;
  kafka.close();
  await broker.kill();
  directory.remove();
}
