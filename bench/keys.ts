/**
 * Measures look-ups of keys in a searchable topic, and queries of its current records, and checks the answers:
 * `node bench/keys.ts [keys]`. Every tenth key is written twice.
 */
import { createTopics, KafkaClient, sendRecords } from '../src/client/index.ts';
import { Broker } from '../test/support/system/broker.ts';
import { equal, until } from '../test/support/system/expect.ts';
import { temporaryDirectory } from '../test/support/system/temporary.ts';
import { ask as request } from './queries/ask.ts';
import { residentMegabytes } from './queries/resident-memory.ts';

const KEYS = Number(process.argv[2] ?? 10_000_000);
const [PARTITIONS, BATCH_RECORDS, WARM_UPS, LOOK_UPS] = [6, 500, 2_000, 2_000];

const directory = temporaryDirectory('keys');
const broker = await Broker.start({ kind: 'chronik', directory: directory.path });
const kafka = new KafkaClient([{ host: '127.0.0.1', port: broker.port }]);

const ask = (path: string, body?: object) =>
  request(`http://127.0.0.1:${broker.port + 2_000}${path}`, body, body ? 'POST' : 'GET');

async function write(step: number, version: number): Promise<void> {
  const span = BATCH_RECORDS * PARTITIONS * step;
  for (let first = 0; first < KEYS; first += span) {
    const ids = Array.from({ length: Math.ceil(Math.min(span, KEYS - first) / step) }, (_, at) => first + at * step);
    const [timestamp, value] = [Date.now(), Buffer.from(`{"version":${version}}`)];
    const send = ([partition, own]: [number, number[]]) =>
      sendRecords(
        kafka,
        { topic: 't', partition },
        own.map((id) => ({ key: Buffer.from(`${id}`), value, timestamp })),
      );
    await Promise.all([...Map.groupBy(ids, (id) => id % PARTITIONS)].map(send));
  }
}

async function timed(title: string, work: () => Promise<unknown>, expected: unknown): Promise<void> {
  const startMs = performance.now();
  equal(await work(), expected, title);
  console.log(`${title}: ${Math.round(performance.now() - startMs)} ms`);
}

try {
  await createTopics(kafka, [
    { name: 't', partitions: PARTITIONS, replicationFactor: 1, settings: [['searchable', 'true']] },
  ]);
  await write(1, 1);
  await write(10, 2);
  await until(3_600_000, 'the index', async () => (await ask('/_cat/indices/t?format=json'))[0]['index.lag'] === '0');
  const before = residentMegabytes(broker.pid);
  const times: number[] = [];
  for (let count = 0; count < WARM_UPS + LOOK_UPS; count++) {
    const id = (count * 7_654_321) % KEYS;
    const startMs = performance.now();
    const { record } = await ask(`/_api/topics/t/key?key=${id}`);
    if (count >= WARM_UPS) times.push(performance.now() - startMs);
    equal(record.value.version, id % 10 === 0 ? 2 : 1, `the value of ${id}`);
  }
  const [median, p99] = [0.5, 0.99].map((share) =>
    times.sort((a, b) => a - b)[Math.floor(share * LOOK_UPS)]!.toFixed(1),
  );
  console.log(`look-up: median ${median} ms, p99 ${p99} ms`);
  console.log(`memory of the node: ${before} MB before, ${residentMegabytes(broker.pid)} MB after`);
  const old = KEYS - Math.ceil(KEYS / 10);
  const query = 'select count(*) as n from t__current where version = 1';
  // The second round has a warm engine, and a new record, so that no earlier result can answer it.
  for (const round of ['first', 'after a write']) {
    await timed(
      `search, ${round}`,
      async () => (await ask('/t/_count?q=version:1&current=true&timeout=10m')).count,
      old,
    );
    await timed(`SQL, ${round}`, async () => (await ask('/_sql', { query, timeout_secs: 600 })).rows[0].n, old);
    await write(KEYS, 2);
  }
} finally {
  kafka.close();
  await broker.kill();
  directory.remove();
}
