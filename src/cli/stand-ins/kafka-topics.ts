import {
  createTopics,
  deleteTopics,
  describeSettings,
  type KafkaClient,
  type NewTopic,
  ResourceType,
  topicRefusal,
} from '../../client/index.ts';
import { ConfigSource } from '../../config/index.ts';
import { ErrorCode, type MetadataResponse } from '../../protocol/index.ts';
import { CommandError, UsageError } from '../failure.ts';
import { printLine } from '../output/output.ts';
import { type Flags, kafkaFlags, numberOf } from './flags.ts';
import { kafkaTarget, withBrokers } from './with-brokers.ts';

type Topic = MetadataResponse['topics'][number];

const OPTIONS = {
  create: { type: 'boolean' },
  list: { type: 'boolean' },
  describe: { type: 'boolean' },
  delete: { type: 'boolean' },
  topic: { type: 'string' },
  partitions: { type: 'string' },
  'replication-factor': { type: 'string' },
  config: { type: 'string' },
  'if-exists': { type: 'boolean' },
  'if-not-exists': { type: 'boolean' },
  'exclude-internal': { type: 'boolean' },
} as const;
/** The flags that only some actions take. */
const ACTIONS: Readonly<Record<string, readonly string[]>> = {
  create: ['partitions', 'replication-factor', 'config', 'if-not-exists'],
  list: ['exclude-internal'],
  describe: ['if-exists', 'exclude-internal'],
  delete: ['if-exists'],
};
const COLLISION =
  "WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') could collide. To avoid issues it is best to use either, but not both.";

/** Stands in for Kafka's TopicCommand. */
export async function kafkaTopics(args: readonly string[]): Promise<number> {
  const flags = kafkaFlags(args, OPTIONS, 'For more, see chronik topic --help.');
  const action = actionOf(flags);
  const target = kafkaTarget(flags);
  try {
    const wanted = action === 'create' ? newTopic(flags) : undefined;
    await withBrokers(target, async (client) => {
      if (wanted !== undefined) return create(client, wanted, flags.has('if-not-exists'));
      const topics = await matchingTopics(client, flags);
      if (action === 'list') return [topics.map(({ name }) => name).join('\n')];
      if (topics.length === 0 && flags.text('topic') && !flags.has('if-exists'))
        throw new CommandError(`Topic '${flags.text('topic')}' does not exist as expected`);
      return action === 'describe' ? describe(client, topics) : remove(client, topics);
    });
  } catch (error) {
    printLine(`Error while executing topic command : ${(error as Error).message}`);
    throw error;
  }
  return 0;
}

function actionOf(flags: Flags): string {
  const [action, second] = Object.keys(ACTIONS).filter((name) => flags.has(name));
  if (action === undefined || second !== undefined)
    throw new UsageError('give exactly one of --create, --list, --describe and --delete');
  const misplaced = Object.values(ACTIONS)
    .flat()
    .find((name) => flags.has(name) && !ACTIONS[action]!.includes(name));
  if (misplaced !== undefined) throw new UsageError(`--${misplaced} cannot be used with --${action}`);
  if ((action === 'create' || action === 'delete' || flags.has('if-exists')) && !flags.has('topic'))
    throw new UsageError('--topic must be specified');
  return action;
}

function newTopic(flags: Flags): NewTopic {
  const count = (name: string, max?: number): number =>
    flags.has(name) ? numberOf(flags.text(name), `--${name}`, 1, max) : -1;
  return {
    name: flags.required('topic'),
    partitions: count('partitions'),
    replicationFactor: count('replication-factor', 32_767),
    settings: [...new Map(flags.pairs('config'))],
  };
}

async function create(client: KafkaClient, topic: NewTopic, mayExist: boolean): Promise<string[]> {
  if (/[._]/.test(topic.name)) printLine(COLLISION);
  const result = (await createTopics(client, [topic]))[0]!;
  if (result.errorCode === ErrorCode.NONE) return [`Created topic ${topic.name}.`];
  if (result.errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS) throw topicRefusal(result);
  if (mayExist) return [];
  throw new CommandError(`Topic '${topic.name}' already exists.`);
}

/** Except with --create, --topic is a regular expression in which a comma separates alternatives. */
async function matchingTopics(client: KafkaClient, flags: Flags): Promise<Topic[]> {
  const text = (flags.text('topic') ?? '.*').trim().replaceAll(',', '|');
  const pattern = new RegExp(`^(?:${text.replaceAll(/ |^["']+|["']+$/g, '')})$`);
  const { topics } = await client.metadata(null);
  return topics
    .filter(({ name, isInternal }) => pattern.test(name!) && !(isInternal && flags.has('exclude-internal')))
    .sort((a, b) => (a.name! < b.name! ? -1 : 1));
}

async function describe(client: KafkaClient, topics: readonly Topic[]): Promise<string[]> {
  const lines: string[] = [];
  for (const { name, topicId, partitions } of topics) {
    const [settings] = await describeSettings(client, [{ resourceType: ResourceType.Topic, resourceName: name! }]);
    const configs = settings!
      .filter(({ configSource }) => configSource !== ConfigSource.Default)
      .map((each) => `${each.name}=${each.value}`);
    const replicas = partitions[0]?.replicaNodes.length ?? 0;
    lines.push(
      `Topic: ${name}\tTopicId: ${topicId}\tPartitionCount: ${partitions.length}\tReplicationFactor: ${replicas}\tConfigs: ${configs.join()}`,
    );
    for (const each of partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex)) {
      const leader = each.leaderId < 0 ? 'none' : each.leaderId;
      lines.push(
        `\tTopic: ${name}\tPartition: ${each.partitionIndex}\tLeader: ${leader}\tReplicas: ${each.replicaNodes.join()}\tIsr: ${each.isrNodes.join()}\tElr: \tLastKnownElr: `,
      );
    }
  }
  return lines;
}

async function remove(client: KafkaClient, topics: readonly Topic[]): Promise<string[]> {
  const names = topics.map(({ name }) => name!);
  const refused = (await deleteTopics(client, names)).find(({ errorCode }) => errorCode !== ErrorCode.NONE);
  if (refused !== undefined) throw topicRefusal(refused);
  return [];
}
