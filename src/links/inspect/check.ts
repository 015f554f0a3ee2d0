import { AclOperation, AclResource, OPERATIONS_NOT_ASKED } from '../../api/index.ts';
import { Limiter } from '../../base/index.ts';
import {
  EARLIEST,
  type KafkaClient,
  KafkaError,
  LATEST,
  listQuotas,
  offsetsAt,
  partitionKey,
  partitionSizes,
  ResourceType,
} from '../../client/index.ts';
import { isTrue } from '../../config/index.ts';
import { describeLogDirsApi } from '../../protocol/generated/describe-log-dirs.ts';
import { batchHeader } from '../../protocol/index.ts';
import { type AclRule, PatternType } from '../../security/index.ts';
import { reasonOf } from '../reason.ts';
import { chooseAcls } from '../source/acl-choice.ts';
import { type Finding, type Scope, topicTest } from '../source/scope.ts';
import {
  aclsOf,
  aclsWithoutAuthorizer,
  groupsNotListed,
  mayOnCluster,
  missingUsers,
  unlessMissing,
} from '../source/source-access.ts';
import { offsetsOf, selectedGroups } from '../source/source-group.ts';
import { copiedSettings, schemasLeftOut, settingsOf, unreadableSettings } from '../source/source-settings.ts';
import { partitionsOfTopics, type SourceTopic, sourceTopics } from '../source/source-topics.ts';
import { listed } from '../uncopied.ts';
import { oldestFormat } from './first-batch.ts';

const PARTITIONS_AT_ONCE = 8;
const EVENT_HUBS = /\.servicebus\.(windows\.net|usgovcloudapi\.net|chinacloudapi\.cn)$/i;

export interface CheckOptions {
  readonly source: KafkaClient;
  readonly here: KafkaClient;
  readonly scope: Scope;
  readonly acceptsGaps: boolean;
  /** Whether the source uses SASL/PLAIN, whose users no API lists. */
  readonly usesPlain: boolean;
  /** Default replication factor of this cluster. */
  readonly replicationFactor: number;
  readonly onProgress: (done: number, total: number) => void;
}

export interface CheckFinding extends Finding {
  /** An error prevents mirroring records or group offsets; with a warning the link works. */
  readonly level: 'error' | 'warning';
}

export interface CheckedTopic {
  readonly topic: string;
  readonly partitions: number;
  /** Sum of the partitions' offset ranges; more than the number of records in a compacted topic. */
  readonly offsets: number;
  /** Size of one replica; null if the source does not report it. */
  readonly sizeBytes: number | null;
}

export interface Check {
  readonly topics: readonly CheckedTopic[];
  /** Numbers of groups, ACLs and quotas that the link would mirror; null if the source does not report them. */
  readonly groups: number | null;
  readonly acls: number | null;
  readonly quotas: number | null;
  /** Disk space for all replicas; null if unknown. */
  readonly neededBytes: number | null;
  readonly freeBytes: number | null;
  readonly findings: readonly CheckFinding[];
}

/** Finds out what a link would mirror and what it would not. Changes nothing on either side. */
export function checkLink(options: CheckOptions): Promise<Check> {
  return new LinkCheck(options).run();
}

class LinkCheck {
  readonly #options: CheckOptions;
  readonly #findings: CheckFinding[] = [];
  /** The topics with records in an object store of the source. */
  readonly #tiered = new Set<string>();
  /** Tiered topics whose remote size the source does not report; Kafka never does. */
  readonly #unmeasured = new Set<string>();

  constructor(options: CheckOptions) {
    this.#options = options;
  }

  async run(): Promise<Check> {
    const { source, here, scope, replicationFactor } = this.#options;
    const { topics: selected, findings } = await sourceTopics(source, scope, { withOperations: true });
    const hasTopics = selected.some(({ name }) => name !== scope.schemasTopic);
    for (const each of findings) this.#add(hasTopics && each.kind === 'pattern' ? 'warning' : 'error', [each]);
    const present = new Set((await here.metadata(null)).topics.map(({ name }) => name ?? ''));
    this.#names(selected, present);
    await this.#settings(selected);
    const topics = await this.#records(selected);
    const groups = await this.#part('error', 'group', 'groups', () => this.#groups());
    const acls = await this.#part('warning', 'acl', 'ACLs', () => this.#acls(selected, present));
    const quotas = await this.#part('warning', 'quota', 'quotas', async () =>
      scope.quotas ? ((await unlessMissing(listQuotas(source))) ?? []).length : 0,
    );
    await this.#part('warning', 'user', 'users', async () => this.#add('warning', await missingUsers(source, here)));
    if (this.#options.usesPlain)
      this.#note(
        'warning',
        'user',
        'PLAIN users',
        'they are in the files of the source: create them with "chronik user set"',
      );
    const isKnown = topics.every(({ sizeBytes }) => sizeBytes !== null);
    const neededBytes = isKnown ? topics.reduce((sum, each) => sum + each.sizeBytes!, 0) * replicationFactor : null;
    const freeBytes = await this.#part('warning', 'disk', 'free space', () => freeBytesOf(here));
    if (this.#unmeasured.size > 0)
      this.#note(
        'warning',
        'disk',
        listed([...this.#unmeasured]),
        'the source does not tell the size of the records in its object store, which all go to the disks here: look it up there, or tier the copies',
      );
    if (topics.some(({ topic, sizeBytes }) => sizeBytes === null && !this.#unmeasured.has(topic)))
      this.#note(
        'warning',
        'disk',
        'size',
        'the source does not tell the size of all partitions, which needs Describe on its cluster',
      );
    if (neededBytes !== null && freeBytes !== null && neededBytes > freeBytes)
      this.#note(
        'error',
        'disk',
        'free space',
        'the copies need more than the nodes have: add disks, or tier the topics',
      );
    const sorted = this.#findings.toSorted((a, b) => Number(b.level === 'error') - Number(a.level === 'error'));
    return { topics, groups, acls, quotas, neededBytes, freeBytes, findings: sorted };
  }

  #add(level: CheckFinding['level'], findings: readonly Finding[]): void {
    for (const finding of findings) this.#findings.push({ level, ...finding });
  }

  #note(level: CheckFinding['level'], kind: string, subject: string, message: string): void {
    this.#add(level, [{ kind, subject, message }]);
  }

  /** Runs one part of the check. A failure becomes a finding, so that the other parts still run. */
  async #part<Result>(
    level: CheckFinding['level'],
    kind: string,
    subject: string,
    work: () => Promise<Result>,
  ): Promise<Result | null> {
    try {
      return await work();
    } catch (error) {
      this.#note(level, kind, subject, `cannot be read: ${reasonOf(error)}`);
      return null;
    }
  }

  #names(topics: readonly SourceTopic[], present: ReadonlySet<string>): void {
    const { scope, acceptsGaps } = this.#options;
    for (const { name } of topics) {
      if (present.has(name)) {
        const remedy =
          name === scope.schemasTopic
            ? 'delete it if it has no schemas that you need, or add --no-schemas'
            : 'delete it, or leave it out';
        this.#note('error', 'topic', name, `this cluster has a topic of that name: ${remedy}`);
      }
      if (name.endsWith('-repartition') && !acceptsGaps)
        this.#note(
          'warning',
          'topic',
          name,
          'Kafka Streams deletes its records once they are processed, which can stop the copy: add --accept-gaps',
        );
    }
    if (scope.schemasTopic !== '' && !topics.some(({ name }) => name === scope.schemasTopic))
      this.#note(
        'warning',
        'schemas',
        scope.schemasTopic,
        'the source shows no such topic, so no schemas are copied; if its registry has another one, name it with --schemas-topic',
      );
  }

  async #settings(topics: readonly SourceTopic[]): Promise<void> {
    const found = await settingsOf(
      this.#options.source,
      ResourceType.Topic,
      topics.map(({ name }) => name),
    );
    for (const [topic, settings] of found) {
      if (settings instanceof KafkaError) this.#add('error', [unreadableSettings(topic, settings)]);
      else {
        if (settings.some(({ name, value }) => name === 'remote.storage.enable' && isTrue(value)))
          this.#tiered.add(topic);
        const { configs, findings } = copiedSettings(topic, settings, new Map());
        this.#add('warning', [...findings, ...schemasLeftOut(topic, configs, this.#options.scope)]);
      }
    }
  }

  async #records(topics: readonly SourceTopic[]): Promise<CheckedTopic[]> {
    const { source, onProgress } = this.#options;
    const partitions = partitionsOfTopics(topics);
    // Read stable offsets after the ends, so that only an open transaction can make them lower.
    const starts = await offsetsAt(source, partitions, EARLIEST);
    const ends = await offsetsAt(source, partitions, LATEST);
    const stable = await offsetsAt(source, partitions, LATEST, { isStable: true });
    const sizes = await partitionSizes(source, partitions);
    const limiter = new Limiter(PARTITIONS_AT_ONCE);
    let done = 0;
    const checkTopic = async (topic: SourceTopic): Promise<CheckedTopic> => {
      const bits = topic.topicAuthorizedOperations;
      const mayRead = bits === OPERATIONS_NOT_ASKED || (bits & (1 << AclOperation.Read)) !== 0;
      if (!mayRead) this.#note('error', 'rights', topic.name, 'the login at the source lacks Read on the topic');
      const checked = {
        topic: topic.name,
        partitions: topic.partitions.length,
        offsets: 0,
        sizeBytes: 0 as number | null,
      };
      const checkPartition = async (each: (typeof partitions)[number]): Promise<void> => {
        const [key, subject] = [partitionKey(each), `${each.topic}-${each.partition}`];
        const size = sizes.get(key);
        const isUnmeasured = size?.remoteSizeBytes === null && this.#tiered.has(each.topic);
        if (isUnmeasured) this.#unmeasured.add(each.topic);
        const bytes = size === undefined || isUnmeasured ? null : Math.max(size.sizeBytes, size.remoteSizeBytes ?? 0);
        checked.sizeBytes = bytes === null || checked.sizeBytes === null ? null : checked.sizeBytes + bytes;
        await this.#part('error', 'topic', subject, async () => {
          const [start, end, stableEnd] = [starts, ends, stable].map((offsets) => {
            const offset = offsets.get(key);
            if (typeof offset !== 'number') throw offset;
            return offset;
          }) as [number, number, number];
          checked.offsets += end - start;
          if (stableEnd < end)
            this.#note(
              'warning',
              'transaction',
              subject,
              `a transaction is open from offset ${stableEnd}: the copy and a promotion wait for its end`,
            );
          const format = mayRead && end > start ? await oldestFormat(source, each, start) : undefined;
          if (format !== undefined && format < batchHeader.MAGIC)
            this.#note(
              'error',
              'format',
              subject,
              `its oldest records have message format ${format}, from before Kafka 0.11: delete them at the source, or produce them again`,
            );
        });
        onProgress(++done, partitions.length);
      };
      await Promise.all(partitionsOfTopics([topic]).map((each) => limiter.run(() => checkPartition(each))));
      return checked;
    };
    return Promise.all(topics.map(checkTopic));
  }

  async #groups(): Promise<number> {
    const { source, scope } = this.#options;
    if (scope.groups.length === 0) return 0;
    if (!(await mayOnCluster(source, AclOperation.Describe))) this.#add('error', [groupsNotListed]);
    const { groups, silent } = await selectedGroups(source, scope.groups);
    for (const node of silent)
      this.#note('error', 'group', `groups of ${node}`, 'that broker of the source does not answer');
    const { brokers } = await source.metadata([]);
    if (brokers.some(({ host }) => EVENT_HUBS.test(host)) && scope.groups.some((pattern) => pattern.includes('*')))
      this.#note(
        'warning',
        'group',
        'groups',
        'Event Hubs lists only groups with members: name the others in --groups',
      );
    const isCopied = topicTest(scope);
    const limiter = new Limiter(PARTITIONS_AT_ONCE);
    await Promise.all(
      groups.map(async (name) => {
        const { group, isShare } = name;
        if (isShare)
          this.#note(
            'warning',
            'group',
            group,
            'of a share group only the start offsets are copied: records behind them are delivered again, also acknowledged ones',
          );
        const offsets = await limiter.run(() => this.#part('error', 'group', group, () => offsetsOf(source, name)));
        const topics = [...new Set(offsets?.map(({ topic }) => topic))];
        const others = topics.filter((topic) => !isCopied(topic));
        if (others.length > 0 && others.length < topics.length)
          this.#note(
            'warning',
            'group',
            group,
            `it also has offsets in ${listed(others)}, which the link leaves out: its members move only together, so add what they read`,
          );
      }),
    );
    return groups.length;
  }

  async #acls(topics: readonly SourceTopic[], others: ReadonlySet<string>): Promise<number> {
    const { source, here, scope } = this.#options;
    if (!scope.acls) return 0;
    const theirs = (await aclsOf(source)) ?? [];
    const ours = await aclsOf(here).catch((error: unknown) => {
      if (theirs.length > 0) throw error;
      return [];
    });
    const copies = topics.map(({ name }) => name).filter((name) => !others.has(name));
    const open = copies.filter((name) => ![...theirs, ...(ours ?? [])].some((acl) => isAboutTopic(acl, name)));
    if (ours !== undefined && open.length > 0)
      this.#note(
        'warning',
        'acl',
        listed(open),
        'no ACL covers them: if the source lets everyone use such topics and their groups (allow.everyone.if.no.acl.found, as on Amazon MSK), add ACLs here',
      );
    const { copied, findings } = chooseAcls(theirs, ours ?? [], scope, { copies, others: [...others] });
    if (ours !== undefined) this.#add('warning', findings);
    else if (copied.length + findings.length > 0) this.#add('warning', [aclsWithoutAuthorizer(theirs.length)]);
    return copied.length;
  }
}

function isAboutTopic({ resourceType, resourceName, patternType }: AclRule, topic: string): boolean {
  if (resourceType !== AclResource.Topic) return false;
  return patternType === PatternType.Prefixed ? topic.startsWith(resourceName) : [topic, '*'].includes(resourceName);
}

/** Free disk space of all nodes; null if one does not know it, as with data in memory. */
async function freeBytesOf(client: KafkaClient): Promise<number | null> {
  const { brokers } = await client.metadata([]);
  const free = new Map<string, number>();
  for (const broker of brokers) {
    const { errorCode, results } = await (await client.broker(broker)).ask(describeLogDirsApi, { topics: [] });
    if (errorCode !== 0) throw new KafkaError(errorCode);
    // The event loops of a node, and nodes on one machine, share a disk.
    for (const { totalBytes, usableBytes } of results) free.set(`${broker.host} ${totalBytes}`, usableBytes);
  }
  const all = [...free.values()];
  return all.length === 0 || all.some((bytes) => bytes < 0) ? null : all.reduce((sum, bytes) => sum + bytes, 0);
}
