import { HttpError } from '../../../base/index.ts';
import {
  commitOffsets,
  type GroupMember,
  type KafkaClient,
  type PlannedOffset,
  skippedBy,
  writeShareOffsets,
} from '../../../client/index.ts';
import type { Decoder } from '../../../decoding/index.ts';
import { memberName, readGroup } from '../../../diagnosis/index.ts';
import type { NodeFacts, WebServices } from '../../api/index.ts';
import { chronikCommand, counted, listed } from '../preview.ts';
import { partitionRanges, roughly } from '../words.ts';
import { type OffsetChange, planChange } from './offset-plan.ts';
import { recordAt } from './record-preview.ts';

/** Maximum partitions in a preview, and maximum records shown at their new offsets. */
const SHOWN_MAX = 1_000;
const RECORDS_MAX = 20;

/** Previews an offset change, with the record at each new offset. */
export async function previewChange(
  { kafka, node }: WebServices,
  decoder: Decoder,
  group: string,
  change: OffsetChange,
) {
  const reading = await readGroup(kafka, group);
  const { type, members } = reading.description;
  const moved = toWrite(type, await planChange(kafka, reading, change));
  const records = await Promise.all(
    moved.map((each, index) =>
      index < RECORDS_MAX && each.after < each.endOffset ? recordAt(kafka, decoder, each, each.after) : null,
    ),
  );
  const skipped = await Promise.all(moved.slice(0, RECORDS_MAX).map((each) => firstSkipped(kafka, decoder, each)));
  return {
    effects: effectsOf(type, moved),
    warnings: warningsOf(moved, change),
    ...(skippedBy(moved) > 0 ? { confirm: group } : {}),
    ...(members.length === 0 ? {} : { refusal: howToStop(group, type, members) }),
    command: commandsOf(node.facts, group, type, change, moved),
    changeCount: moved.length,
    changes: moved
      .slice(0, SHOWN_MAX)
      .map((each, index) => ({ ...each, record: records[index] ?? null, firstSkipped: skipped[index] ?? null })),
  };
}

/** The first record that the group will never read; null if the change skips none. */
async function firstSkipped(kafka: KafkaClient, decoder: Decoder, change: PlannedOffset) {
  if (change.before === null || change.before >= change.after) return null;
  const record = await recordAt(kafka, decoder, change, change.before);
  return record !== null && record.offset < change.after ? record : null;
}

/** Sets the offsets. The coordinator refuses while the group has members, regardless of an earlier preview. */
export async function changeOffsets({ kafka }: WebServices, group: string, change: OffsetChange) {
  const reading = await readGroup(kafka, group);
  const { type, members } = reading.description;
  if (members.length > 0) throw new HttpError(409, howToStop(group, type, members));
  const moved = toWrite(type, await planChange(kafka, reading, change));
  const write = type === 'share' ? writeShareOffsets : commitOffsets;
  const done: string[] = [];
  for (const [topic, rows] of Map.groupBy(moved, (each) => each.topic)) {
    try {
      await write(kafka, group, topic, rows);
    } catch (error) {
      // Each topic is a separate request, so earlier ones stay changed.
      if (done.length > 0 && error instanceof Error) error.message += `; ${listed(done)} is changed already`;
      throw error;
    }
    done.push(topic);
  }
  return { changes: moved.map(({ topic, partition, before, after }) => ({ topic, partition, before, after })) };
}

/** A share group's reset also clears acknowledgements and delivery counts, so it matters where the offset stays. */
function toWrite(type: string, planned: readonly PlannedOffset[]): PlannedOffset[] {
  return planned.filter(({ before, after }) => type === 'share' || before !== after);
}

function effectsOf(type: string, moved: readonly PlannedOffset[]): string[] {
  const effects = [...Map.groupBy(moved, ({ topic }) => topic)].flatMap(([topic, all]) => {
    const place =
      all.length === 1 ? `${topic}-${all[0]!.partition}` : `${counted(all.length, 'partition')} of ${topic}`;
    const [again, skipped] = [all.reduce(sumAgain, 0), skippedBy(all)];
    const fresh = all.filter(({ before }) => before === null);
    return [
      ...(again > 0 ? [`${place}: ${counted(again, 'record')} ${again === 1 ? 'is' : 'are'} read again`] : []),
      ...(skipped > 0 ? [`${place}: ${counted(skipped, 'record')} ${skipped === 1 ? 'is' : 'are'} skipped`] : []),
      ...(again + skipped + fresh.length === 0 && type !== 'share'
        ? [`${place}: the offset moves past deleted records`]
        : []),
      ...(fresh.length > 0
        ? [
            `${place}: ${counted(fresh.reduce(sumToRead, 0), 'record')} will be read; until now ${fresh.length === 1 ? 'it has' : 'they have'} no committed offset`,
          ]
        : []),
      ...(type === 'share' ? [`${place}: acknowledgements and delivery counts are cleared`] : []),
    ];
  });
  return effects;
}

const sumAgain = (sum: number, { before, after }: PlannedOffset): number =>
  sum + Math.max(0, (before ?? after) - after);
const sumToRead = (sum: number, { endOffset, after }: PlannedOffset): number => sum + endOffset - after;

function warningsOf(moved: readonly PlannedOffset[], { to, offset, timestampMs }: OffsetChange): string[] {
  const skipped = skippedBy(moved);
  const warnings = skipped > 0 ? [`The group moves forward, and will never read ${counted(skipped, 'record')}.`] : [];
  const cut = to === 'offset' ? moved.filter(({ after }) => after !== offset) : [];
  if (cut.length > 0)
    warnings.push(
      `${listed(cut.map(({ topic, partition }) => `${topic}-${partition}`))} does not reach to offset ${offset}: the nearest one is used.`,
    );
  if (to === 'time' && timestampMs! > Date.now())
    warnings.push(`This time is ${roughly(timestampMs! - Date.now())} from now: the offsets go to the end.`);
  return warnings;
}

/** Why offsets can't be changed now, and what to do about it. */
export function howToStop(group: string, type: string, members: readonly GroupMember[]): string {
  const names = [...new Set(members.map((each) => memberName(each, each.member)))];
  const kind = type === 'streams' ? 'Kafka Streams clients' : 'consumers';
  return `${group} has ${counted(members.length, 'member')}, which would overwrite the offsets: stop its ${kind} first (${listed(names)}). One that was killed leaves when its session is over, usually within 45 s.`;
}

/** The equivalent `chronik` commands: one for each topic, or for each offset where they differ. */
function commandsOf(
  facts: NodeFacts,
  group: string,
  type: string,
  change: OffsetChange,
  moved: readonly PlannedOffset[],
): string {
  const base = type === 'share' ? ['share-group', 'reset', group] : ['group', 'reset-offsets', group];
  const lines = [...Map.groupBy(moved, ({ topic }) => topic)].flatMap(([topic, all]) => {
    const partitions = change.partitions === undefined ? undefined : partitionRanges(change.partitions);
    const line = (chosen: string | undefined, ...to: readonly (string | number)[]): string =>
      chronikCommand(
        facts,
        ...base,
        '--topic',
        topic,
        ...(chosen === undefined ? [] : ['--partitions', chosen]),
        ...to,
      );
    if (change.to === 'earliest' || change.to === 'latest') return line(partitions, `--to-${change.to}`);
    if (change.to === 'offset') return line(partitions, '--to-offset', change.offset!);
    if (change.to === 'time') return line(partitions, '--to-time', new Date(change.timestampMs!).toISOString());
    if (change.to === 'shift') return line(partitions, '--shift-by', change.by!);
    if (change.to === 'back' && change.byMs! % 1_000 === 0)
      return line(partitions, '--back-by', `${change.byMs! / 1_000}s`);
    return [...Map.groupBy(all, ({ after }) => after)].map(([after, same]) =>
      line(partitionRanges(same.map(({ partition }) => partition)), '--to-offset', after),
    );
  });
  return lines.join('\n');
}
