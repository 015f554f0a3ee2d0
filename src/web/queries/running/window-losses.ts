// Finds out whether a window lacks deleted records: see docs/internals/saved-queries.md.
import { listed } from '../../../base/index.ts';
import { EARLIEST, existingTopics, findOffsets, LATEST } from '../../../client/index.ts';
import type { MetadataResponseTopic } from '../../../protocol/generated/metadata.ts';
import type { Positions, Progress } from '../../../saved-queries/index.ts';
import type { WebServices } from '../../api/index.ts';
import { activeButGone } from '../new-records.ts';

type Known = Pick<Progress, 'windowStart' | 'wholeFromMs'>;

interface Window {
  readonly fromMs: number;
  /** Where the next window begins. */
  readonly nextMs: number;
  /** The former run had the same definition, so that a topic which it read and this one does not is deleted. */
  readonly isContinued: boolean;
}

/** Call this after reading, since records can be deleted meanwhile. `loss` says why the window has no result. */
export async function checkWindow(
  services: WebServices,
  topics: readonly string[],
  { windowStart, wholeFromMs = {} }: Known,
  { fromMs, nextMs, isContinued }: Window,
): Promise<{ readonly known: Known; readonly loss: string | undefined }> {
  const described = topics.length === 0 ? [] : await existingTopics(services.kafka, topics);
  const before = windowStart !== undefined && windowStart.fromMs <= fromMs ? windowStart.positions : {};
  const positionOf = ({ name }: MetadataResponseTopic) => (Object.hasOwn(before, name!) ? before[name!] : undefined);
  const lost = new Map(Object.entries(wholeFromMs).filter(([topic]) => isContinued || topics.includes(topic)));
  for (const topic of isContinued ? activeButGone(before, topics) : []) lost.set(topic, Date.now());
  for (const each of described) {
    const untilMs = await deletedUntil(services, each, positionOf(each), fromMs);
    lost.set(each.name!, Math.max(untilMs, lost.get(each.name!) ?? 0));
  }
  const lacking = new Map([...lost].filter(([, ms]) => ms > fromMs));
  const wholeMs = [...lacking.values()].reduce((a, b) => Math.max(a, b), fromMs);
  const startMs = Math.max(nextMs, wholeMs);
  const positions: [string, Positions[string]][] = [];
  for (const each of described)
    positions.push([each.name!, await positionAt(services, each, startMs, positionOf(each))]);
  const known = {
    windowStart: { fromMs: startMs, positions: Object.fromEntries(positions) },
    wholeFromMs: Object.fromEntries(lacking),
  };
  if (lacking.size === 0) return { known, loss: undefined };
  const [from, until] = [fromMs, wholeMs].map((ms) => new Date(ms).toJSON());
  const cause = `records of ${listed([...lacking.keys()])} that may belong to them were deleted`;
  return { known, loss: `the windows that begin between ${from} and ${until} have no result, because ${cause}` };
}

/** The time from which the topic has all records; 0 if it has all since `fromMs`. */
async function deletedUntil(
  { kafka, host }: WebServices,
  { name, topicId, partitions }: MetadataResponseTopic,
  position: Positions[string] | undefined,
  fromMs: number,
): Promise<number> {
  const all = partitions.map(({ partitionIndex }) => partitionIndex);
  // Timestamps may be in the future, and an empty partition may have lost records until now.
  const oldestIn = async (chosen: readonly number[]): Promise<number[]> =>
    [...(await findOffsets(kafka, name!, chosen, 0, true)).values()].map(({ offset, timestamp }) =>
      offset < 0 ? Date.now() : Math.min(timestamp + 1, Date.now()),
    );
  if (position !== undefined && position.topicId !== topicId) return Math.min(...(await oldestIn(all)));
  const starts = await findOffsets(kafka, name!, all, EARLIEST, true);
  const shortened = all.filter((partition) => starts.get(partition)!.offset > (position?.offsets[partition] ?? 0));
  if (shortened.length === 0) return 0;
  // Without a position, the deletion may be long ago, as in a quiet partition whose records have expired.
  const [times] = position === undefined ? await host.ownNode.ask('topicTimes', [name!]) : [];
  if (times?.hasOtherLimit === false && (times.retentionMs < 0 || fromMs > Date.now() - times.retentionMs)) return 0;
  return Math.max(...(await oldestIn(shortened)));
}

async function positionAt(
  { kafka }: WebServices,
  { name, topicId, partitions }: MetadataResponseTopic,
  atMs: number,
  before: Positions[string] | undefined,
): Promise<Positions[string]> {
  const all = [...partitions.keys()];
  // The ends come first, so that a record which arrives between the two requests is after the position.
  const ends = await findOffsets(kafka, name!, all, LATEST, true);
  const found = await findOffsets(kafka, name!, all, Math.max(0, atMs), true);
  const offsets = all.map((at) => (found.get(at)!.offset < 0 ? ends : found).get(at)!.offset);
  const isActive = offsets.some((offset, at) => ends.get(at)!.offset > (before?.offsets[at] ?? offset));
  return { topicId, offsets, isActive };
}
