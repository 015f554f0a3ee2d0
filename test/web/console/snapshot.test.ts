import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { silentLogger } from '../../../src/base/index.ts';
import { commitOffsets, KafkaClient, sendRecords } from '../../../src/client/index.ts';
import { describeLogDirsApi } from '../../../src/protocol/generated/describe-log-dirs.ts';
import { Chronik } from '../../../src/server/index.ts';
import { ClusterSnapshots } from '../../../src/web/console/snapshot/snapshots.ts';
import { eventually } from '../../support/patience.ts';

/** Counts how often the cluster is looked at. */
class WatchedClient extends KafkaClient {
  looks = 0;
  override metadata(topics: readonly string[] | null) {
    if (topics === null) this.looks++;
    return super.metadata(topics);
  }
}

let chronik: Chronik;
let client: WatchedClient;
before(async () => {
  chronik = await Chronik.start({ topics: [{ name: 'orders', partitions: 2 }, 'idle'] });
  client = new WatchedClient([{ host: '127.0.0.1', port: chronik.port }]);
});
after(async () => {
  client.close();
  await chronik.stop();
});

const send = (count: number): Promise<unknown> => {
  const record = { key: null, value: Buffer.from('x'.repeat(100)), timestamp: Date.now() };
  return sendRecords(client, { topic: 'orders', partition: 1 }, Array(count).fill(record));
};

test('many visitors share one snapshot, which has records, rates and lag', async () => {
  await send(10);
  await commitOffsets(client, 'billing', 'orders', [{ partition: 1, after: 4 }]);
  await commitOffsets(client, 'reports', 'orders', [{ partition: 1, after: 1 }]);
  const snapshots = new ClusterSnapshots(client);
  client.looks = 0;
  const [first] = await Promise.all(Array.from({ length: 20 }, () => snapshots.latest()));
  assert.equal(client.looks, 1);
  const orders = first!.topics.get('orders')!;
  assert.deepEqual([orders.records, orders.partitions.length, orders.leaderless], [10, 2, 0]);
  assert.ok(orders.sizeBytes > 0);
  assert.deepEqual(
    first!.readersOf('orders').map(({ group, lag }) => ({ group, lag })),
    [
      { group: 'reports', lag: 9 },
      { group: 'billing', lag: 6 },
    ],
  );
  assert.equal(first!.rateOf('orders'), undefined, 'one snapshot says nothing of a rate');

  await send(50);
  const next = await snapshots.renew();
  assert.ok(next.rateOf('orders')! > 0);
  assert.deepEqual([next.rateOf('orders', 0), next.rateOf('idle')], [0, 0]);
});

test('rates are there soon after the first look', async () => {
  const snapshots = new ClusterSnapshots(client);
  await snapshots.latest();
  await eventually(async () => (await snapshots.latest()).rateOf('idle') !== undefined, 'a snapshot with rates');
});

test('a cluster that does not answer is an error', async () => {
  const away = new KafkaClient([{ host: '127.0.0.1', port: 1 }]);
  await assert.rejects(new ClusterSnapshots(away).latest());
  away.close();
});

test('a user without rights leaves no refusals in the audit log', async () => {
  const lines: string[] = [];
  const note = (...parts: unknown[]) => void lines.push(String(parts.at(-1)));
  const logger = { ...silentLogger, warn: note, child: () => logger };
  const settings = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' };
  await using server = await Chronik.start({ settings, logger });
  const user = new KafkaClient([{ host: '127.0.0.1', port: server.port }]);
  try {
    await new ClusterSnapshots(user).latest();
    await user.ask(describeLogDirsApi, { topics: null });
  } finally {
    user.close();
  }
  assert.equal(lines.filter((line) => line.startsWith('refused')).length, 1, 'only that of the direct request');
});
