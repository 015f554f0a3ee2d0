/**
 * Measures the server's CPU time for a log line that arrives over HTTP, without and with the index of a searchable topic.
 *
 *   node bench/ingest.ts [--records 1000000] [--lines FILE] [bulk] [otlp] [csv]
 *
 * --lines: sends the JSON lines of this file. `compat/web/with-opensearch.sh node bench/ingest.ts` sends `_bulk` to OpenSearch too.
 */
import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { Broker } from '../test/support/system/broker.ts';
import { equal, expect, pause, until } from '../test/support/system/expect.ts';
import { temporaryDirectory } from '../test/support/system/temporary.ts';
import { cpuSeconds } from '../test/support/system/usage.ts';
import { WAYS, type Way } from './ingest/bodies.ts';
import { ask } from './queries/ask.ts';
import { logLine } from './queries/container-logs.ts';
import { settled } from './queries/measured-node.ts';

/** A little more than a batch of Filebeat. */
const REQUEST_LINES = 2_000;
/** This share of the requests is sent before, to another topic, so that the code is compiled. */
const WARM_SHARE = 0.2;
const ASK_EVERY_MS = 3_000;
const OPENSEARCH = process.env['OPENSEARCH_URL'];

const { values: options, positionals } = parseArgs({
  options: { records: { type: 'string', default: '1000000' }, lines: { type: 'string' } },
  allowPositionals: true,
});
const wanted = Number(options.records);
const lines =
  options.lines === undefined
    ? Array.from({ length: wanted }, (_, id) => logLine(id))
    : readFileSync(options.lines, 'utf8').trimEnd().split('\n', wanted);

interface Side {
  readonly url: string;
  cpuSeconds(): Promise<number>;
  create(topic: string): Promise<unknown>;
  /** Resolves when the index has all lines. */
  finish(topic: string): Promise<unknown>;
}

async function stateOf(url: string, topic: string): Promise<Record<string, string>> {
  return (await ask(`${url}/_cat/indices/${topic}?format=json`, undefined, 'GET'))[0];
}

async function send({ url }: Side, way: Way, topic: string, bodies: readonly Uint8Array[]): Promise<void> {
  const [path, headers] = way.target(topic);
  for (const body of bodies) {
    const response = await fetch(url + path, { method: 'POST', headers, body });
    const text = await response.text();
    expect(response.ok && !text.includes('"errors":true'), text.slice(0, 500));
  }
}

/** Prints a row of the table, and returns the CPU time. */
async function measure(title: string, side: Side, way: Way, bodies: readonly Uint8Array[]): Promise<number> {
  const topic = title.toLowerCase().replaceAll(/\W+/g, '-');
  await side.create(`${topic}-warm`);
  await send(side, way, `${topic}-warm`, bodies.slice(0, Math.ceil(bodies.length * WARM_SHARE)));
  await side.finish(`${topic}-warm`);
  await side.create(topic);
  const before = await settled(side.cpuSeconds);
  const startMs = performance.now();
  await send(side, way, topic, bodies);
  const perSecond = (1_000 * lines.length) / (performance.now() - startMs);
  await side.finish(topic);
  const seconds = (await settled(side.cpuSeconds)) - before;
  equal((await stateOf(side.url, topic))['docs.count'], String(lines.length), `the lines in ${topic}`);
  const micros = ((1e6 * seconds) / lines.length).toFixed(1);
  console.log(`| ${title} | ${micros} | ${Math.round(perSecond).toLocaleString('en-US')} |`);
  return seconds;
}

function chronik({ port, pid }: Broker, isSearchable: boolean): Side {
  const url = `http://127.0.0.1:${port + 2_000}`;
  const settings = { searchable: String(isSearchable), 'search.analyzer': 'logs' };
  const isIndexed = async (topic: string): Promise<boolean> => (await stateOf(url, topic))['index.lag'] === '0';
  return {
    url,
    cpuSeconds: async () => cpuSeconds(pid),
    create: (name) => ask(`${url}/_api/topics`, { name, settings }),
    async finish(topic) {
      // Each question costs CPU time too.
      if (isSearchable) await until(3_600_000, 'the index', () => pause(ASK_EVERY_MS).then(() => isIndexed(topic)));
    },
  };
}

/** With its default mapping, since Chronik needs none. */
function openSearch(url: string): Side {
  return {
    url,
    async cpuSeconds() {
      const { nodes } = await ask(`${url}/_nodes/stats/process`, undefined, 'GET');
      return nodes[Object.keys(nodes)[0]!].process.cpu.total_in_millis / 1_000;
    },
    create: (index) => ask(`${url}/${index}`, { settings: { number_of_replicas: 0 } }, 'PUT'),
    finish: (index) => ask(`${url}/${index}/_refresh`).then(() => ask(`${url}/${index}/_flush`)),
  };
}

const directory = temporaryDirectory('ingest');
const broker = await Broker.start({ kind: 'chronik', directory: directory.path });
try {
  const size = Math.round(lines.reduce((sum, { length }) => sum + length, 0) / lines.length);
  console.log(`| ${lines.length.toLocaleString('en-US')} lines of ${size} bytes | CPU, µs a line | Lines a second |`);
  console.log('| --- | ---: | ---: |');
  for (const name of positionals.length > 0 ? positionals : Object.keys(WAYS)) {
    const way = WAYS[name];
    expect(way !== undefined, `there is no way ${name}; there are ${Object.keys(WAYS).join(', ')}`);
    const bodies = Array.from({ length: Math.ceil(lines.length / REQUEST_LINES) }, (_, at) =>
      way.body(lines.slice(at * REQUEST_LINES, (at + 1) * REQUEST_LINES)),
    );
    await measure(name, chronik(broker, false), way, bodies);
    const ours = await measure(`${name}, searchable`, chronik(broker, true), way, bodies);
    if (name !== 'bulk' || OPENSEARCH === undefined) continue;
    const theirs = await measure('bulk, OpenSearch', openSearch(OPENSEARCH), way, bodies);
    console.log(`| bulk, searchable, relative to OpenSearch | ${(ours / theirs).toFixed(2)} | |`);
  }
} finally {
  await broker.kill();
  directory.remove();
}
