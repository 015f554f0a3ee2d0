/**
 * Times every clause of the manual as a count, by score and by time, and every aggregation, on three shapes of data.
 * Lists the worst first.
 *
 *   node bench/searches.ts [--records 1000000] [--rounds 7] [--worst 15] [--memory MEBIBYTES] [logs] [orders] [articles]
 *
 * `compat/web/with-opensearch.sh node bench/searches.ts` measures OpenSearch too, and compares the answers.
 */
import { parseArgs } from 'node:util';
import { createTopics, KafkaClient } from '../src/client/index.ts';
import { equal, pause, until } from '../test/support/system/expect.ts';
import { median } from './metrics.ts';
import { ask } from './queries/ask.ts';
import { type MeasuredNode, withNode } from './queries/measured-node.ts';
import { type Request, requestsFor } from './searches/requests.ts';
import { SHAPES, type Shape } from './searches/shapes.ts';

const BULK_RECORDS = 2_000;
/** Both servers estimate these, or choose their buckets. */
const ESTIMATED = /^(percentiles|cardinality|auto_date_histogram)/;
const OPENSEARCH = process.env['OPENSEARCH_URL'];

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    records: { type: 'string', default: '1000000' },
    rounds: { type: 'string', default: '7' },
    worst: { type: 'string', default: '15' },
    memory: { type: 'string' },
  },
});
const [records, rounds] = [Number(options.records), Number(options.rounds)];

interface Measured extends Request {
  readonly shape: string;
  /** Of each server. */
  readonly ms: readonly number[];
}

/** Returns the ids of some records. */
async function fill(url: string, { record }: Shape): Promise<string[]> {
  const ids: string[] = [];
  for (let first = 0; first < records; first += BULK_RECORDS) {
    const lines = Array.from(
      { length: Math.min(BULK_RECORDS, records - first) },
      (_, at) => `{"create":{}}\n${record(first + at)}\n`,
    );
    const { errors, items } = await ask(`${url}/t/_bulk?filter_path=errors,items.*._id`, lines.join(''));
    equal(errors, false, `errors of ${url}`);
    if (ids.length < 20) ids.push(items[0].create._id);
  }
  return ids;
}

async function fillChronik(node: MeasuredNode, shape: Shape): Promise<string[]> {
  const kafka = new KafkaClient([{ host: '127.0.0.1', port: node.port }]);
  await createTopics(kafka, [{ name: 't', partitions: 1, replicationFactor: 1, settings: [['searchable', 'true']] }]);
  kafka.close();
  const ids = await fill(node.url, shape);
  await until(3_600_000, 'the index', async () => (await pause(1_000).then(node.lag)) === 0);
  return ids;
}

async function fillOpenSearch(url: string, shape: Shape): Promise<string[]> {
  // Without caches of results, so that each round does the work.
  const caches = { 'requests.cache.enable': false, 'queries.cache.enabled': false };
  await ask(`${url}/t`, { settings: { number_of_shards: 1, number_of_replicas: 0, ...caches } }, 'PUT');
  const ids = await fill(url, shape);
  for (const step of ['_refresh', '_flush']) await ask(`${url}/t/${step}`);
  return ids;
}

/** What must be the same in both servers. Scores differ a little, since Chronik takes its statistics from a sample. */
async function answerOf(url: string, { title, kind, body }: Request): Promise<string> {
  const { hits, aggregations, timed_out } = await ask(`${url}/t/_search`, body);
  equal(timed_out, false, `timed_out of ${title}`);
  if (kind === 'count') return `${hits.total.value}`;
  if (kind === 'by score') return `${hits.hits.length}`;
  if (kind === 'by time') return `${hits.hits.map(({ sort }: { sort: number[] }) => sort[0])}`;
  const numbers: string[] = [];
  JSON.stringify(ESTIMATED.test(title) ? {} : aggregations.by, (name, value) => {
    if (typeof value === 'number' && name !== 'doc_count_error_upper_bound')
      numbers.push(`${name} ${value.toPrecision(9)}`);
    return value;
  });
  return `${numbers.sort()}`;
}

async function measure(name: string, node: MeasuredNode): Promise<Measured[]> {
  const shape = SHAPES[name]!;
  const sides = [{ url: node.url, requests: requestsFor(shape, await fillChronik(node, shape)) }];
  if (OPENSEARCH !== undefined)
    sides.push({ url: OPENSEARCH, requests: requestsFor(shape, await fillOpenSearch(OPENSEARCH, shape)) });
  const all = sides[0]!.requests.map((request) => ({ request, times: sides.map((): number[] => []) }));
  // The first half of the rounds warms both compilers.
  for (let round = 0; round < rounds; round++)
    for (const [at, { request, times }] of all.entries()) {
      const answers: string[] = [];
      for (const [side, { url, requests }] of sides.entries()) {
        const startMs = performance.now();
        answers.push(await answerOf(url, requests[at]!));
        if (round >= rounds >> 1) times[side]!.push(performance.now() - startMs);
      }
      if (round > 0 || answers[0] === answers.at(-1)) continue;
      console.error(
        `${name}: ${request.title}, ${request.kind}: ${answers.map((each) => each.slice(0, 200)).join(' instead of ')}`,
      );
      process.exitCode = 1;
    }
  if (OPENSEARCH !== undefined) await ask(`${OPENSEARCH}/t`, undefined, 'DELETE');
  return all.map(({ request, times }) => ({ ...request, shape: name, ms: times.map(median) }));
}

/** The ratio to OpenSearch, or without it the time. */
const badness = ({ ms: [own, other = 1] }: Pick<Measured, 'ms'>): number => own! / other;

function printRow(title: string, ms: readonly number[]): void {
  const ratio = ms.length > 1 ? [badness({ ms }).toFixed(2)] : [];
  console.log(`| ${[title, ...ms.map((each) => each.toFixed(1)), ...ratio].join(' | ')} |`);
}

function printMean(title: string, some: readonly Measured[]): void {
  const meanOf = (side: number) => Math.exp(some.reduce((sum, { ms }) => sum + Math.log(ms[side]!), 0) / some.length);
  printRow(
    `${title}, geometric mean`,
    some[0]!.ms.map((_, side) => meanOf(side)),
  );
}

const measured: Measured[] = [];
for (const name of positionals.length > 0 ? positionals : Object.keys(SHAPES))
  await withNode(options.memory, async (node) => void measured.push(...(await measure(name, node))));
console.log(`| ${records} records, ms | Chronik | OpenSearch | Ratio |\n| --- | ---: | ---: | ---: |`);
for (const { shape, title, kind, ms } of measured
  .toSorted((a, b) => badness(b) - badness(a))
  .slice(0, Number(options.worst)))
  printRow(`${shape}: ${title}, ${kind}`, ms);
for (const [title, some] of Map.groupBy(measured, ({ shape, kind }) => `${shape}: ${kind}`)) printMean(title, some);
printMean(`all ${measured.length}`, measured);
