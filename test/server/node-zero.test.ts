import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ApiKey } from '../../src/protocol/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { withFolder } from '../support/process.ts';
import { WireClient } from '../support/wire-client.ts';

interface Metadata {
  readonly controllerId: number;
  readonly brokers: readonly { readonly nodeId: number }[];
  readonly topics: readonly {
    readonly partitions: readonly {
      readonly leaderId: number;
      readonly replicaNodes: readonly number[];
      readonly isrNodes: readonly number[];
    }[];
  }[];
}

interface Cluster {
  readonly controllerId: number;
  readonly brokers: readonly { readonly brokerId: number }[];
}

interface Configs {
  readonly results: readonly { readonly errorCode: number; readonly configs: readonly { readonly value: string }[] }[];
}

interface Quorum {
  readonly topics: readonly {
    readonly partitions: readonly {
      readonly leaderId: number;
      readonly currentVoters: readonly { readonly replicaId: number }[];
    }[];
  }[];
}

test('clients see a server with node.id=0 as broker 0, also after a restart', async () => {
  await withFolder(async (folder) => {
    const options = { storage: { folder }, settings: { 'node.id': 0 }, topics: ['orders'] } as const;
    await (await Chronik.start(options)).stop();
    await using chronik = await Chronik.start(options);
    assert.equal(chronik.nodeId, 0);
    const client = await WireClient.connect(chronik.port);

    const metadata = await client.request<Metadata>(ApiKey.Metadata, 7, { topics: [{ name: 'orders' }] });
    const [partition] = metadata.topics[0]!.partitions;
    assert.deepEqual(
      [metadata.controllerId, metadata.brokers.map(({ nodeId }) => nodeId), partition!.leaderId],
      [0, [0], 0],
    );
    assert.deepEqual([partition!.replicaNodes, partition!.isrNodes], [[0], [0]]);

    const cluster = await client.request<Cluster>(ApiKey.DescribeCluster, 1, {});
    assert.deepEqual([cluster.controllerId, cluster.brokers.map(({ brokerId }) => brokerId)], [0, [0]]);

    assert.equal(await client.findCoordinator('group'), 0);

    const resources = [{ resourceType: 4, resourceName: '0', configurationKeys: ['node.id', 'broker.id'] }];
    const { results } = await client.request<Configs>(ApiKey.DescribeConfigs, 4, { resources });
    assert.equal(results[0]!.errorCode, 0);
    assert.deepEqual(
      results[0]!.configs.map(({ value }) => value),
      ['0', '0'],
    );

    const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
    const quorum = await client.request<Quorum>(ApiKey.DescribeQuorum, 2, { topics });
    const { leaderId, currentVoters } = quorum.topics[0]!.partitions[0]!;
    assert.deepEqual([leaderId, currentVoters.map(({ replicaId }) => replicaId)], [0, [0]]);
    client.close();
  });
});
