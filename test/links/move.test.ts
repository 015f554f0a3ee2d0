import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createLink, deleteLink, describeLinks, KafkaClient } from '../../src/client/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { eventually } from '../support/patience.ts';
import { end, LINK, link, read, startSide, untilCopied, write } from './support.ts';

for (const nodes of [1, 3]) {
  test(`a topic moves to ${nodes} nodes with its offsets, and can be written to after the promotion`, async () => {
    await using source = await startSide({ topics: [{ name: 'orders', partitions: 3 }, 'other'] });
    await using target = await startSide({ nodes });
    await write(source, 'orders', ['a', 'b']);
    await link(source, target, { topicPatterns: ['ord*'] });
    await untilCopied(target, 'orders', 2);
    await write(source, 'orders', ['c'], 2);
    await untilCopied(target, 'orders', 1, 2);
    await assert.rejects(write(target, 'orders', ['early']), /copy of a link and read-only.*POLICY_VIOLATION/);

    const { topics } = await end(target, 'promote');
    assert.deepEqual(
      topics.map(({ name, partitions }) => [name, partitions.map(({ endOffset }) => endOffset)]),
      [['orders', [2, 0, 1]]],
    );
    for (const partition of [0, 1, 2])
      assert.deepEqual(await read(target, 'orders', partition), await read(source, 'orders', partition));
    await write(source, 'orders', ['late']);
    assert.deepEqual(await write(target, 'orders', ['new']), [2]);
    await deleteLink(target.client, LINK);
    assert.deepEqual(await describeLinks(target.client, null), []);
  });
}

test('the metrics of a node show what it has copied, and the partitions that wait for their source', async () => {
  await using source = await startSide({ topics: ['orders'] });
  await using server = await Chronik.start({ host: '127.0.0.1', metricsPort: 0 });
  const client = new KafkaClient([{ host: '127.0.0.1', port: server.port }]);
  using _ = { [Symbol.dispose]: () => client.close() };
  const metric = async (name: string): Promise<number> => {
    const page = await (await fetch(server.metricsUrl!)).text();
    return Number(new RegExp(`^chronik_link_${name}\\{link="${LINK}"\\} (.*)`, 'm').exec(page)?.[1]);
  };
  await write(source, 'orders', ['a'.repeat(500)]);
  await createLink(client, LINK, { bootstrapServers: source.addresses, topicPatterns: ['*'] });
  await eventually(async () => (await metric('copied_bytes_total')) > 1_000, 'the record is counted');
  assert.equal(await metric('partitions'), 1);
  await source.cluster.stopNode(1);
  await eventually(async () => (await metric('waiting_partitions')) === 1, 'the partition waits');
  await eventually(async () => (await metric('lag_seconds')) > 0, 'the lag grows');
});
