import { HttpError } from '../../../base/index.ts';
import {
  addedPartitions,
  chosenPartitions,
  committedOffsets,
  ExplainedError,
  existingTopics,
  type KafkaClient,
  noGroup,
  type OffsetTarget,
  type PlannedOffset,
  partitionKey,
  planOffsets,
  shareOffsets,
  type TopicPartition,
} from '../../../client/index.ts';
import type { GroupReading } from '../../../diagnosis/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';

/** A requested offset change: the partitions and their target. */
export interface OffsetChange {
  /** Default: all topics that the group reads. */
  readonly topic?: string;
  /** Default: all partitions of the topic. */
  readonly partitions?: readonly number[];
  readonly to: 'earliest' | 'latest' | 'offset' | 'time' | 'shift' | 'back' | 'group';
  readonly offset?: number;
  readonly timestampMs?: number;
  readonly by?: number;
  readonly byMs?: number;
  readonly group?: string;
}

export const offsetChangeSchema = {
  type: 'object',
  required: ['to'],
  additionalProperties: false,
  properties: {
    topic: { type: 'string', maxLength: 249, description: 'without it: all topics that the group reads' },
    partitions: { type: 'array', minItems: 1, maxItems: 100_000, items: { type: 'integer', minimum: 0 } },
    to: { enum: ['earliest', 'latest', 'offset', 'time', 'shift', 'back', 'group'] },
    offset: { type: 'integer', minimum: 0, maximum: Number.MAX_SAFE_INTEGER, description: 'with to=offset' },
    timestampMs: { type: 'integer', minimum: 0, maximum: 8.64e15, description: 'with to=time: since 1970' },
    by: {
      type: 'integer',
      minimum: Number.MIN_SAFE_INTEGER,
      maximum: Number.MAX_SAFE_INTEGER,
      description: 'with to=shift: forward, or back if negative',
    },
    byMs: {
      type: 'integer',
      minimum: 0,
      maximum: 8.64e15,
      description: 'with to=back: how long before the record that was read last',
    },
    group: { type: 'string', description: 'with to=group: whose offsets to copy' },
  },
} as const;

const TARGET_OF_FIELD = [
  ['offset', 'offset'],
  ['timestampMs', 'time'],
  ['by', 'shift'],
  ['byMs', 'back'],
  ['group', 'group'],
] as const;

/** The new offsets of all partitions of a change, also of those that stay where they are. */
export async function planChange(
  client: KafkaClient,
  { partitions: known, description }: GroupReading,
  change: OffsetChange,
): Promise<readonly PlannedOffset[]> {
  for (const [field, to] of TARGET_OF_FIELD)
    if (change[field] !== undefined && change.to !== to)
      throw new HttpError(400, `"${field}" has no effect with to=${change.to}: remove it, or use to=${to}`);
  const committed = new Map(
    known.flatMap((each) => (each.committed === null ? [] : [[partitionKey(each), each.committed] as const])),
  );
  const isShare = description.type === 'share';
  const all = async () => (isShare ? allOfTheirTopics(client, known) : known);
  const chosen = await (change.topic === undefined ? all() : chosenPartitions(client, change.topic, change.partitions));
  if (isShare) for (const each of addedPartitions(known, chosen)) committed.set(partitionKey(each), 0);
  if (change.topic === undefined && change.partitions !== undefined)
    throw new HttpError(400, 'partitions need a topic: say which one they belong to');
  if (chosen.length === 0) throw new HttpError(409, 'the group reads no topic yet: choose one');
  if (change.to === 'group') return copied(client, chosen, needed(change.group, 'group'), committed);
  // A partition without a commit has no offset to shift; the others can still move.
  const movable =
    (change.to === 'shift' || change.to === 'back') && chosen.length > 1
      ? chosen.filter((each) => committed.has(partitionKey(each)))
      : chosen;
  return planOffsets(client, movable, targetOf(change), committed);
}

async function allOfTheirTopics(client: KafkaClient, known: readonly TopicPartition[]): Promise<TopicPartition[]> {
  const names = [...new Set(known.map(({ topic }) => topic))];
  const topics = await existingTopics(client, names);
  return names.flatMap((topic, at) => topics[at]!.partitions.map((_, partition) => ({ topic, partition })));
}

function targetOf({ to, offset, timestampMs, by, byMs }: OffsetChange): OffsetTarget {
  if (to === 'offset') return { to, offset: needed(offset, 'offset') };
  if (to === 'time') return { to, timestampMs: needed(timestampMs, 'timestampMs') };
  if (to === 'shift') return { to, by: needed(by, 'by') };
  if (to === 'back') return { to, byMs: needed(byMs, 'byMs') };
  return { to: to === 'earliest' ? 'earliest' : 'latest' };
}

function needed<Value>(value: Value | undefined, name: string): Value {
  if (value === undefined) throw new HttpError(400, `"${name}" is missing: it says where the offsets go`);
  return value;
}

/** The offsets of another group, for the partitions where it has some. */
async function copied(
  client: KafkaClient,
  chosen: readonly TopicPartition[],
  source: string,
  committed: ReadonlyMap<string, number>,
): Promise<PlannedOffset[]> {
  const offsets = await committedOffsets(client, source);
  const found = offsets.length > 0 ? offsets : await shareOffsets(client, source, chosen).catch(() => []);
  if (found.length === 0) throw noGroup(source);
  const theirs = new Map(found.map((each) => [partitionKey(each), each.committed]));
  const common = chosen.filter((each) => theirs.has(partitionKey(each)));
  if (common.length === 0)
    throw new ExplainedError(
      ErrorCode.INVALID_REQUEST,
      `${source} has no offsets of these partitions: choose a group that reads the same topic`,
    );
  const bounds = await planOffsets(client, common, { to: 'latest' }, committed);
  return bounds.map((each) => {
    const after = Math.min(Math.max(theirs.get(partitionKey(each))!, each.logStartOffset), each.endOffset);
    return { ...each, after };
  });
}
