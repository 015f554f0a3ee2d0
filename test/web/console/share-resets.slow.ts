import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { addPartitions, sendRecords, shareProgress, writeShareOffsets } from '../../../src/client/index.ts';
import { groupsModule } from '../../../src/web/console/index.ts';
import { WireClient } from '../../support/wire-client.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';
import { joinShareGroup, leaveShareGroup } from './support/groups.ts';

const [ACCEPT, RELEASE, REJECT] = [1, 2, 3];

let web: TestWeb;
before(async () => {
  web = await startWeb([groupsModule], { topics: ['jobs', 'grown'].map((name) => ({ name, partitions: 1 })) });
});
after(() => web[Symbol.asyncDispose]());

const send = (topic: string, partition: number) =>
  sendRecords(
    web.services.kafka,
    { topic, partition },
    ['a', 'b', 'c'].map((value) => ({ value: Buffer.from(value) })),
  );

async function reset(group: string, change: object, query = '') {
  const { status, body } = await web.request(`/_api/groups/${group}/offsets${query}`, { method: 'POST', body: change });
  assert.equal(status, 200, body.error);
  return body;
}

test('a reset to the present start offset delivers finished records again', async (t) => {
  const wire = await WireClient.connect(web.chronik.port);
  t.after(() => wire.close());
  await send('jobs', 0);
  await writeShareOffsets(web.services.kafka, 'workers', 'jobs', [{ partition: 0, after: 0 }]);
  const first = await joinShareGroup(wire, 'workers', 'jobs');
  await first.fetch({ maxWaitMs: 5_000 });
  await first.acknowledge([[0, 2, RELEASE, REJECT, ACCEPT]]);
  await leaveShareGroup(first);

  const preview = await reset('workers', { to: 'earliest' }, '?dryRun=true');
  assert.equal(preview.changeCount, 1);
  assert.match(preview.effects.join(), /acknowledgements and delivery counts/);
  await reset('workers', { to: 'earliest' });
  const second = await joinShareGroup(wire, 'workers', 'jobs');
  assert.equal((await second.fetch({ maxWaitMs: 5_000 })).records.length, 3);
});

test('a partition that was added while a share group had no members counts as starting at offset 0', async () => {
  const { kafka } = web.services;
  await send('grown', 0);
  for (const group of ['ended', 'shifted', 'source'])
    await writeShareOffsets(kafka, group, 'grown', [{ partition: 0, after: 1 }]);
  await addPartitions(kafka, 'grown', 2);
  await send('grown', 1);
  await writeShareOffsets(kafka, 'copy', 'grown', [{ partition: 1, after: 3 }]);
  const startsAfter = async (group: string, change: object) => {
    await reset(group, change);
    return (await shareProgress(kafka, group)).map(({ start }) => start);
  };
  assert.deepEqual(
    [
      await startsAfter('ended', { to: 'latest' }),
      await startsAfter('shifted', { topic: 'grown', to: 'shift', by: 1 }),
      await startsAfter('copy', { topic: 'grown', to: 'group', group: 'source' }),
    ],
    [
      [3, 3],
      [2, 1],
      [1, 0],
    ],
  );
});
