import { EARLIEST, existingTopics, findOffsets, type KafkaClient, LATEST } from '../../client/index.ts';
import type { ScanRange } from './types.ts';

/**
 * A position in each partition: its start or end, an offset, the first record at or after a time, or a number of
 * offsets before the end.
 */
export type RangePoint =
  | 'earliest'
  | 'latest'
  | { readonly offset: number }
  | { readonly timestampMs: number }
  | { readonly newest: number };

export interface RangeOptions {
  /** Default: earliest. */
  readonly from?: RangePoint | undefined;
  /** Exclusive. Default: latest. */
  readonly to?: RangePoint | undefined;
  /** Default: all. */
  readonly partitions?: readonly number[] | undefined;
  readonly readUncommitted?: boolean | undefined;
}

/**
 * Resolves two positions to an offset range for each partition, in partition order. Ranges are clamped to the log and
 * may be empty. Throws KafkaError, for example for an unknown topic.
 */
export async function resolveRange(kafka: KafkaClient, topic: string, options: RangeOptions): Promise<ScanRange[]> {
  const { from = 'earliest', to = 'latest', readUncommitted = false } = options;
  const [description] = await existingTopics(kafka, [topic]);
  const known = description!.partitions.map(({ partitionIndex }) => partitionIndex).sort((a, b) => a - b);
  const partitions =
    options.partitions === undefined ? known : known.filter((each) => options.partitions!.includes(each));
  if (partitions.length === 0) return [];
  const find = async (timestamp: number): Promise<Map<number, number>> => {
    const found = await findOffsets(kafka, topic, partitions, timestamp, readUncommitted);
    return new Map([...found].map(([partition, { offset }]) => [partition, offset]));
  };
  const [starts, ends] = await Promise.all([find(EARLIEST), find(LATEST)]);
  const resolve = async (point: RangePoint): Promise<(partition: number) => number> => {
    if (point === 'earliest') return (partition) => starts.get(partition)!;
    if (point === 'latest') return (partition) => ends.get(partition)!;
    if ('offset' in point) return () => point.offset;
    if ('newest' in point) return (partition) => ends.get(partition)! - point.newest;
    const at = await find(Math.max(0, Math.floor(point.timestampMs)));
    return (partition) => {
      const offset = at.get(partition)!;
      return offset < 0 ? ends.get(partition)! : offset;
    };
  };
  const [fromOf, toOf] = await Promise.all([resolve(from), resolve(to)]);
  return partitions.map((partition) => {
    const start = starts.get(partition)!;
    const end = Math.max(start, ends.get(partition)!);
    const clamp = (offset: number): number => Math.min(Math.max(offset, start), end);
    const first = clamp(fromOf(partition));
    return { partition, from: first, to: Math.max(first, clamp(toOf(partition))) };
  });
}
