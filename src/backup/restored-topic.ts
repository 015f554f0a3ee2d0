import { ZERO_UUID } from '../base/index.ts';
import {
  changeSettings,
  createTopics,
  describeSettings,
  type KafkaClient,
  KafkaError,
  ResourceType,
  type Setting,
  SOURCE_TOPIC,
  topicRefusal,
} from '../client/index.ts';
import { CLOSED, describedValue, isTrue, RESTORE_POINT } from '../config/index.ts';
import { ErrorCode, type MetadataResponseTopic } from '../protocol/index.ts';
import {
  type KeptRetention,
  keptRetention,
  lowersLimit,
  RETENTION_SETTINGS,
  type RetentionDefaults,
  retentionNotes,
} from '../recovery-points/index.ts';
import { BackupError } from './errors.ts';
import type { TopicNote } from './notes.ts';
import { type Extent, protectRecords } from './restored-retention.ts';
import { ownSettings, settingDifferences } from './setting-differences.ts';
import { targetsOf } from './targets.ts';

/** Retention is disabled during a restore, since deleting old records would prevent resuming it. */
const WHILE_RESTORING = { 'retention.ms': '-1', 'retention.bytes': '-1' };
const MIN_LAG = 'min.compaction.lag.ms';
const MAX_LAG = 'max.compaction.lag.ms';
/** Settings that are valid only in relation to others. Without them, no record is deleted sooner. */
const BOUNDED_SETTINGS = ['local.retention.ms', 'local.retention.bytes', MAX_LAG];
const UNITS_MS = { days: 86_400_000, hours: 3_600_000, minutes: 60_000, seconds: 1_000 };

type Settings = Readonly<Record<string, string>>;

export interface TopicTarget {
  readonly name: string;
  readonly saved: Settings;
  /** Settings from the user, which override saved ones. */
  readonly given: Settings;
  /** -1: the saved replication factor, limited to the number of brokers. */
  readonly replicationFactor: number;
  /** The saved records from these offsets on, by partition; from the first one where there is none. */
  readonly extentFrom: (offsets: readonly number[]) => Promise<Extent>;
  /** The user has asked for the records that the saved topic had deleted or compacted. */
  readonly wantsDeleted: boolean;
  readonly onNote: (text: string) => void;
}

export interface PreparedTopic {
  readonly topicId: string;
  /** Whether it was created just now, and closed to clients. */
  readonly isClosed: boolean;
  /** Applies the settings that keep records. Call it once the topic is known to have no foreign records. */
  begin(): Promise<void>;
  /** Applies the topic's final settings, after its records and groups are restored. */
  complete(): Promise<void>;
}

/** Creates the topic for a backup unless it exists. One without records and settings is treated like a new one. */
async function findOrMake(client: KafkaClient, note: TopicNote, target: TopicTarget) {
  const { topics, brokers } = await client.metadata([target.name]);
  const existing = topics.find((topic) => topic.errorCode === ErrorCode.NONE);
  if (existing === undefined)
    return { ...(await createTopic(client, note, brokers.length, target)), isMade: true, isSaved: false };
  checkExisting(existing, note, target);
  const isSaved = existing.topicId === note.topicId;
  const adopted = isSaved ? undefined : await adoptBlankTopic(client, existing, target);
  const asItIs = { topicId: existing.topicId, settings: { ...target.saved, ...target.given }, isClosed: false };
  return { ...(adopted ?? asItIs), isMade: adopted !== undefined, isSaved };
}

/** Gives a backup its topic, and plans the settings of that. */
export async function prepareTopic(client: KafkaClient, note: TopicNote, target: TopicTarget): Promise<PreparedTopic> {
  const { name, saved, given, onNote } = target;
  const { topicId, settings: chosen, isClosed, isMade, isSaved } = await findOrMake(client, note, target);
  const resource = { resourceType: ResourceType.Topic, resourceName: name };
  const own = await client.retry(async () => {
    await awaitTopic(client, name, topicId);
    return (await describeSettings(client, [resource], null, true))[0]!;
  });
  const present = (setting: string): string | undefined =>
    own.find((each) => each.name === setting)?.value ?? undefined;
  const refuseReadOnly = (): void => {
    if ((present('remote.source') ?? '') !== '')
      throw new BackupError(`${name} is attached or being restored, and is read-only. Choose another name with --as`);
  };
  // The saved topic itself may need no records.
  if (!isSaved) refuseReadOnly();
  const defaults = defaultsOf(own);
  const kept = retentionFor(note, chosen, defaults, given);
  const needed = { ...kept.known, ...kept.unknown };
  const isRestoring = isMade || (!isSaved && isLeftByRestore(own, saved, { ...chosen, ...needed }));
  // Keep the settings of an existing topic, whether empty or restored before, since its owner chose them.
  const temporary = isRestoring ? Object.keys(WHILE_RESTORING) : [];
  const added = isRestoring ? needed : {};
  if (isRestoring) for (const { text } of retentionNotes([[name, kept]])) onNote(text);
  const raised = raisedMaxLag(added, present(MAX_LAG), target);
  const settings = { ...chosen, ...added };
  const wanted = {
    ...added,
    ...raised,
    ...Object.fromEntries(temporary.flatMap((each) => (each in settings ? [[each, settings[each]!]] : []))),
    ...(isMade ? {} : given),
  };
  const limit = (setting: string): number =>
    Number(wanted[setting] ?? (isRestoring ? defaults[setting] : present(setting)));
  const policy = wanted['cleanup.policy'] ?? present('cleanup.policy') ?? 'delete';
  const remove = temporary.filter((setting) => !(setting in wanted));
  // Retention and compaction begin with the first record. Lower limits wait, as they would prevent resuming.
  const isEarly = ([setting, value]: [string, string]): boolean =>
    [...RETENTION_SETTINGS, MAX_LAG].includes(setting) &&
    !temporary.includes(setting) &&
    !lowersLimit(setting, value, present(setting));
  const early = Object.entries(wanted).filter(isEarly);
  const late = Object.entries(wanted).filter((each) => !isEarly(each));
  const change = async (set: [string, string][], reset: string[]): Promise<void> => {
    await confirmTopic(client, name, topicId);
    if (set.length + reset.length > 0) await changeSettings(client, resource, set, reset);
  };
  const protection = async (filled: readonly { readonly endOffset: number }[]): Promise<Settings> => {
    const limits = { ms: limit('retention.ms'), bytes: limit('retention.bytes') };
    if (!policy.includes('delete') || (limits.ms < 0 && limits.bytes < 0)) return {};
    const extent = await target.extentFrom(filled.map(({ endOffset }) => endOffset));
    return protectRecords(extent, limits, { ...target, mayRaise: isRestoring });
  };
  const complete = async (): Promise<void> => {
    const higher = isRestoring ? await protection([]) : {};
    await change(
      Object.entries({ ...Object.fromEntries(late), ...higher }),
      remove.filter((setting) => !(setting in higher)),
    );
  };
  const begin = async (): Promise<void> => {
    refuseReadOnly();
    // The owner of an existing topic has chosen its limits, and they apply from the first record on.
    if (!isRestoring) await protection(await targetsOf(client, name, note.partitions));
    if (policy.includes('compact') && target.wantsDeleted && !('cleanup.policy' in given))
      onNote(
        `${name} is compacted (cleanup.policy), so the earlier values of each key are removed again after the restore. To keep them, add --config cleanup.policy=delete`,
      );
    const changes = { ...Object.fromEntries(remove.map((setting) => [setting, null])), ...wanted };
    if (!isMade)
      noteDifferences(target, settingDifferences(own, changes, { ...needed, ...saved }, note.retentionDefaults ?? {}));
    await change(early, []);
  };
  return { topicId, isClosed, begin, complete };
}

function noteDifferences({ name, onNote }: TopicTarget, differences: readonly string[]): void {
  if (differences.length === 0) return;
  onNote(
    `${name} exists, and keeps settings that differ from the saved ones: ${differences.join('; ')}. "chronik config set topic:${name}" changes them`,
  );
}

/** The maximum compaction lag that the `added` minimum needs, if the `present` one is too low and none is given. */
function raisedMaxLag(added: Settings, present: string | undefined, { name, given, onNote }: TopicTarget): Settings {
  const minLag = added[MIN_LAG];
  if (minLag === undefined || MAX_LAG in given || Number(minLag) <= Number(present ?? minLag)) return {};
  onNote(maxLagNote(name, minLag));
  return { [MAX_LAG]: minLag };
}

function maxLagNote(topic: string, value: string): string {
  return `${topic} gets ${MAX_LAG}=${value}, since that must not be below its ${MIN_LAG}`;
}

/**
 * Whether a topic has the retention of an interrupted restore: no limits, and otherwise what is `saved` or `planned`.
 * The limits alone prove nothing, since an owner may have chosen them.
 */
function isLeftByRestore(settings: readonly Setting[], saved: Settings, planned: Settings): boolean {
  const temporary: Settings = WHILE_RESTORING;
  return RETENTION_SETTINGS.every((name) => {
    const value = settings.find((each) => each.name === name && each.configSource === SOURCE_TOPIC)?.value;
    const parsed = (text?: string | null) => text && describedValue(ResourceType.Topic, name, text);
    return (name in temporary ? [temporary] : [saved, planned]).some((each) => parsed(each[name]) === parsed(value));
  });
}

/** Returns the settings that keep this cluster's defaults from deleting what the saved topic kept. */
function retentionFor(
  { retentionDefaults = {} }: TopicNote,
  settings: Settings,
  defaults: RetentionDefaults,
  given: Settings,
): KeptRetention {
  // A limit from the user is meant to apply, also if the former policy is unknown.
  const isLimited = Object.keys(WHILE_RESTORING).some((limit) => Number(given[limit]) >= 0);
  const former = isLimited ? { 'cleanup.policy': 'delete', ...retentionDefaults } : retentionDefaults;
  return keptRetention(settings, former, defaults);
}

function checkExisting(existing: MetadataResponseTopic, { topicId, partitions }: TopicNote, target: TopicTarget): void {
  const { name, replicationFactor, onNote } = target;
  const isSaved = existing.topicId === topicId;
  // A cluster that was restored from an earlier snapshot has the id, but not the partitions that were added later.
  if (isSaved && existing.partitions.length < partitions) {
    throw new BackupError(
      `${name} has ${existing.partitions.length} partitions; its backup has ${partitions}. Run "chronik topic alter ${name} --partitions ${partitions}" and restore again, or choose another name with --as`,
    );
  }
  if (!isSaved && existing.partitions.length !== partitions) {
    const advice =
      existing.partitions.length < partitions
        ? `. If a client has created it, and it is empty, run "chronik topic alter ${name} --partitions ${partitions}" instead`
        : '';
    throw new BackupError(
      `${name} exists with ${existing.partitions.length} partitions; its backup has ${partitions}. Choose another name with --as${advice}`,
    );
  }
  const replicas = existing.partitions[0]!.replicaNodes.length;
  if (replicationFactor > 0 && replicationFactor !== replicas)
    onNote(`${name} exists with ${replicas} replicas, so --replication-factor has no effect`);
}

/** A topic that has got the saved settings, as far as the cluster accepts them. */
interface MadeTopic extends Pick<PreparedTopic, 'topicId' | 'isClosed'> {
  readonly settings: Settings;
}

/**
 * Gives the saved settings to a topic that has neither records nor settings, as when a client has created it
 * automatically. Undefined for other topics, and if the user may not alter it.
 */
async function adoptBlankTopic(
  client: KafkaClient,
  { topicId, partitions }: MetadataResponseTopic,
  target: TopicTarget,
): Promise<MadeTopic | undefined> {
  const resource = { resourceType: ResourceType.Topic, resourceName: target.name };
  if (ownSettings((await describeSettings(client, [resource]))[0]!).length > 0) return undefined;
  if ((await targetsOf(client, target.name, partitions.length)).some(({ endOffset }) => endOffset > 0))
    return undefined;
  const refusalOf: RefusalOf = (some) =>
    changeSettings(client, resource, some, [], true).then(
      () => undefined,
      (error: unknown) => {
        if (error instanceof KafkaError && error.is(ErrorCode.INVALID_CONFIG)) return error.message;
        throw error;
      },
    );
  try {
    const { settings, isClosed, whileRestoring } = await firstSettings(target, refusalOf);
    await confirmTopic(client, target.name, topicId);
    await changeSettings(client, resource, whileRestoring, []);
    return { topicId, settings, isClosed };
  } catch (error) {
    if (error instanceof KafkaError && error.is(ErrorCode.TOPIC_AUTHORIZATION_FAILED)) return undefined;
    throw error;
  }
}

/** Resolves with the reason if the cluster would refuse these settings. */
type RefusalOf = (some: readonly (readonly [string, string])[]) => Promise<string | undefined>;

/** The settings that a topic gets in the end, and those with which it begins. */
async function firstSettings({ name, saved, given, onNote }: TopicTarget, refusalOf: RefusalOf) {
  // A table would outlive a topic that is restored only for a look, and would count its deleted offsets as missed.
  const { 'iceberg.enable': hadTable, ...others } = saved;
  if (isTrue(hadTable) && !('iceberg.enable' in given))
    onNote(`${name} is restored without iceberg.enable=true: set it afterwards to get a new table`);
  const settings = await acceptedSettings(name, refusalOf, others, given, onNote);
  // Below feature level 9, a cluster refuses the mark.
  const isClosed = (await refusalOf([[RESTORE_POINT, CLOSED]])) === undefined;
  const mark: Settings = isClosed ? { [RESTORE_POINT]: CLOSED } : {};
  return { settings, isClosed, whileRestoring: Object.entries({ ...settings, ...WHILE_RESTORING, ...mark }) };
}

async function createTopic(
  client: KafkaClient,
  { partitions, replicationFactor: savedFactor }: TopicNote,
  brokers: number,
  target: TopicTarget,
): Promise<MadeTopic> {
  const { name, replicationFactor: wantedFactor, onNote } = target;
  let factor = wantedFactor > 0 ? wantedFactor : savedFactor > 0 ? Math.min(savedFactor, brokers) : -1;
  // Clients see each event loop of a node as a broker, but the node can hold only one replica.
  for (; wantedFactor < 1 && factor > 1; factor--) {
    const [result] = await createTopics(client, [{ name, partitions, replicationFactor: factor, settings: [] }], true);
    if (result!.errorCode !== ErrorCode.INVALID_REPLICATION_FACTOR) break;
  }
  if (wantedFactor < 1 && factor < savedFactor)
    onNote(
      `${name} gets ${factor} ${factor === 1 ? 'replica' : 'replicas'} instead of ${savedFactor}: no more nodes are running. "chronik cluster rebalance --replication-factor ${savedFactor}" adds the others later`,
    );
  const topic = { name, partitions, replicationFactor: factor };
  const { settings, isClosed, whileRestoring } = await firstSettings(target, async (some) => {
    const [result] = await createTopics(client, [{ ...topic, settings: some }], true);
    if (result!.errorCode === ErrorCode.INVALID_CONFIG) return result!.errorMessage ?? 'it is refused';
    if (result!.errorCode !== ErrorCode.NONE) throw topicRefusal(result!);
    return undefined;
  });
  const [result] = await createTopics(client, [{ ...topic, settings: whileRestoring }]);
  if (result!.errorCode !== ErrorCode.NONE) throw topicRefusal(result!);
  return { topicId: await client.retry(() => awaitTopic(client, name, result!.topicId)), settings, isClosed };
}

/** Throws BackupError if another topic has taken the name. Records, settings and offsets can be sent only by name. */
export function confirmTopic(client: KafkaClient, name: string, topicId: string): Promise<void> {
  return client.retry(async () => {
    const [topic] = (await client.metadata([name])).topics;
    if (topic?.errorCode !== ErrorCode.NONE)
      throw new KafkaError(topic?.errorCode ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, undefined, name);
    if (topic.topicId !== topicId)
      throw new BackupError(`${name} was deleted and created again during the restore: repeat the restore`);
  });
}

/** Returns the id of a new topic. Throws a retriable error while the responding broker does not know the topic yet. */
async function awaitTopic(client: KafkaClient, name: string, topicId: string | undefined): Promise<string> {
  const [topic] = (await client.metadata([name])).topics;
  const isSame = topicId === undefined || topicId === ZERO_UUID || topic?.topicId === topicId;
  if (topic?.errorCode === ErrorCode.NONE && isSame) return topic.topicId;
  throw new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE, undefined, name);
}

/** The values that a topic would have without its own settings. Brokers may configure times in minutes or hours. */
function defaultsOf(settings: readonly Setting[]): RetentionDefaults {
  return Object.fromEntries(
    settings.flatMap(({ name, synonyms }) => {
      const first = synonyms.find(({ source, value }) => source !== SOURCE_TOPIC && value !== null);
      if (first === undefined || !RETENTION_SETTINGS.includes(name)) return [];
      const unit = Object.entries(UNITS_MS).find(([suffix]) => first.name.endsWith(suffix));
      return [[name, unit === undefined ? first.value! : String(Number(first.value) * unit[1])]];
    }),
  );
}

/**
 * The user's settings, and the saved ones that this cluster accepts: the backup may come from a cluster or release that
 * supports others. Throws BackupError if one of the user's is refused.
 */
async function acceptedSettings(
  topic: string,
  refusalOf: RefusalOf,
  saved: Settings,
  given: Settings,
  onNote: (text: string) => void,
): Promise<Settings> {
  const settings = { ...saved, ...given };
  if ((await refusalOf(Object.entries(settings))) === undefined) return settings;
  const accepted = Object.entries(given);
  const givenRefusal = await refusalOf(accepted);
  if (givenRefusal !== undefined)
    throw new BackupError(`${topic} is not restored, because --config is refused: ${givenRefusal}`);
  accepted.push(...(await lagsAboveDefault(topic, saved, given, refusalOf, onNote)));
  const others = Object.entries(saved).filter(([name]) => !accepted.some(([each]) => each === name));
  const isBounded = ([name]: readonly [string, string]): boolean => BOUNDED_SETTINGS.includes(name);
  for (const setting of [...others.filter((each) => !isBounded(each)), ...others.filter(isBounded)]) {
    const refusal = await refusalOf(isBounded(setting) ? [...accepted, setting] : [setting]);
    if (refusal === undefined) accepted.push(setting);
    else onNote(`${topic} is restored without ${setting.join('=')}: ${refusal}`);
  }
  return Object.fromEntries(accepted);
}

/** Both compaction lags, if the saved minimum is refused on its own. Dropping it would compact records sooner. */
async function lagsAboveDefault(
  topic: string,
  saved: Settings,
  given: Settings,
  refusalOf: RefusalOf,
  onNote: (text: string) => void,
): Promise<[string, string][]> {
  const minLag = saved[MIN_LAG];
  if (minLag === undefined || MIN_LAG in given || (await refusalOf([[MIN_LAG, minLag]])) === undefined) return [];
  if (MAX_LAG in given) return [[MIN_LAG, minLag]];
  const maxLag = Number(saved[MAX_LAG]) >= Number(minLag) ? saved[MAX_LAG] : undefined;
  if (maxLag === undefined) onNote(maxLagNote(topic, minLag));
  return Object.entries({ [MIN_LAG]: minLag, [MAX_LAG]: maxLag ?? minLag });
}
