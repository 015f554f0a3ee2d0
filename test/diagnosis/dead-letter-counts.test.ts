import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KafkaClient, redriveDeadLetters, sendRecords } from '../../src/client/index.ts';
import { DeadLetterCounts } from '../../src/diagnosis/index.ts';
import { Chronik } from '../../src/server/index.ts';

function letter(group: string) {
  const origin = { topic: 'jobs', partition: '0', offset: '0', group };
  const headers = Object.entries(origin).map(([key, value]) => ({
    key: `__dlq.errors.${key}`,
    value: Buffer.from(value),
  }));
  return { timestamp: Date.now(), value: Buffer.from('job'), headers };
}

test('dead letters count for their own group until they are sent back', async (t) => {
  await using chronik = await Chronik.start({ topics: ['jobs', { name: 'dlq.jobs', partitions: 2 }] });
  const client = new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]);
  t.after(() => client.close());
  const send = (partition: number, ...groups: string[]) =>
    sendRecords(client, { topic: 'dlq.jobs', partition }, groups.map(letter));
  const counts = new DeadLetterCounts(client);
  const waiting = (group: string) => counts.of(group, 'dlq.jobs');
  assert.deepEqual(await waiting('mailers'), { count: 0, isComplete: true });
  await send(0, 'mailers', 'others', 'mailers');
  await send(1, 'mailers');
  assert.deepEqual(await waiting('mailers'), { count: 3, isComplete: true });
  await send(0, 'mailers');
  assert.deepEqual(await waiting('mailers'), { count: 4, isComplete: true });

  const limited = new DeadLetterCounts(client, 1);
  assert.deepEqual(await limited.of('mailers', 'dlq.jobs'), { count: 3, isComplete: false });
  assert.deepEqual(await limited.of('mailers', 'dlq.jobs'), { count: 4, isComplete: true });

  const accepts = ({ name }: { readonly name: string }): boolean => name === 'mailers';
  await redriveDeadLetters(client, {
    topic: 'dlq.jobs',
    memory: 'mailers.redrive',
    accepts,
    isDryRun: false,
    sendsUnchecked: true,
    targets: ['jobs'],
  });
  assert.deepEqual(await waiting('mailers'), { count: 0, isComplete: true });
  assert.deepEqual(await waiting('others'), { count: 1, isComplete: true });
  assert.equal(await counts.of('mailers', 'dlq.absent'), 'The topic dlq.absent does not exist.');
});
