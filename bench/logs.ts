/**
 * Measures a searchable topic as a store of logs: the cost of a line, the lag of the index, and searches.
 *
 *   node bench/logs.ts [--lines 2000000] [--rate LINES_A_SECOND] [--memory MEBIBYTES]
 *
 * --memory: the node runs in a cgroup of this size, which needs root.
 * `compat/web/with-opensearch.sh node bench/logs.ts` measures OpenSearch too, and compares the answers.
 */
import { parseArgs } from 'node:util';
import { createTopics, KafkaClient, sendRecords } from '../src/client/index.ts';
import { equal, pause, until } from '../test/support/system/expect.ts';
import { median } from './metrics.ts';
import { ask } from './queries/ask.ts';
import { logLine, logSearches } from './queries/container-logs.ts';
import { type MeasuredNode, settled, withNode } from './queries/measured-node.ts';

const [PARTITIONS, BATCH_LINES, WARM_UPS, ROUNDS, USERS] = [6, 500, 12, 9, 8];
const OPENSEARCH = process.env['OPENSEARCH_URL'];

const { values: options } = parseArgs({
  options: { lines: { type: 'string', default: '2000000' }, rate: { type: 'string' }, memory: { type: 'string' } },
});
const lines = Number(options.lines);
const searches = Object.entries(logSearches(lines));

const linesFrom = (first: number, count: number): string[] =>
  Array.from({ length: Math.max(0, Math.min(count, lines - first)) }, (_, at) => logLine(first + at));

/** CPU in microseconds for each line, and megabytes. */
type Cost = readonly [cpu: number, disk: number];

async function fillChronik(node: MeasuredNode): Promise<Cost> {
  const kafka = new KafkaClient([{ host: '127.0.0.1', port: node.port }]);
  const settings = [['searchable', 'true']] as const;
  await createTopics(kafka, [{ name: 't', partitions: PARTITIONS, replicationFactor: 1, settings }]);
  await until(60_000, 'the index', async () => (await node.lag()) === 0);
  const [before, startMs, rate] = [node.cpuSeconds(), performance.now(), Number(options.rate ?? Infinity)];
  let [lagMax, askedMs] = [0, startMs];
  for (let first = 0; first < lines; first += BATCH_LINES * PARTITIONS) {
    await pause(Math.max(0, startMs + (1_000 * first) / rate - performance.now()));
    const send = (partition: number): unknown => {
      const texts = linesFrom(first + partition * BATCH_LINES, BATCH_LINES);
      const records = texts.map((text) => ({ value: Buffer.from(text), timestamp: Date.now() }));
      return records.length > 0 && sendRecords(kafka, { topic: 't', partition }, records);
    };
    await Promise.all(Array.from({ length: PARTITIONS }, (_, partition) => send(partition)));
    if (performance.now() - askedMs < 1_000) continue;
    askedMs = performance.now();
    lagMax = Math.max(lagMax, await node.lag());
  }
  kafka.close();
  const reached = (1_000 * lines) / (performance.now() - startMs);
  console.log(
    `${reached.toFixed(0)} lines a second; the index was at most ${(lagMax / reached).toFixed(1)} s behind\n`,
  );
  await until(3_600_000, 'the index', async () => (await pause(1_000).then(node.lag)) === 0);
  const seconds = (await settled(node.cpuSeconds)) - before;
  const [log, index] = [node.megabytes('**/t-[0-9]*/*.log'), node.megabytes('search/*/*')];
  console.log(`MB: log without compression ${log.toFixed(0)}, index ${index.toFixed(0)}\n`);
  return [(1e6 * seconds) / lines, log + index];
}

async function fillOpenSearch(url: string): Promise<Cost> {
  const get = (path: string) => ask(`${url}/${path}`, undefined, 'GET');
  const seconds = async (): Promise<number> => {
    const [own] = Object.values<{ process: { cpu: { total_in_millis: number } } }>(
      (await get('_nodes/stats/process')).nodes,
    );
    return own!.process.cpu.total_in_millis / 1_000;
  };
  const fill = async (count: number): Promise<void> => {
    await ask(`${url}/t`, { settings: { number_of_shards: 2, number_of_replicas: 0 } }, 'PUT');
    for (let first = 0; first < count; first += BATCH_LINES * PARTITIONS) {
      const body = linesFrom(first, BATCH_LINES * PARTITIONS).map((line) => `{"index":{}}\n${line}\n`);
      equal((await ask(`${url}/t/_bulk?filter_path=errors`, body.join(''))).errors, false, 'errors of OpenSearch');
    }
    for (const step of ['_refresh', '_flush']) await get(`t/${step}`);
  };
  // The first index warms its compiler.
  await fill(lines / 8);
  await ask(`${url}/t`, undefined, 'DELETE');
  const before = await settled(seconds);
  await fill(lines);
  const used = (await settled(seconds)) - before;
  await get('t/_flush');
  return [(1e6 * used) / lines, (await get('t/_stats/store'))._all.total.store.size_in_bytes / 1e6];
}

/** What must be the same in both servers. */
async function answerOf(url: string, body: object): Promise<string> {
  const { hits, aggregations, timed_out } = await ask(`${url}/t/_search?request_cache=false`, body);
  equal(timed_out, false, 'timed_out');
  type Entry = Record<string, Record<string, unknown>>;
  const times = hits.hits.map(({ _source }: Entry) => ((_source!['value'] ?? _source) as Entry)['time']);
  const buckets = aggregations?.by.buckets.map(({ key, doc_count }: Entry) => `${key}: ${doc_count}`).sort();
  return JSON.stringify([times.length > 0 ? times : hits.total.value, buckets]);
}

async function searchesInSecond(url: string): Promise<number> {
  const [startMs, durationMs] = [performance.now(), Math.min(15_000, lines / 100)];
  let round = WARM_UPS + ROUNDS;
  const user = async (): Promise<void> => {
    while (performance.now() - startMs < durationMs)
      await answerOf(url, searches[++round % searches.length]![1](round));
  };
  await Promise.all(Array.from({ length: USERS }, user));
  return (1_000 * (round - WARM_UPS - ROUNDS)) / (performance.now() - startMs);
}

function printRow(title: string, figures: readonly number[]): void {
  const ratio = figures.length > 1 ? [(figures[0]! / figures[1]!).toFixed(2)] : [];
  console.log(`| ${[title, ...figures.map((each) => each.toFixed(each < 100 ? 1 : 0)), ...ratio].join(' | ')} |`);
}

await withNode(options.memory, async (node) => {
  const urls = [node.url, ...(OPENSEARCH === undefined ? [] : [OPENSEARCH])];
  const costs = [await fillChronik(node), ...(OPENSEARCH === undefined ? [] : [await fillOpenSearch(OPENSEARCH)])];
  console.log(`| ${lines} lines | Chronik | OpenSearch | Ratio |\n| --- | ---: | ---: | ---: |`);
  for (const [at, title] of ['CPU to store and index a line, µs', 'disk, MB'].entries())
    printRow(
      title,
      costs.map((each) => each[at]!),
    );
  for (const [title, search] of searches) {
    const times = urls.map((): number[] => []);
    for (let round = 0; round < WARM_UPS + ROUNDS; round++) {
      const answers: string[] = [];
      for (const [at, url] of urls.entries()) {
        const startMs = performance.now();
        answers.push(await answerOf(url, search(round)));
        if (round >= WARM_UPS) times[at]!.push(performance.now() - startMs);
      }
      equal(answers[0], answers.at(-1), title);
    }
    printRow(`${title}, ms`, times.map(median));
  }
  const rates: number[] = [];
  for (const url of urls) rates.push(await searchesInSecond(url));
  printRow(`searches a second, ${USERS} users`, rates);
  if (OPENSEARCH !== undefined) await ask(`${OPENSEARCH}/t`, undefined, 'DELETE');
});
