import { ZERO_UUID } from '../../../../src/base/index.ts';
import { createPartitionsApi } from '../../../../src/protocol/generated/create-partitions.ts';
import { createTopicsApi } from '../../../../src/protocol/generated/create-topics.ts';
import { deleteTopicsApi } from '../../../../src/protocol/generated/delete-topics.ts';
import { describeTopicPartitionsApi } from '../../../../src/protocol/generated/describe-topic-partitions.ts';
import { metadataApi } from '../../../../src/protocol/generated/metadata.ts';
import type { CreateTopicsRequestCreatableTopicInput, CreateTopicsResponse } from '../../../../src/protocol/index.ts';
import type { Action, Client } from '../client.ts';
import { metadataApplied, topicServed } from '../propagation.ts';
import { drawSettings, RECORD_SETTINGS, TOPIC_SETTINGS } from './settings.ts';

const timeoutMs = 20_000;

async function create(
  client: Client,
  topic: CreateTopicsRequestCreatableTopicInput,
  validateOnly = false,
): Promise<void> {
  const view = ({ topics }: CreateTopicsResponse) =>
    topics.map((each) => ({
      ...each,
      topicId: validateOnly ? undefined : each.topicId,
      configs: each.configs?.filter(({ name }) => name in TOPIC_SETTINGS) ?? [],
    }));
  await client.ask(
    createTopicsApi,
    client.version(createTopicsApi),
    { topics: [topic], timeoutMs, validateOnly },
    { view },
  );
  await topicServed(client, topic.name);
}

export const createFirstTopic: Action = (client) => {
  const configs = drawSettings(client, RECORD_SETTINGS, 0, 4);
  return create(client, { name: client.name('a'), numPartitions: 2, replicationFactor: -1, assignments: [], configs });
};

export const createTopic: Action = (client) => {
  const { random, scope } = client;
  const name = client.name(client.mostly(random.pick(['a', 'b']), 'not valid', 'x'.repeat(250)));
  const brokerIds = client.chance(70) ? [1, 2, 3].slice(0, scope.nodes) : random.pick([[], [1, 1], [9]]);
  const layout = client.chance(20)
    ? {
        numPartitions: client.mostly(-1, 1),
        replicationFactor: -1,
        assignments: [{ partitionIndex: client.mostly(0, 1), brokerIds }],
      }
    : {
        numPartitions: client.mostly(random.between(1, 3), -1, 0),
        replicationFactor: client.mostly(random.pick([-1, 1, scope.nodes]), 0, 4),
        assignments: [],
      };
  return create(client, { name, ...layout, configs: drawSettings(client, TOPIC_SETTINGS, 0, 2) }, client.chance(10));
};

export const addPartitions: Action = async (client) => {
  const name = client.topic();
  const assignments = client.mostly(null, [{ brokerIds: [1] }], [{ brokerIds: [9] }]);
  const topics = [{ name, count: client.random.between(1, 4), assignments }];
  await client.ask(createPartitionsApi, client.version(createPartitionsApi), {
    topics,
    timeoutMs,
    validateOnly: client.chance(10),
  });
  await topicServed(client, name);
};

export const deleteTopic: Action = async (client) => {
  const name = client.name(client.random.pick(['a', 'b', 'b']));
  const version = client.version(deleteTopicsApi);
  const topic = client.chance(50) ? { name, topicId: ZERO_UUID } : { name: null, topicId: client.idOf(name) };
  await client.ask(deleteTopicsApi, version, {
    ...(version >= 6 ? { topics: [topic] } : { topicNames: [name] }),
    timeoutMs,
  });
  await metadataApplied(client);
};

export const metadata: Action = (client) => {
  const version = client.version(metadataApi);
  const name = client.mostly(client.topic(), client.name('not valid'));
  const topic = version >= 12 && client.chance(30) ? { name: null, topicId: client.idOf(name) } : { name };
  const isAll = version >= 1 && client.chance(20);
  const request = {
    topics: isAll ? null : [topic],
    includeTopicAuthorizedOperations: version >= 8 && client.chance(50),
    includeClusterAuthorizedOperations: version >= 8 && version <= 10 && client.chance(50),
  };
  return client.ask(metadataApi, version, request, {
    view: (answer) => (isAll ? { ...answer, topics: client.own(answer.topics) } : answer),
  });
};

export const describePartitions: Action = (client) =>
  client.ask(describeTopicPartitionsApi, 0, {
    topics: client.some(['a', 'b'], 1, 2).map((name) => ({ name: client.name(name) })),
    responsePartitionLimit: client.random.pick([1, 2, 2000]),
    cursor: client.chance(30) ? { topicName: client.topic(), partitionIndex: client.random.below(3) } : null,
  });
