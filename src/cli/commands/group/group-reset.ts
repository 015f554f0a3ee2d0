import { counted } from '../../../base/index.ts';
import {
  type CommittedOffset,
  chosenPartitions,
  commitOffsets,
  committedOffsets,
  type KafkaClient,
  type OffsetTarget,
  partitionKey,
  planOffsets,
  skippedBy,
  type TopicPartition,
} from '../../../client/index.ts';
import { moment } from '../../arguments.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { UsageError } from '../../failure.ts';
import { confirmOnTerminal } from '../../output/confirm.ts';
import { note, printRecords } from '../../output/output.ts';

export interface ResetOptions extends GlobalOptions {
  readonly topic: string;
  readonly partitions?: readonly number[];
  readonly toEarliest?: boolean;
  readonly toLatest?: boolean;
  readonly toOffset?: number;
  readonly toTime?: string;
  readonly shiftBy?: number;
  readonly backBy?: number;
  readonly dryRun?: boolean;
  readonly yes?: boolean;
}

/** Reads and writes the offsets of one type of group. */
export interface GroupOffsets {
  readonly read: (
    client: KafkaClient,
    group: string,
    chosen: readonly TopicPartition[],
  ) => Promise<readonly CommittedOffset[]>;
  readonly write: (
    client: KafkaClient,
    group: string,
    topic: string,
    rows: readonly { readonly partition: number; readonly after: number }[],
  ) => Promise<void>;
}

/** `chronik group reset-offsets NAME --topic TOPIC --to-…` */
export async function resetOffsets(
  name: string,
  options: ResetOptions,
  offsets: GroupOffsets = { read: committedOffsets, write: commitOffsets },
): Promise<void> {
  const target = parseTarget(options);
  await withKafka(options, async (client) => {
    const partitions = await chosenPartitions(client, options.topic, options.partitions);
    const committed = await offsets.read(client, name, partitions);
    const before = new Map(committed.map((each) => [partitionKey(each), each.committed]));
    const planned = await planOffsets(client, partitions, target, before);
    const rows = planned.map(({ topic, partition, before, after }) => ({ topic, partition, before, after }));
    const skipped = skippedBy(planned);
    if (skipped > 0) note(`this moves ${name} forward, so that it never reads ${counted(skipped, 'record')}`);
    if (skipped > 0 && options.dryRun !== true) await confirmOnTerminal('skip them?', options);
    if (options.dryRun !== true) await offsets.write(client, name, options.topic, rows);
    printRecords(options.output, rows, ['topic', 'partition', 'before', 'after']);
    if (options.dryRun === true) note('nothing was changed (--dry-run)');
  });
}

/** Parses the target of the reset; exactly one must be given. */
function parseTarget({ toEarliest, toLatest, toOffset, toTime, shiftBy, backBy }: ResetOptions): OffsetTarget {
  const given = [toEarliest, toLatest, toOffset, toTime, shiftBy, backBy].filter((each) => each !== undefined);
  if (given.length !== 1)
    throw new UsageError('give one of --to-earliest, --to-latest, --to-offset, --to-time, --shift-by, --back-by');
  if (toEarliest === true) return { to: 'earliest' };
  if (toLatest === true) return { to: 'latest' };
  if (toOffset !== undefined) return { to: 'offset', offset: toOffset };
  if (shiftBy !== undefined) return { to: 'shift', by: shiftBy };
  if (backBy !== undefined) return { to: 'back', byMs: backBy };
  return { to: 'time', timestampMs: parseTime(toTime ?? '') };
}

export function parseTime(text: string): number {
  const timestampMs = moment(text, Date.now());
  if (timestampMs === undefined)
    throw new UsageError(`"${text}" is no time: use an ISO date, milliseconds since 1970, or an age such as 2h`);
  return timestampMs;
}
