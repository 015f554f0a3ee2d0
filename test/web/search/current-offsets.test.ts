import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createTopics, existingTopics, KafkaClient, sendRecords } from '../../../src/client/index.ts';
import { Decoder } from '../../../src/decoding/index.ts';
import { Chronik } from '../../../src/server/index.ts';
import { resolveRange } from '../../../src/web/scan/index.ts';
import { CurrentFinder } from '../../../src/web/search/current/current-offsets.ts';
import { KeyHash, NewestByKey } from '../../../src/web/search/current/newest-by-key.ts';
import { firstSeed } from '../../support/seeds.ts';
import { Dice } from './support/random-documents.ts';

test('keys that do not fit into one table are found in several passes, up to a limit', async () => {
  await using chronik = await Chronik.start();
  const address = { host: '127.0.0.1', port: chronik.port };
  const kafka = new KafkaClient([address]);
  try {
    await createTopics(kafka, [{ name: 'many', partitions: 2, replicationFactor: 1, settings: [] }]);
    const timestamp = Date.now();
    const records = (count: number) =>
      Array.from({ length: count }, (_, at) => ({ key: Buffer.from(`key-${at}`), value: Buffer.of(1), timestamp }));
    await sendRecords(kafka, { topic: 'many', partition: 0 }, [...records(8_000), ...records(2_000)]);
    await sendRecords(kafka, { topic: 'many', partition: 1 }, records(1_000));
    const lookUp = {
      topic: 'many',
      topicId: (await existingTopics(kafka, ['many']))[0]!.topicId,
      source: { address, dataDir: null, nodeId: 1 },
      ranges: await resolveRange(kafka, 'many', {}),
      partitions: [],
      stop: new Int32Array(new SharedArrayBuffer(4)),
    };
    const tools = { kafka, decoder: new Decoder({ byId: async () => undefined }) };
    const find = (tableBytes: number) => new CurrentFinder().find({ ...lookUp, tableBytes }, tools as never);
    const numbers = (from: number, to: number) => Array.from({ length: to - from }, (_, at) => from + at);
    for (const tableBytes of [2 ** 20, 2 ** 16])
      assert.deepEqual(
        [...(await find(tableBytes))].map(([partition, offsets]) => [partition, [...offsets]]),
        [
          [0, [...numbers(2_000, 8_000), ...numbers(9_000, 10_000)]],
          [1, numbers(0, 1_000)],
        ],
      );
    await assert.rejects(find(2 ** 15), /many has too many keys.*many__current/);
  } finally {
    kafka.close();
  }
});

test('the newest record of each key is found in a table that is thinned out many times', () => {
  const dice = new Dice(firstSeed());
  const [partitions, records] = [4, 30_000];
  const newest = new NewestByKey({ hash: new KeyHash(), index: 0, count: 1 }, partitions * records, 2 ** 20);
  const expected = new Map();
  for (let partition = 0; partition < partitions; partition++) {
    const own = new Map();
    for (let at = 0; at < records; at++) {
      // Each offset comes once, out of order.
      const [key, offset] = [`k${dice.below(9_000)}`, (at * 7_919) % records];
      const record = { partition, offset, timestamp: dice.below(20), isTombstone: dice.below(5) === 0 };
      newest.add(Buffer.from(key), 0, key.length, partition, offset, record.timestamp, record.isTombstone);
      if (!(own.get(key)?.offset > offset)) own.set(key, record);
    }
    for (const [key, record] of own) if (!(expected.get(key)?.timestamp > record.timestamp)) expected.set(key, record);
  }
  const live = [...expected.values()].filter(({ isTombstone }) => !isTombstone);
  for (const [at, offsets] of newest.liveOffsets(partitions).entries())
    assert.deepEqual(
      offsets.sort(),
      Float64Array.from(live.flatMap(({ partition, offset }) => (partition === at ? offset : []))).sort(),
    );
});
