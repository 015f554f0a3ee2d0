import type { Clock, Uuid } from '../../base/index.ts';
import type { GroupOffsets } from '../../coordinator/index.ts';
import { packLines, parseLine, type SnapshotFormat, unpackLines } from './packed-lines.ts';

/** Each line is a group: `[group, [[topic, topic id, [[partition, offset, leader epoch, metadata], …]], …]]`. */
const FORMAT: SnapshotFormat = { name: 'chronik-offsets', version: 1 };

type Line = [
  group: string,
  topics: [
    topic: string,
    id: Uuid,
    partitions: [partition: number, offset: number, leaderEpoch: number, metadata?: string][],
  ][],
];

export function encodeOffsetsSnapshot(groups: Iterable<GroupOffsets>, clock: Clock): Promise<Buffer> {
  return packLines(FORMAT, linesOf(groups), clock);
}

function* linesOf(groups: Iterable<GroupOffsets>): Iterable<string> {
  for (const { group, offsets } of groups) {
    const topics = new Map<string, Line[1][number]>();
    for (const { topic, topicId, partition, offset, leaderEpoch, metadata } of offsets) {
      // Some partitions may still have the offsets of a deleted topic with this name.
      const key = `${topic}/${topicId}`;
      const entry = topics.getOrInsertComputed(key, () => [topic, topicId, []]);
      entry[2].push(metadata === '' ? [partition, offset, leaderEpoch] : [partition, offset, leaderEpoch, metadata]);
    }
    yield JSON.stringify([group, [...topics.values()]] satisfies Line);
  }
}

/** Throws SnapshotError. */
export function decodeOffsetsSnapshot(body: Buffer): readonly GroupOffsets[] {
  return unpackLines(FORMAT, body).map((line) => {
    const [group, topics] = parseLine<Line>(line);
    const offsets = topics.flatMap(([topic, topicId, partitions]) =>
      partitions.map(([partition, offset, leaderEpoch, metadata = '']) => {
        return { topic, topicId, partition, offset, leaderEpoch, metadata };
      }),
    );
    return { group, offsets };
  });
}
