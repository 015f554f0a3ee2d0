import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { createTopics, KafkaClient, sendRecords } from '../../../src/client/index.ts';
import { freePort } from '../../support/free-port.ts';
import { eventually } from '../../support/patience.ts';
import { startProcess, withFolder } from '../../support/process.ts';
import { firstSeed } from '../../support/seeds.ts';
import { Dice } from '../search/support/random-documents.ts';
import { json } from './support/test-store.ts';

const [ROUNDS, BATCHES, BATCH_RECORDS] = [4, 10, 1_000];

test('after kill -9 while the store is written, each record counts once', { skip: process.platform !== 'linux' }, (t) =>
  withFolder(async (folder) => {
    const dice = new Dice(firstSeed());
    for (let round = 0; round <= ROUNDS; round++) {
      const port = await freePort();
      const server = await startProcess(t, folder, [
        '--search-port',
        String(port),
        '--cores',
        '2',
        '--set',
        'sql.niceness=0',
      ]);
      const kafka = new KafkaClient([{ host: '127.0.0.1', port: server.port }], 'test');
      t.after(() => kafka.close());
      const post = async (path: string, body: object) => {
        const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
        return (await (await fetch(`http://127.0.0.1:${port}${path}`, request)).text())
          .trim()
          .split('\n')
          .map((line) => JSON.parse(line));
      };
      /** Returns how many records came from the store. */
      const check = async (count: number): Promise<number> => {
        const sum = (count * (count - 1)) / 2;
        const [{ rows }] = await post('/_sql', {
          query: 'select count(*) n, coalesce(sum(id), 0) s from orders',
          timeout_secs: 100,
        });
        const search = {
          size: 0,
          track_total_hits: true,
          query: { prefix: { word: 'w' } },
          aggs: { s: { sum: { field: 'id' } } },
        };
        const { hits, aggregations, progress } = (await post('/orders/_search?stream=true', search)).at(-1);
        assert.deepEqual([rows, hits.total.value, aggregations.s.value], [[{ n: count, s: sum }], count, sum]);
        return progress.indexed_records;
      };
      const first = round * BATCHES * BATCH_RECORDS;
      if (round === 0)
        await createTopics(kafka, [
          { name: 'orders', partitions: 2, replicationFactor: 1, settings: [['searchable', 'true']] },
        ]);
      else await check(first);
      if (round === ROUNDS) {
        await eventually(
          async () => (await sleep(500, 0).then(() => check(first))) === first,
          'the store has all records',
        );
        await server.end('SIGTERM');
        break;
      }
      for (let batch = 0; batch < BATCHES; batch++) {
        const ids = Array.from({ length: BATCH_RECORDS }, (_, at) => first + batch * BATCH_RECORDS + at);
        await sendRecords(
          kafka,
          { topic: 'orders', partition: batch % 2 },
          ids.map((id) => json({ id, word: `w${id}` })),
        );
      }
      await sleep(200 + dice.below(700));
      const { pid } = server.child;
      for (const child of readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean))
        process.kill(Number(child), 'SIGKILL');
      await server.end('SIGKILL');
      kafka.close();
    }
  }),
);
