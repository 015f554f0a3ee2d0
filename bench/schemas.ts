/**
 * Measures what schema validation costs: `node bench/schemas.ts [seconds of a round]`. The same batches go to a topic without
 * validation, one that checks ids and one that checks payloads, in turns. They are encoded once, so the broker is the limit.
 */

import { createTopics, KafkaClient, sendBatch } from '../src/client/index.ts';
import { buildBatch, Compression } from '../src/protocol/index.ts';
import { Broker } from '../test/support/system/broker.ts';
import { temporaryDirectory } from '../test/support/system/temporary.ts';
import { median } from './metrics.ts';

const ROUND_MS = 1_000 * Number(process.argv[2] ?? 1);
const WARM_UP_ROUNDS = 2;
const ROUNDS = 7;
const PARTITIONS = 6;
const IN_FLIGHT = 24;
const BATCH_BYTES = 16_000;
const TOPICS = { plain: [], ids: ['confluent.value.schema.validation'], payloads: ['value.payload.validation'] };
const LOADS = [
  ['1 KB', 1_000, Compression.None],
  ['100 B', 100, Compression.None],
  ['100 B, lz4', 100, Compression.Lz4],
] as const;
const SCHEMA = { type: 'record', name: 'Line', fields: [{ name: 'text', type: 'string' }] };

const directory = temporaryDirectory('schemas');
const broker = await Broker.start({ kind: 'chronik', directory: directory.path });
const kafka = new KafkaClient([{ host: '127.0.0.1', port: broker.port }]);

async function prepare(name: string, switches: readonly string[]): Promise<number> {
  const settings = [...switches.map((each) => [each, 'true'] as const), ['retention.bytes', '100000000'] as const];
  await createTopics(kafka, [{ name, partitions: PARTITIONS, replicationFactor: 1, settings }]);
  const response = await fetch(`http://127.0.0.1:${broker.port + 2_000}/subjects/${name}-value/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: JSON.stringify(SCHEMA) }),
  });
  return ((await response.json()) as { id: number }).id;
}

/** An Avro string of at least 64 bytes, whose length takes two. */
function avroValue(id: number, sizeBytes: number, index: number): Buffer {
  const value = Buffer.alloc(sizeBytes, `line ${index} of ${Math.random()} `);
  const length = 2 * (sizeBytes - 7);
  value.writeInt32BE(id, value.writeUInt8(0));
  value.set([(length & 0x7f) | 0x80, length >> 7], 5);
  return value;
}

/** Returns batches a second. */
async function round(topic: string, batch: Buffer): Promise<number> {
  const startMs = performance.now();
  let batches = 0;
  const send = async (_: unknown, index: number): Promise<void> => {
    for (; performance.now() - startMs < ROUND_MS; batches++)
      await sendBatch(kafka, { topic, partition: index % PARTITIONS }, batch);
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, send));
  return (1_000 * batches) / (performance.now() - startMs);
}

try {
  let id = 0;
  for (const [name, switches] of Object.entries(TOPICS)) id = await prepare(name, switches);
  for (const [title, sizeBytes, compression] of LOADS) {
    const records = Array.from({ length: BATCH_BYTES / sizeBytes }, (_, index) => ({
      value: avroValue(id, sizeBytes, index),
      timestamp: Date.now(),
    }));
    const batch = buildBatch(records, { compression });
    const rounds: { plain: number; ids: number; payloads: number }[] = [];
    for (let turn = -WARM_UP_ROUNDS; turn < ROUNDS; turn++) {
      const rates = {
        plain: await round('plain', batch),
        ids: await round('ids', batch),
        payloads: await round('payloads', batch),
      };
      if (turn >= 0) rounds.push(rates);
    }
    const share = (name: 'ids' | 'payloads'): string => {
      const shares = rounds.map((each) => each[name] / each.plain);
      return `${median(shares).toFixed(2)} (${Math.min(...shares).toFixed(2)} to ${Math.max(...shares).toFixed(2)})`;
    };
    const megabytes = (median(rounds.map(({ plain }) => plain)) * BATCH_BYTES) / 1e6;
    console.log(
      `${title}: ${megabytes.toFixed(0)} MB/s without validation; ids ${share('ids')}, payloads ${share('payloads')}`,
    );
  }
} finally {
  kafka.close();
  await broker.kill();
  directory.remove();
}
