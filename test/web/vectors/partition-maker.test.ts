import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createTopics, existingTopics, Fetcher, KafkaClient, sendRecords } from '../../../src/client/index.ts';
import { Decoder } from '../../../src/decoding/index.ts';
import { Chronik } from '../../../src/server/index.ts';
import { EmbeddingService, ServiceError } from '../../../src/web/vectors/embedding-service.ts';
import { covering } from '../../../src/web/vectors/file-names.ts';
import { PartitionMaker } from '../../../src/web/vectors/partition-maker.ts';
import { RecordContent } from '../../../src/web/vectors/record-content.ts';
import { TextBatches } from '../../../src/web/vectors/text-batches.ts';
import { VectorFolder } from '../../../src/web/vectors/vector-folder.ts';
import { withFolder } from '../../support/process.ts';

test('vectors that cannot be written are not made again, and a refused text is tried again later', (t) =>
  withFolder(async (root) => {
    await using chronik = await Chronik.start();
    const kafka = new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]);
    t.after(() => kafka.close());
    await createTopics(kafka, [{ name: 't', partitions: 1, replicationFactor: 1, settings: [] }]);
    const records = ['a', 'b', 'c'].map((text) => ({ value: Buffer.from(text), timestamp: Date.now() }));
    await sendRecords(kafka, { topic: 't', partition: 0 }, records);
    const { topicId } = (await existingTopics(kafka, ['t']))[0]!;
    const led = { topic: 't', topicId, partition: 0, from: 0, to: 3, epochs: [], dataDir: null, flushedOffset: -1 };
    const paid: string[] = [];
    let refused = 'b';
    let isLimited = true;
    t.mock.method(globalThis, 'fetch', async () => new Response('', { status: 429, headers: { 'retry-after': '50' } }));
    const batches: TextBatches = new TextBatches({
      async embed(texts) {
        if (isLimited)
          return new EmbeddingService({ endpoint: 'http://127.0.0.1:1', apiKey: null }, recipe.source).embed(texts);
        if (texts.includes(refused)) throw new ServiceError('no', 400);
        paid.push(...texts.filter((text) => text !== 'test'));
        return texts.map(() => Float32Array.of(1));
      },
    });
    const folder = new VectorFolder(join(root, 'vectors'));
    const maker = new PartitionMaker(folder, { network: kafka, fetcher: new Fetcher(kafka) }, batches);
    const content = new RecordContent('t', 'value', new Decoder({} as never), new Map());
    const recipe = {
      source: { field: 'value', model: 'm', dimensions: null, textLengthMax: 9 },
      content,
      dimensions: 1,
    };
    const files = () => covering(folder.list().get(0) ?? [], led);
    const step = (own = files()) => maker.nextStep(led as never, own)?.(recipe);

    assert.equal(await step([]), false);
    assert.ok(maker.readyMs > performance.now() + 40_000, 'the pause is as long as the service asks');
    isLimited = false;
    writeFileSync(folder.path, '');
    assert.deepEqual([await step([]), await step([]), maker.error !== undefined], [false, false, true]);
    rmSync(folder.path);
    assert.deepEqual([await step(), await step(), paid], [true, undefined, ['a', 'c']]);
    assert.deepEqual(folder.head(files()[0]!).failedOffsets, [1]);

    refused = '';
    const laterMs = performance.now() + 61_000;
    t.mock.method(performance, 'now', () => laterMs);
    assert.deepEqual([await step(), await step(), paid], [true, undefined, ['a', 'c', 'b']]);
    using file = folder.open(files()[0]!);
    assert.deepEqual([[...file.codes().offsets], file.head.failedOffsets], [[0, 1, 2], []]);
  }));
