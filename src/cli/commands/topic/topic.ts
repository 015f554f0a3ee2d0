import { type Command, Option } from 'commander';
import {
  addPartitions,
  changeSettings,
  existingTopics,
  partitionKey,
  partitionSizes,
  ResourceType,
  deleteTopics as requestDeletion,
  createTopics as requestTopics,
  type TopicResult,
  topicRefusal,
  totalSize,
} from '../../../client/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import { partitionList, topicSetting, wholeNumber } from '../../arguments.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { CommandError, UsageError } from '../../failure.ts';
import { note, printJson, printTable, report } from '../../output/output.ts';
import { watchable } from '../../output/watch.ts';
import { attachTopic } from '../backup/topic-attach.ts';
import { announceSettings, type ChangeOptions } from '../changed-settings.ts';
import { deleteRecords } from './topic-delete-records.ts';
import { bytesOrNull, describeTopics, partitionsOf } from './topic-describe.ts';
import { skipDamaged } from './topic-skip-damage.ts';

const { NONE, TOPIC_ALREADY_EXISTS, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;

interface CreateOptions extends GlobalOptions {
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly config?: readonly (readonly [string, string])[];
  readonly ifNotExists?: boolean;
}

interface AlterOptions extends GlobalOptions, ChangeOptions {
  readonly partitions?: number;
  readonly config?: readonly (readonly [string, string])[];
  readonly deleteConfig?: readonly string[];
}

/** `chronik topic …` */
export function addTopicCommands(program: Command): void {
  const topic = program
    .command('topic')
    .description('create, list, describe, alter and delete topics and their records');

  topic
    .command('create <name...>')
    .description('create topics')
    .option('-p, --partitions <count>', 'number of partitions; -1: the broker’s default', wholeNumber(-1), -1)
    .option('-r, --replication-factor <count>', 'replicas of each partition; -1: the default', wholeNumber(-1), -1)
    .option('-c, --config <name=value>', 'a setting of the topic; may be repeated', topicSetting)
    .option('--if-not-exists', 'do nothing for a topic that exists')
    .addHelpText(
      'after',
      `
Examples:
  chronik topic create orders --partitions 6 --config retention.ms=86400000
  chronik topic create orders payments --if-not-exists`,
    )
    .action((names: string[], _: unknown, command: Command) => createTopics(names, command.optsWithGlobals()));

  topic
    .command('list')
    .description('list topics')
    .option('--internal', 'internal topics too')
    .action((_: unknown, command: Command) => listTopics(command.optsWithGlobals()));

  watchable(topic.command('describe <name...>'))
    .description('partitions, leaders, offsets, size and own settings of topics')
    .addHelpText(
      'after',
      `
RECORDS is the distance from the first offset to the end: a compacted topic has fewer. SIZE is what the leader has on disk: the log, compressed
as the producers sent it, and the search index with its vectors. The other replicas take as much again. IN STORE is what the object store
has of a tiered topic: records before LOCAL START are only there.`,
    )
    .action((names: string[], _: unknown, command: Command) => describeTopics(names, command.optsWithGlobals()));

  topic
    .command('alter <name>')
    .description('add partitions, set or delete settings')
    .option('-p, --partitions <count>', 'the new number of partitions, larger than now', wholeNumber(1))
    .option('-c, --config <name=value>', 'set; may be repeated', topicSetting)
    .option('--delete-config <name...>', 'back to the broker’s default')
    .option('-y, --yes', 'do not ask before a change that deletes records')
    .action((name: string, _: unknown, command: Command) => alterTopic(name, command.optsWithGlobals()));

  topic
    .command('delete <name...>')
    .description('delete topics and their records')
    .option('--if-exists', 'do nothing for a topic that does not exist')
    .action((names: string[], _: unknown, command: Command) => deleteTopics(names, command.optsWithGlobals()));

  topic
    .command('delete-records <name>')
    .description('delete the oldest records of a topic, after showing how many')
    .option('-p, --partitions <list>', 'only in these partitions, e.g. 0,2,5-7', partitionList)
    .option('--before-offset <offset>', 'those before an offset', wholeNumber(0))
    .option(
      '--before-time <time>',
      'those before an ISO date, milliseconds since 1970, or older than an age such as 7d',
    )
    .option('--all', 'all records; the topic stays')
    .option('--dry-run', 'only show what would be deleted')
    .option('-y, --yes', 'do not ask first')
    .addHelpText(
      'after',
      `
Examples:
  chronik topic delete-records orders --before-time 7d --dry-run
  chronik topic delete-records orders --partitions 0 --before-offset 1000 --yes`,
    )
    .action((name: string, _: unknown, command: Command) => deleteRecords(name, command.optsWithGlobals()));

  topic
    .command('skip-damage')
    .argument('<name>', 'name of the topic')
    .argument('<partition>', 'number of the partition', wholeNumber(0))
    .description('give up the damaged records of a partition with one replica, after showing their offsets')
    .option('--dry-run', 'only show the damaged offsets')
    .option('-y, --yes', 'do not ask first')
    .addHelpText(
      'after',
      `
Consumers pass over these offsets afterwards. If you have a copy of the damaged file, restore that instead.

Example:
  chronik topic skip-damage orders 0 --dry-run`,
    )
    .action((name: string, partition: number, _: unknown, command: Command) =>
      skipDamaged(name, partition, command.optsWithGlobals()),
    );

  topic
    .command('restore <name>')
    .description('copy a topic as it was at some time, within the object store, under another name')
    .requiredOption('--as <name>', 'name of the copy')
    .option('--to <point>', 'an ISO date, milliseconds since 1970, an age such as 2h, or an offset; else all records')
    .addOption(new Option('--node <host:port,...>', 'Raft addresses of members to ask, tried in turn'))
    .addHelpText(
      'after',
      `
Needs a topic with remote.storage.enable=true. Records that are not in the object store yet are not copied.

Example:
  chronik topic restore orders --as orders-before --to 2026-12-21T10:00:00Z`,
    )
    .action(async (name: string, _: unknown, command: Command) =>
      (await import('../backup/topic-restore.ts')).restoreTopic(name, command.optsWithGlobals()),
    );

  topic
    .command('attach <name>')
    .description('show a topic of another cluster, read-only, from that cluster’s object store')
    .requiredOption('--from <url>', 's3://bucket/prefix or file:///folder, as the brokers see it')
    .option('--topic <name>', 'its name there, if that is another')
    .addHelpText(
      'after',
      `
Nothing is copied, and there is no connection to the other cluster. New records appear as it writes them to its store. Deleting
the topic here leaves the store as it is.

Example:
  chronik topic attach orders --from s3://production`,
    )
    .action((name: string, _: unknown, command: Command) => attachTopic(name, command.optsWithGlobals()));
}

async function createTopics(names: readonly string[], options: CreateOptions): Promise<void> {
  const { partitions, replicationFactor, config: settings = [] } = options;
  await withKafka(options, async (client) => {
    const topics = names.map((name) => ({ name, partitions, replicationFactor, settings }));
    const results = await requestTopics(client, topics);
    const created = results
      .filter(({ errorCode }) => errorCode === NONE)
      .map((each) => ({
        id: each.topicId,
        name: each.name,
        partitions: each.numPartitions,
        replicas: each.replicationFactor,
        configuration: Object.fromEntries((each.configs ?? []).map(({ name, value }) => [name, value])),
      }));
    if (options.output === 'json') printJson(created);
    else
      for (const { name, partitions } of created)
        note(`created ${name}${partitions > 0 ? ` with ${partitions} partition${partitions === 1 ? '' : 's'}` : ''}`);
    throwRefusals(results, options.ifNotExists === true ? TOPIC_ALREADY_EXISTS : undefined);
  });
}

async function deleteTopics(names: readonly string[], options: GlobalOptions & { ifExists?: boolean }): Promise<void> {
  await withKafka(options, async (client) => {
    const results = await requestDeletion(client, names);
    const deleted = results.filter(({ errorCode }) => errorCode === NONE).map(({ name }) => name);
    if (deleted.length > 0 || options.output === 'json')
      report(options.output, { deleted }, `deleted ${deleted.join(', ')}`);
    throwRefusals(results, options.ifExists === true ? UNKNOWN_TOPIC_OR_PARTITION : undefined);
  });
}

/** Reports the refused topics and throws, except for those with the error code `ignored`. */
function throwRefusals(results: readonly TopicResult[], ignored: number | undefined): void {
  const refused = results.filter(({ errorCode }) => errorCode !== NONE && errorCode !== ignored);
  const messages = refused.map((result) =>
    result.errorCode === UNKNOWN_TOPIC_OR_PARTITION ? `there is no topic ${result.name}` : topicRefusal(result).message,
  );
  for (const message of messages.slice(0, -1)) note(`chronik: ${message}`);
  if (messages.length > 0) throw new CommandError(messages.at(-1)!);
}

async function listTopics(options: GlobalOptions & { readonly internal?: boolean }): Promise<void> {
  await withKafka(options, async (client) => {
    const { topics } = await client.metadata(null);
    const shown = topics.filter(({ isInternal }) => options.internal === true || !isInternal);
    const sizes = await partitionSizes(client, shown.flatMap(partitionsOf));
    const records = shown
      .map((topic) => {
        const found = partitionsOf(topic).map((each) => sizes.get(partitionKey(each)));
        return {
          topic: topic.name ?? '',
          partitions: topic.partitions.length,
          replicas: topic.partitions[0]?.replicaNodes.length,
          ...totalSize(found),
          incomplete: found.includes(undefined) ? ['sizeBytes'] : [],
          id: topic.isInternal ? null : topic.topicId,
        };
      })
      .sort((a, b) => (a.topic < b.topic ? -1 : 1));
    if (options.output === 'json') {
      printJson(records);
      return;
    }
    const isTiered = records.some(({ remoteSizeBytes }) => remoteSizeBytes !== null);
    const isIndexed = records.some(({ indexSizeBytes }) => indexSizeBytes);
    printTable(
      [
        'TOPIC',
        'PARTITIONS',
        'REPLICAS',
        'SIZE',
        ...(isIndexed ? ['OF WHICH INDEX'] : []),
        ...(isTiered ? ['IN STORE'] : []),
        'ID',
      ],
      records.map(({ topic, partitions, replicas, sizeBytes, indexSizeBytes, remoteSizeBytes, incomplete, id }) => [
        topic,
        partitions,
        replicas,
        sizeBytes !== null && incomplete.length > 0 ? `at least ${bytesOrNull(sizeBytes)}` : bytesOrNull(sizeBytes),
        ...(isIndexed ? [bytesOrNull(indexSizeBytes)] : []),
        ...(isTiered ? [bytesOrNull(remoteSizeBytes)] : []),
        id,
      ]),
    );
  });
}

async function alterTopic(name: string, options: AlterOptions): Promise<void> {
  const set = options.config ?? [];
  const remove = options.deleteConfig ?? [];
  const count = options.partitions;
  if (count === undefined && set.length + remove.length === 0) {
    throw new UsageError('nothing to alter: give --partitions, --config or --delete-config');
  }
  await withKafka(options, async (client) => {
    await existingTopics(client, [name]);
    const resource = { resourceType: ResourceType.Topic, resourceName: name };
    await announceSettings(client, resource, set, remove, options);
    if (count !== undefined) {
      throwRefusals([await addPartitions(client, name, count)], undefined);
    }
    if (set.length + remove.length > 0) await changeSettings(client, resource, set, remove);
    report(options.output, { altered: name }, `altered ${name}`);
  });
}
