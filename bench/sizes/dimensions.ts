import { ApiKey } from '../../src/protocol/index.ts';
import { until } from '../../test/support/system/expect.ts';
import { joinClassicGroup, joinConsumerGroup } from './group-members.ts';
import type { MeasuredServer } from './measured-server.ts';
import {
  commitOffsets,
  committedOffsets,
  createTopics,
  describeAllTopics,
  findCoordinator,
  listGroups,
  offsetsOfGroups,
  produce,
  range,
  topicBytes,
} from './requests.ts';

/** One way in which an installation grows. */
export interface Dimension {
  readonly name: string;
  /** What the size counts. */
  readonly unit: string;
  /** The size of an ordinary installation. */
  readonly usual: number;
  readonly settings?: Readonly<Record<string, string>>;
  /** Brings a new server to the given size and uses it there. */
  readonly work: (server: MeasuredServer, size: number) => Promise<void>;
  /** Uses the written data after a restart, so that lazy loading is measured too. */
  readonly afterRestart?: (server: MeasuredServer, size: number) => Promise<void>;
}

const value = Buffer.alloc(100, 'v');

/** The partitions of a topic in requests of at most 100. */
function requests(partitions: number): number[][] {
  return range(Math.ceil(partitions / 100)).map((request) =>
    range(Math.min(100, partitions - request * 100)).map((partition) => request * 100 + partition),
  );
}

async function scrape(server: MeasuredServer): Promise<void> {
  const response = await fetch(`http://127.0.0.1:${server.broker.port + 1000}/metrics`);
  if (!response.ok) throw new Error(`/metrics: status ${response.status}`);
  await response.text();
}

const partitions: Dimension = {
  name: 'partitions',
  unit: 'partitions, one record each, all described, one scrape of /metrics',
  usual: 100,
  work: async (server, size) => {
    const client = await server.connect();
    const perTopic = Math.min(size, 100);
    for (const topic of range(size / perTopic)) {
      await createTopics(client, [{ name: `sized-${topic}`, partitions: perTopic }]);
      await produce(client, `sized-${topic}`, range(perTopic), [{ value }]);
    }
    const described = await describeAllTopics(client);
    if (described < size) throw new Error(`${described} of ${size} partitions are described`);
    await scrape(server);
    client.close();
  },
};

const groups: Dimension = {
  name: 'groups',
  unit: 'groups with ten offsets each, all listed and fetched, one scrape of /metrics',
  usual: 100,
  work: async (server, size) => {
    const client = await server.connect();
    await createTopics(client, [{ name: 'sized', partitions: 10 }]);
    await findCoordinator(client, 'group-0');
    for (const group of range(size)) await commitOffsets(client, `group-${group}`, 'sized', range(10));
    const listed = await listGroups(client);
    if (listed < size) throw new Error(`${listed} of ${size} groups are listed`);
    const names = range(size).map((group) => `group-${group}`);
    const fetched = await offsetsOfGroups(client, names);
    if (fetched < 10 * size) throw new Error(`${fetched} of ${10 * size} offsets are fetched`);
    await scrape(server);
    client.close();
  },
  afterRestart: async (server, size) => {
    const client = await server.connect();
    const count = await committedOffsets(client, `group-${size - 1}`);
    if (count !== 10) throw new Error(`${count} of 10 offsets are there after a restart`);
    client.close();
  },
};

const producers: Dimension = {
  name: 'producers',
  unit: 'idempotent producers × partitions',
  usual: 8000,
  work: async (server, size) => {
    const client = await server.connect();
    const perTopic = Math.min(1000, size / 8);
    await createTopics(client, [{ name: 'sized', partitions: perTopic }]);
    for (let left = size; left > 0; left -= perTopic) {
      const { producerId } = await client.request<{ producerId: number | bigint }>(ApiKey.InitProducerId, 4, {
        transactionalId: null,
        transactionTimeoutMs: 60_000,
      });
      for (const partitions of requests(perTopic)) {
        await produce(client, 'sized', partitions, [{ value }], { producerId: Number(producerId) });
      }
    }
    client.close();
  },
};

const connections: Dimension = {
  name: 'connections',
  unit: 'connections that each produce one record and stay',
  usual: 100,
  work: async (server, size) => {
    const clients = [];
    const first = await server.connect();
    await createTopics(first, [{ name: 'sized', partitions: 1 }]);
    for (const start of range(Math.ceil(size / 100))) {
      const batch = await Promise.all(range(Math.min(100, size - start * 100)).map(() => server.connect()));
      await Promise.all(batch.map((client) => produce(client, 'sized', [0], [{ value }])));
      clients.push(...batch);
    }
    for (const client of [first, ...clients]) client.close();
  },
};

const keys: Dimension = {
  name: 'keys',
  unit: 'keys in a compacted topic, each written twice, until the log is compacted',
  usual: 100_000,
  work: async (server, size) => {
    const client = await server.connect();
    const configs = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01', 'segment.ms': '1000' };
    await createTopics(client, [{ name: 'sized', partitions: 1, configs }]);
    const perBatch = 5000;
    for (const round of range((2 * size) / perBatch)) {
      const first = (round * perBatch) % size;
      const records = range(perBatch).map((index) => ({ key: Buffer.from(`key-${first + index}`), value }));
      await produce(client, 'sized', [0], records);
    }
    const written = await topicBytes(client, 'sized');
    // A record written after the segment's time limit closes the segment, which can then be compacted.
    await until(600_000, 'the topic is compacted', async () => {
      await produce(client, 'sized', [0], [{ key: Buffer.from('last'), value }]);
      return (await topicBytes(client, 'sized')) < 0.6 * written;
    });
    client.close();
  },
};

const members: Dimension = {
  name: 'members',
  unit: 'members of one group, of either protocol',
  usual: 10,
  settings: {
    CHRONIK_GROUP_INITIAL_REBALANCE_DELAY_MS: '1000',
    CHRONIK_GROUP_CONSUMER_MAX_SIZE: '10000',
    CHRONIK_GROUP_MAX_SIZE: '10000',
  },
  work: async (server, size) => {
    const client = await server.connect();
    await createTopics(client, [{ name: 'sized', partitions: size }]);
    await findCoordinator(client, 'classic');
    client.close();
    await joinClassicGroup(server, 'classic', size);
    await joinConsumerGroup(server, 'consumer', size, { name: 'sized', partitions: size });
  },
};

const history: Dimension = {
  name: 'history',
  unit: 'offset commits of one group',
  usual: 20_000,
  work: async (server, size) => {
    const client = await server.connect();
    await createTopics(client, [{ name: 'sized', partitions: 1000 }]);
    await findCoordinator(client, 'group');
    for (let left = size; left > 0; left -= 1000) await commitOffsets(client, 'group', 'sized', range(1000));
    client.close();
  },
  afterRestart: async (server) => {
    const client = await server.connect();
    const count = await committedOffsets(client, 'group');
    if (count !== 1000) throw new Error(`${count} of 1000 offsets are there after a restart`);
    client.close();
  },
};

export const dimensions: readonly Dimension[] = [partitions, groups, producers, connections, keys, members, history];
