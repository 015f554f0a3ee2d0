/** Measures a searchable topic whose index is in a real S3 server that answers after 20 ms. */
import { globSync, rmSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { offsetsAt, Place } from '../compat/storage/tiered/offsets.ts';
import { topicWith } from '../compat/storage/tiered/topics.ts';
import { freePort } from '../test/support/free-port.ts';
import { Cgroup } from '../test/support/system/cgroup.ts';
import { Cluster, type ClusterNode } from '../test/support/system/cluster.ts';
import { equal, pause, until } from '../test/support/system/expect.ts';
import { startS3 } from '../test/support/system/s3-server.ts';
import { temporaryDirectory } from '../test/support/system/temporary.ts';
import { chronikCluster } from '../test/support/system/tools.ts';
import { ask } from './queries/ask.ts';
import { logLine, logSearches } from './queries/container-logs.ts';
import { cpuSeconds, settled } from './queries/measured-node.ts';

export interface Load {
  /** JSON objects in the order of their times, in lists for one request each. */
  lines(count: number): Iterable<readonly string[]>;
  searches(count: number): Readonly<Record<string, object>>;
  readonly timeField: string;
  readonly textField: string;
}

const CONTAINER_LOGS: Load = {
  *lines(count) {
    for (let first = 0; first < count; first += 2_000)
      yield Array.from({ length: Math.min(2_000, count - first) }, (_, at) => logLine(first + at));
  },
  searches: (count) => Object.fromEntries(Object.entries(logSearches(count)).map(([name, of]) => [name, of(1)])),
  timeField: 'time',
  textField: 'message',
};

const [DELAY_MS, LONG_MS] = [20, 3_600_000];
const RARE_WORD = 'zebrafinch';
/** The share of the records that stands for the last hour. Of 90 days, it would be far less. */
const RECENT_SHARE = 0.02;

const USAGE = `Usage: node bench/stored-logs.ts [--records 20000000] [--rate RECORDS_A_SECOND] [--memory MEBIBYTES] [--load MODULE] [PART…]

replicas: the CPU of one node and of three, with a tenth of the records and at least 300,000.
store: a node whose disk holds a fifth of the index takes the records. Then a node is restored from the bucket, and
  starts again for each search, so that it has read nothing before.
--memory: the node of store runs in a cgroup of this size, which needs root. Otherwise it only plans for 1 GiB.
--load: a module that exports a Load as load, in place of the logs of containers.`;

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    records: { type: 'string', default: '20000000' },
    rate: { type: 'string' },
    memory: { type: 'string' },
    load: { type: 'string' },
    help: { type: 'boolean' },
  },
});
if (options.help) {
  console.log(USAGE);
  process.exit();
}
const records = Number(options.records);
const load: Load = options.load === undefined ? CONTAINER_LOGS : (await import(resolve(options.load))).load;
const isWanted = (part: string): boolean => positionals.length === 0 || positionals.includes(part);

process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
const directory = temporaryDirectory('stored-logs');
const s3 = await startS3({ directory: join(directory.path, 's3') });
const proxy = await s3.proxy();
proxy.fault = () => ({ delayMs: DELAY_MS });
/** What queries have read. Whole parts are downloads that fill the disk. */
let read = { parts: 0, log: 0, requests: 0 };
proxy.onAnswer = ({ method, path }, { statusCode, headers }) => {
  const kind = path.includes('/segments/')
    ? 'log'
    : path.includes('/parts/') && statusCode === 206
      ? 'parts'
      : undefined;
  const bytes = Number(headers['content-length']);
  // Uploads read one byte of each segment.
  if (method !== 'GET' || kind === undefined || bytes <= 1) return;
  read[kind] += bytes;
  read.requests++;
};

const urlOf = ({ address }: ClusterNode): string => `http://127.0.0.1:${address.kafkaPort + 2_000}`;
const cpuOf = ({ nodes }: Cluster): number => nodes.reduce((sum, { pid }) => sum + cpuSeconds(String(pid)), 0);
const print = (title: string, figure: number): void => console.log(`| ${title} | ${Number(figure.toPrecision(3))} |`);
const bytesIn = (pattern: string): number =>
  globSync(pattern).reduce((sum, path) => sum + (statSync(path, { throwIfNoEntry: false })?.size ?? 0), 0);

async function withCluster<Result>(
  name: string,
  { nodes = 1, settings = {}, enter = [] as readonly string[] },
  work: (cluster: Cluster, folder: string) => Promise<Result>,
): Promise<Result> {
  const folder = join(directory.path, name);
  const places = [];
  while (places.length < nodes) places.push({ host: '127.0.0.1', port: await freePort(2), enter });
  const all = {
    ...proxy.settings,
    'object.store.url': `s3://${s3.bucket}/${name}`,
    'remote.cache.bytes': '0',
    'remote.log.manager.task.interval.ms': '1000',
    'log.retention.check.interval.ms': '2000',
    'recovery.copy.interval.ms': '2000',
    ...settings,
  };
  const cluster = await Cluster.start({ kind: 'chronik', directory: folder, form: 'founder', places, settings: all });
  try {
    return await work(cluster, folder);
  } catch (error) {
    console.error(cluster.logTails());
    throw error;
  } finally {
    await cluster.killAll();
  }
}

async function lagOf(node: ClusterNode, topic: string): Promise<number> {
  const [row] = await ask(`${urlOf(node)}/_cat/indices/${topic}?format=json`, undefined, 'GET');
  return Number(row?.['index.lag'] ?? Number.NaN);
}

/** Sends the records through `_bulk`, and waits until the store and the indexes have them. */
async function fill(cluster: Cluster, topic: string, count: number, isSearchable = true) {
  const [before, startMs, rate] = [cpuOf(cluster), performance.now(), Number(options.rate ?? Infinity)];
  let [sent, requests, lagMax, askedMs, recent, lineBytes] = [0, 0, 0, startMs, '', 0];
  let sending: Promise<void> | undefined;
  for (const given of load.lines(count)) {
    const lines = [...given];
    const first = JSON.parse(lines[0]!);
    if (sent <= count * (1 - RECENT_SHARE)) recent = first[load.timeField];
    if (sent <= count / 3 && sent + lines.length > count / 3)
      lines[0] = JSON.stringify({ ...first, [load.textField]: `${first[load.textField]} ${RARE_WORD}` });
    await pause(Math.max(0, startMs + (1_000 * sent) / rate - performance.now()));
    const node = cluster.nodes[requests++ % cluster.nodes.length]!;
    const body = lines.map((line) => `{"index":{}}\n${line}\n`).join('');
    await sending;
    sending = ask(`${urlOf(node)}/${topic}/_bulk?filter_path=errors`, body).then(({ errors }) =>
      equal(errors, false, 'errors of _bulk'),
    );
    // The request has to leave before the next lines are made.
    await Promise.race([sending, pause(10)]);
    sent += lines.length;
    lineBytes += lines.reduce((sum, { length }) => sum + length, 0) / count;
    if (!isSearchable || performance.now() - askedMs < 1_000) continue;
    askedMs = performance.now();
    // Until the index knows the topic, its lag is unknown.
    lagMax = Math.max(lagMax, (await lagOf(node, topic)) || 0);
  }
  await sending;
  const reached = (1_000 * count) / (performance.now() - startMs);
  await until(LONG_MS, 'the store and the indexes have all records', async () => {
    await pause(1_000);
    const [ends, tiered] = await Promise.all(
      [Place.Latest, Place.LatestTiered].map((at) => offsetsAt(cluster, topic, at)),
    );
    const lags = isSearchable ? await Promise.all(cluster.nodes.map((node) => lagOf(node, topic))) : [];
    return lags.every((lag) => lag === 0) && ends?.every((end, at) => (tiered?.[at] ?? -1) >= end - 1) === true;
  });
  const micros =
    (1e6 * ((await settled(() => cpuOf(cluster) / cluster.nodes.length)) * cluster.nodes.length - before)) / count;
  return { micros, reached, lagSeconds: lagMax / reached, recent, lineBytes };
}

const TIERED = { 'remote.storage.enable': 'true', 'remote.copy.interval.ms': '10000', 'retention.ms': '-1' };

/** The CPU for a record with and without the index, and its bytes. */
function costWith(nodes: number, count: number) {
  return withCluster(`nodes-${nodes}`, { nodes }, async (cluster, folder) => {
    const micros: number[] = [];
    // The first topic warms the compiler.
    for (const [topic, share, searchable] of [
      ['warm', 0.2, true],
      ['plain', 1, false],
      ['t', 1, true],
    ] as const) {
      await topicWith(cluster, topic, 3, { ...TIERED, searchable: `${searchable}` });
      micros.push((await fill(cluster, topic, share * count, searchable)).micros);
    }
    const [index, logBytes] = [
      join(folder, 'node-1/data/search/*/*'),
      bytesIn(join(folder, 'node-1/data/**/t-[0-9]*/*.log')),
    ];
    return {
      all: micros[2]!,
      index: micros[2]! - micros[1]!,
      indexBytes: bytesIn(index) / (1.2 * count),
      logBytes: logBytes / count,
    };
  });
}

async function search(node: ClusterNode, body: object) {
  read = { parts: 0, log: 0, requests: 0 };
  const startMs = performance.now();
  const answer = await ask(`${urlOf(node)}/t/_search?allow_partial_search_results=false`, body);
  const hits = answer.hits.hits.map(({ _id }: Record<string, unknown>) => _id);
  const essence = JSON.stringify([hits, answer.aggregations, Math.min(10_000, answer.hits.total?.value)]);
  return { essence, total: answer.hits.total?.value, ms: performance.now() - startMs, ...read };
}

async function startAgain(cluster: Cluster): Promise<void> {
  const [node] = cluster.nodes as [ClusterNode];
  await node.kill();
  await cluster.launch();
  await until(60_000, 'the index', async () => (await lagOf(node, 't').catch(() => 1)) === 0);
}

async function measureStore(cluster: Cluster, folder: string, logBytes: number): Promise<void> {
  const [node] = cluster.nodes as [ClusterNode];
  await topicWith(cluster, 't', 1, {
    ...TIERED,
    searchable: 'true',
    'segment.bytes': `${Math.max(2 ** 20, Math.min(2 ** 30, Math.round(logBytes / 10)))}`,
    'local.retention.bytes': `${Math.round(logBytes / 5)}`,
  });
  const { micros, reached, lagSeconds, recent, lineBytes } = await fill(cluster, 't', records);
  const [parts, log] = ['parts', 'segments'].map((name) => bytesIn(join(s3.folder, `store/topics/t/*/0/${name}/*`)));
  print('bytes of a record as JSON', lineBytes);
  print('records a second', reached);
  print('the index was behind at most, s', lagSeconds);
  print('CPU for a record, µs', micros);
  print('index in the store, bytes a record', parts! / records);
  print('log in the store, bytes a record', log! / records);
  print('share of the index on the disk, %', (100 * bytesIn(join(folder, 'node-1/data/search/*/*'))) / parts!);
  const since = { range: { [load.timeField]: { gte: recent } } };
  const newest = await search(node, {
    query: since,
    size: 50,
    sort: [{ [load.timeField]: 'desc' }],
    track_total_hits: true,
  });
  print(`the newest ${100 * RECENT_SHARE} %: bytes from the store`, newest.parts + newest.log);
  const searches = Object.entries(load.searches(records));
  const expected = new Map<string, string>();
  for (const [name, body] of searches) expected.set(name, (await search(node, body)).essence);

  await node.kill();
  rmSync(join(folder, 'node-1/data'), { recursive: true });
  await cluster.launch();
  await chronikCluster(cluster.nodes, ['restore']);
  const rare = async (title: string, query: object): Promise<void> => {
    const { total, ms, requests } = await search(node, { query });
    equal(total, 1, 'matches of the rare word');
    print(`a rare word ${title}, with ${requests} requests, ms`, ms);
  };
  await rare('in the first search after the restore', { match: { [load.textField]: RARE_WORD } });
  await startAgain(cluster);
  await rare('after a start', { match: { [load.textField]: RARE_WORD } });
  await startAgain(cluster);
  await rare('in any field after a start', { query_string: { query: RARE_WORD } });
  const results = [];
  for (const [name, body] of searches) {
    await startAgain(cluster);
    const result = await search(node, body);
    equal(result.essence, expected.get(name), name);
    results.push(result);
    console.error(
      `${name}: ${result.ms.toFixed(0)} ms, ${result.requests} requests, ${result.parts} bytes of parts, ${result.log} of the log`,
    );
  }
  // A search that reads nothing counts as a kilobyte, since the mean would be 0.
  const mean = (all: number[]): number => Math.exp(all.reduce((sum, each) => sum + Math.log(each), 0) / all.length);
  const shareOf = (bytes: number): number => (100 * Math.max(1_000, bytes)) / (parts! + logBytes);
  print(
    `${results.length} searches: share of the stored bytes, geometric mean, %`,
    mean(results.map((each) => shareOf(each.parts + each.log))),
  );
  print('the same without the records of hits, %', mean(results.map((each) => shareOf(each.parts))));
  print('their time, geometric mean, ms', mean(results.map(({ ms }) => ms)));
}

const cgroup = options.memory === undefined ? undefined : new Cgroup(basename(directory.path));
try {
  const count = Math.min(records, isWanted('replicas') ? Math.max(300_000, records / 10) : 100_000);
  console.log(`| ${records} records | |\n| --- | ---: |`);
  const one = await costWith(1, count);
  if (isWanted('replicas')) {
    const three = await costWith(3, count);
    for (const [title, { all, index }] of [
      ['one node', one],
      ['three nodes', three],
    ] as const) {
      print(`${title}, ${count} records: CPU for a record, µs`, all);
      print(`${title}: of that for the index, µs`, index);
    }
    print('three nodes against one, for the index', three.index / one.index);
    print('index, bytes a record', one.indexBytes);
    print('log, bytes a record', one.logBytes);
  }
  if (isWanted('store')) {
    cgroup?.create(Number(options.memory) * 2 ** 20);
    const settings = {
      'search.disk.bytes': `${Math.round((one.indexBytes * records) / 5)}`,
      'memory.limit.bytes': `${2 ** 20 * Number(options.memory ?? 1_024)}`,
    };
    await withCluster('store', { settings, enter: cgroup?.enter ?? [] }, (cluster, folder) =>
      measureStore(cluster, folder, one.logBytes * records),
    );
    if (cgroup !== undefined) equal(cgroup.kills, 0, 'processes killed by the kernel');
  }
} finally {
  await s3.stop();
  await cgroup?.remove();
  directory.remove();
}
