/**
 * Measures SQL and search over a searchable topic, beside DuckDB over a Parquet file of the same rows, and checks every
 * answer. Prints a table for each data set.
 *
 *   node bench/queries.ts [--records 2000000] [--scan] [--memory MEBIBYTES] [--beside SERVER] [DATA_SET...]
 *
 * --scan: the topic is not searchable. --memory: the node runs in a cgroup of this size, which needs root.
 * --beside: the bin/chronik-server of another release, whose SQL is measured in turns with this one's.
 * `compat/web/with-opensearch.sh node bench/queries.ts` measures the searches in OpenSearch too.
 */
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { DuckDBInstance } from '@duckdb/node-api';
import { createTopics, KafkaClient, sendRecords } from '../src/client/index.ts';
import { equal, until } from '../test/support/system/expect.ts';
import { median } from './metrics.ts';
import { ask } from './queries/ask.ts';
import { DATA_SETS, type DataSet, type Query } from './queries/data-sets.ts';
import { type MeasuredNode, settled, withNode } from './queries/measured-node.ts';

const [PARTITIONS, BATCH_RECORDS, ROUNDS] = [6, 500, 5];
const OPENSEARCH = process.env['OPENSEARCH_URL'];

const { values: options, positionals } = parseArgs({
  options: {
    records: { type: 'string', default: '2000000' },
    scan: { type: 'boolean' },
    memory: { type: 'string' },
    beside: { type: 'string' },
  },
  allowPositionals: true,
});
const records = Number(options.records);

/** Creates the topic `t`. `mark` is what begins each of its values. */
async function createTopic({ schema }: DataSet, { port, url }: MeasuredNode) {
  const kafka = new KafkaClient([{ host: '127.0.0.1', port }]);
  const settings = [['searchable', String(options.scan !== true)]] as const;
  await createTopics(kafka, [{ name: 't', partitions: PARTITIONS, replicationFactor: 1, settings }]);
  const registered = schema && (await ask(`${url}/subjects/t-value/versions`, schema));
  return { kafka, mark: registered === undefined ? Buffer.alloc(0) : Buffer.of(0, 0, 0, 0, registered.id) };
}

/** Writes the same random records to each node, to a file of JSON lines, and to OpenSearch. */
async function load(set: DataSet, nodes: readonly MeasuredNode[], file: string): Promise<void> {
  const topics = await Promise.all(nodes.map((node) => createTopic(set, node)));
  for (let first = 0; first < records; first += BATCH_RECORDS * PARTITIONS) {
    const all = Array.from({ length: Math.min(BATCH_RECORDS * PARTITIONS, records - first) }, (_, at) =>
      set.record(first + at),
    );
    appendFileSync(file, all.map((each) => `${JSON.stringify(each)}\n`).join(''));
    for (const { kafka, mark } of topics) {
      const inputs = all.map((each, at) => ({
        key: Buffer.from(`k${first + at}`),
        value: Buffer.concat([mark, set.encode(each)]),
        timestamp: Date.now(),
      }));
      await Promise.all(
        [...Map.groupBy(inputs, (_, at) => at % PARTITIONS)].map(([partition, own]) =>
          sendRecords(kafka, { topic: 't', partition }, own),
        ),
      );
    }
    if (OPENSEARCH === undefined) continue;
    const { errors } = await ask(
      `${OPENSEARCH}/t/_bulk?filter_path=errors`,
      all.map((each) => `{"index":{}}\n${JSON.stringify(each)}\n`).join(''),
    );
    equal(errors, false, 'errors of OpenSearch');
  }
  for (const { kafka } of topics) kafka.close();
}

async function searchRows(url: string, { search, shown }: Query, n: number): Promise<unknown[][]> {
  const { hits, aggregations, timed_out } = await ask(`${url}/t/_search`, { ...search!(n), timeout: '10m' });
  equal(timed_out, false, 'timed_out');
  type Entry = Record<string, Record<string, unknown>>;
  if (shown !== undefined)
    return hits.hits.map(({ _source }: Entry) => [
      String(((_source!['value'] ?? _source) as Entry)[shown]).slice(0, 19),
    ]);
  if (aggregations === undefined) return [[hits.total.value]];
  return aggregations.by.buckets
    .map(({ key, doc_count, sum }: Entry) => [key, doc_count, ...(sum ? [sum['value']] : [])])
    .sort();
}

/** The median time of each side after some rounds to warm up. The first side has the right answer. */
async function timesOf(sides: readonly ((n: number) => Promise<unknown[][]>)[], what: string): Promise<number[]> {
  const times = sides.map((): number[] => []);
  const [warmUps, rounds] = options.scan === true ? [1, 1] : [3, ROUNDS];
  for (let n = 1; n <= warmUps + rounds; n++) {
    let right: string | undefined;
    for (const [at, side] of sides.entries()) {
      const startMs = performance.now();
      const rows = String(await side(n));
      times[at]!.push(performance.now() - startMs);
      right ??= rows;
      equal(rows, right, `${what}, side ${at}`);
    }
  }
  return times.map((each) => median(each.slice(warmUps)));
}

async function measure(name: string, set: DataSet, node: MeasuredNode, beside?: MeasuredNode): Promise<void> {
  const { url, folder } = node;
  if (OPENSEARCH !== undefined)
    await ask(
      `${OPENSEARCH}/t`,
      { settings: { number_of_shards: 2, number_of_replicas: 0, refresh_interval: -1 } },
      'PUT',
    );
  const nodes = beside === undefined ? [node] : [node, beside];
  await load(set, nodes, join(folder, 'rows.json'));
  if (OPENSEARCH !== undefined)
    for (const step of ['_refresh', '_forcemerge', '_flush']) await ask(`${OPENSEARCH}/t/${step}`);
  for (const each of options.scan === true ? [] : nodes)
    await until(3_600_000, 'the index', async () => (await each.lag()) === 0);
  console.log(`\n${name}: ${records} records in ${(await settled(node.cpuSeconds)).toFixed(0)} CPU seconds`);
  const [log, index] = ['**/t-[0-9]*/*.log', 'search/*/*'].map((pattern) => node.megabytes(pattern).toFixed(0));
  console.log(`MB: log ${log}, index ${index}\n`);
  const instance = await DuckDBInstance.create(':memory:', { autoinstall_known_extensions: 'false' });
  const duck = await instance.connect();
  await duck.run(`copy (from read_json('${folder}/rows.json')) to '${folder}/rows.parquet'`);
  await duck.run(`create view t as select *, '' as _value from '${folder}/rows.parquet'`);
  console.log('| ms | Chronik | DuckDB on Parquet | OpenSearch, or the other release |\n| --- | ---: | ---: | ---: |');
  for (const query of set.queries) {
    const inSql = nodes.map(
      (each) => async (n: number) =>
        (await ask(`${each.url}/_sql`, { query: query.sql(n), timeout_secs: 600 })).rows.map(Object.values),
    );
    const searches = [url, ...(OPENSEARCH === undefined ? [] : [OPENSEARCH])].map(
      (each) => (n: number) => searchRows(each, query, n),
    );
    const sides = [
      async (n: number) => (await duck.runAndReadAll(query.sql(n))).getRows(),
      ...(query.search ? searches : inSql),
    ];
    const title = `${query.search ? 'search' : 'SQL'}: ${query.name}`;
    const [parquet, ours, other = ''] = (await timesOf(sides, title)).map((ms) => ms.toFixed(0));
    console.log(`| ${title} | ${ours} | ${parquet} | ${other} |`);
  }
  instance.closeSync();
  if (OPENSEARCH !== undefined) await ask(`${OPENSEARCH}/t`, undefined, 'DELETE');
}

for (const name of positionals.length > 0 ? positionals : Object.keys(DATA_SETS)) {
  const set = DATA_SETS[name];
  if (set === undefined)
    throw new Error(`there is no data set ${name}: choose from ${Object.keys(DATA_SETS).join(', ')}`);
  await withNode(options.memory, (node) =>
    options.beside === undefined
      ? measure(name, set, node)
      : withNode(undefined, (other) => measure(name, set, node, other), options.beside),
  );
}
