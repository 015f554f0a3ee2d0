/**
 * Measures what a searchable topic costs producers, while it is indexed and while it is queried: `node bench/indexing.ts [rounds]`.
 * Needs `compat/setup.sh debian native`.
 */

import { ZERO_UUID } from '../src/base/index.ts';
import { KafkaClient } from '../src/client/index.ts';
import { deleteTopicsApi } from '../src/protocol/generated/delete-topics.ts';
import { Broker } from '../test/support/system/broker.ts';
import { pause, until } from '../test/support/system/expect.ts';
import { temporaryDirectory } from '../test/support/system/temporary.ts';
import { median } from './metrics.ts';
import { rdload } from './rdload.ts';

const ROUNDS = Number(process.argv[2] ?? 7);
const RECORDS = 4_000_000;
const RECORD_BYTES = 200;
const SETTLE_MS = 1_500;

const directory = temporaryDirectory('indexing');
const broker = await Broker.start({ kind: 'chronik', directory: directory.path });
const bootstrap = `127.0.0.1:${broker.port}`;
const kafka = new KafkaClient([{ host: '127.0.0.1', port: broker.port }]);

/** Records that wait for the index of the topic; undefined while it has none. */
async function lagOf(topic: string): Promise<number | undefined> {
  const response = await fetch(`http://127.0.0.1:${broker.port + 2_000}/_cat/indices?format=json`);
  const rows = (await response.json()) as Record<string, string>[];
  const lag = rows.find(({ index }) => index === topic)?.['index.lag'];
  return lag === undefined || lag === '-' ? undefined : Number(lag);
}

/** MB/s. */
async function produce(topic: string): Promise<number> {
  const options = { t: topic, p: 4, n: RECORDS, s: RECORD_BYTES, a: 'all' };
  const { bytes = 0, seconds = 0 } = await rdload(bootstrap, 'produce', options);
  return bytes / 1e6 / seconds;
}

/** Sends SQL and searches without a pause, until `signal` aborts. */
async function keepQuerying(topic: string, signal: AbortSignal): Promise<void> {
  const requests = {
    _sql: { query: `select _partition, max(_timestamp) from "${topic}" group by 1`, timeout_secs: 600 },
    [`${topic}/_search`]: { size: 0, aggs: { times: { auto_date_histogram: { field: 'timestamp' } } } },
  };
  const repeat = async ([path, body]: [string, object]): Promise<void> => {
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
    while (!signal.aborted) {
      const response = await fetch(`http://127.0.0.1:${broker.port + 2_000}/${path}`, request);
      const text = await response.text();
      if (!response.ok) throw new Error(text);
    }
  };
  await Promise.all(Object.entries(requests).map(repeat));
}

async function round(number: number): Promise<Record<'plain' | 'searchable' | 'beside' | 'queried', number>> {
  const topicNames = ['plain', 'searchable', 'beside', 'queried'].map((name) => `${name}-${number}`);
  const [first, second, third, fourth] = topicNames as [string, string, string, string];
  for (const t of [first, third, fourth]) await rdload(bootstrap, 'create', { t, p: 4 });
  const plain = await produce(first);
  await rdload(bootstrap, 'create', { t: second, p: 4, o: 'searchable=true' });
  await until(60_000, 'the topic has an index', async () => (await lagOf(second)) !== undefined);
  await pause(SETTLE_MS);
  const searchable = await produce(second);
  await pause(SETTLE_MS);
  const beside = await produce(third);
  const lag = (await lagOf(second)) ?? 0;
  if (lag === 0 || lag === RECORDS) throw new Error(`the index was not at work: its lag is ${lag} records`);
  const end = new AbortController();
  const querying = keepQuerying(second, end.signal);
  await pause(SETTLE_MS);
  const queried = await produce(fourth).finally(() => end.abort());
  await querying;
  await kafka.ask(deleteTopicsApi, {
    topics: topicNames.map((name) => ({ name, topicId: ZERO_UUID })),
    topicNames,
    timeoutMs: 30_000,
  });
  await pause(2 * SETTLE_MS);
  return { plain, searchable, beside, queried };
}

try {
  const rounds = [];
  // The first one compiles the server's code.
  for (let number = 0; number <= ROUNDS; number++) rounds.push(await round(number));
  const titles = {
    plain: 'no index',
    searchable: 'a searchable topic',
    beside: 'another topic, while it is indexed',
    queried: 'another topic, while it is queried',
  };
  for (const [name, title] of Object.entries(titles) as [keyof typeof titles, string][]) {
    const figures = rounds.slice(1).map((each) => each[name]);
    const share = median(rounds.slice(1).map((each) => each[name] / each.plain));
    const all = figures.map((figure) => figure.toFixed(0)).join(', ');
    console.log(`${title.padEnd(36)}${median(figures).toFixed(0)} MB/s (${all}), ${(100 * share).toFixed(0)} %`);
  }
} finally {
  kafka.close();
  await broker.kill();
  directory.remove();
}
