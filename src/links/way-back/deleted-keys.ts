import { EARLIEST, findOffsets } from '../../client/index.ts';
import { type ReturnedPartition, recordsBetween, type SentRecord } from './partition-return.ts';

/** Limit of the memory for the keys of one partition that were changed or deleted since the promotion. */
const KEYS_BYTES_MAX = 256 * 1024 * 1024;
const ENTRY_BYTES = 80;

/**
 * Returns tombstones for the keys that were deleted here, and whose own tombstones compaction has removed since. The
 * last record of such a key at the source is a mirrored one that is gone here. The source must already have the
 * `returned` records that were written here.
 */
export async function deletedKeys(
  task: ReturnedPartition,
  returned: number,
  sourceEnd: () => Promise<number>,
): Promise<SentRecord[]> {
  const { clients, topic, partition, from, to } = task;
  const removed = to - from - returned;
  if (!task.isCompacted || removed === 0) return [];
  const logStart = async (): Promise<number> =>
    (await findOffsets(clients.copy, topic, [partition], EARLIEST, true)).get(partition)!.offset;
  /** The offsets of the source's records that are gone here, by key. */
  const gone = new Map<string, number>();
  let bytes = 0;
  const first = await logStart();
  const ours = recordsBetween(task, 'copy', first, from);
  let next = await ours.next();
  for await (const { key, value, offset } of recordsBetween(task, 'source', first, from)) {
    while (!next.done && next.value.offset < offset) next = await ours.next();
    if (key === null) continue;
    const text = key.toString('latin1');
    if (gone.delete(text)) bytes -= ENTRY_BYTES + key.length;
    if (value === null || next.value?.offset === offset) continue;
    gone.set(text, offset);
    bytes += ENTRY_BYTES + key.length;
    if (bytes > KEYS_BYTES_MAX)
      throw new Error(
        'the source has its records, but too many keys have changed to find those whose tombstones are gone here: repeat the command when the source has compacted the topic',
      );
  }
  if (gone.size === 0) return [];
  for await (const { key } of recordsBetween(task, 'source', from, await sourceEnd()))
    if (key !== null) gone.delete(key.toString('latin1'));
  // Retention may have deleted records during the comparison.
  const start = await logStart();
  const keys = [...gone].filter(([, offset]) => offset >= start).map(([text]) => Buffer.from(text, 'latin1'));
  if (keys.length > removed)
    throw new Error(
      `${keys.length} keys of the source are missing here, more than tombstones can have deleted, so none was deleted there: see "chronik link verify", or leave the topic out with --topics`,
    );
  const timestamp = clients.copy.clock.wallMs();
  return keys.map((key) => ({ key, value: null, headers: [], timestamp }));
}
