import { Limiter } from '../../base/index.ts';
import {
  EARLIEST,
  existingTopics,
  isRetriable,
  type KafkaClient,
  KafkaError,
  LATEST,
  offsetsAt,
  partitionKey,
} from '../../client/index.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { cannotElect, type Gap, gapError, gapOf } from './gaps.ts';
import { findHeld } from './held.ts';
import type { Held, ScanRange } from './types.ts';

/** Long enough for several rounds of an election. */
const ELECTION_MS = 5_000;
const PARTITIONS_AT_ONCE = 8;

/**
 * A position in each partition: its start or end, an offset, the first record at or after a time, or a number of
 * offsets before the end.
 */
export type RangePoint =
  'earliest' | 'latest' | { readonly offset: number } | { readonly timestampMs: number } | { readonly newest: number };

export interface RangeOptions {
  /** Default: earliest. */
  readonly from?: RangePoint | undefined;
  /** Exclusive. Default: latest. */
  readonly to?: RangePoint | undefined;
  /** Default: all. */
  readonly partitions?: readonly number[] | ((partition: number) => boolean) | undefined;
  readonly readUncommitted?: boolean | undefined;
  /** A range goes on behind an open transaction, and then has `held`, which its readers need. */
  readonly passesOpen?: boolean | undefined;
  /** Gets each partition that cannot be read, which then has no range. Without it, such a partition is an error. */
  readonly onGap?: ((gap: Gap) => void) | undefined;
  /** How long to wait for a partition that may elect a leader. Default: 5 s. */
  readonly patienceMs?: number | undefined;
  /** The topic's metadata, if the caller has just requested it with the same client. */
  readonly description?: MetadataResponseTopic | undefined;
}

/** For samples and shortcuts, which need not have every partition. */
export const READABLE_ONLY: RangeOptions = { onGap: () => {}, patienceMs: 500 };

/**
 * Resolves two positions to an offset range for each partition, in partition order. Ranges are clamped to the log and
 * may be empty. Throws KafkaError, for example for an unknown topic.
 */
export async function resolveRange(kafka: KafkaClient, topic: string, options: RangeOptions): Promise<ScanRange[]> {
  const { from = 'earliest', to = 'latest', partitions, readUncommitted = false, patienceMs = ELECTION_MS } = options;
  const description = options.description ?? (await existingTopics(kafka, [topic]))[0];
  const isChosen = typeof partitions === 'function' ? partitions : (each: number) => partitions?.includes(each) ?? true;
  const chosen = description!.partitions
    .filter(({ partitionIndex }) => isChosen(partitionIndex))
    .sort((a, b) => a.partitionIndex - b.partitionIndex);
  const gaps = new Map(chosen.filter(cannotElect).map((each) => [each.partitionIndex, gapOf(each)]));
  const open = () => chosen.filter(({ partitionIndex }) => !gaps.has(partitionIndex));
  const passesOpen = options.passesOpen === true && !readUncommitted;
  const find = async (timestamp: number, isStable = !readUncommitted && !passesOpen): Promise<Map<number, number>> => {
    const asked = open().map((state) => ({ topic, partition: state.partitionIndex, state }));
    const found = await offsetsAt(kafka, asked, timestamp, { patienceMs, isStable, described: [description!] });
    const offsets = new Map<number, number>();
    for (const each of asked) {
      const answer = found.get(partitionKey(each)) ?? new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE);
      if (typeof answer === 'number') offsets.set(each.partition, answer);
      else if (isRetriable(answer.code)) gaps.set(each.partition, gapOf(each.state, answer));
      else throw new KafkaError(answer.code, undefined, `${topic}-${each.partition}`);
    }
    return offsets;
  };
  const [starts, ends, stable] = await Promise.all([
    find(EARLIEST),
    find(LATEST),
    passesOpen ? find(LATEST, true) : undefined,
  ]);
  const held = new Map<number, Held>();
  const limiter = new Limiter(PARTITIONS_AT_ONCE);
  const noteHeld = async (state: (typeof chosen)[number]): Promise<void> => {
    const partition = state.partitionIndex;
    const [first, end] = [stable!.get(partition)!, ends.get(partition)!];
    // A transaction may have ended between the two answers, and would be cut at the earlier one.
    if (first >= end) return void ends.set(partition, first);
    try {
      held.set(partition, await findHeld(kafka, { topic, topicId: description!.topicId, partition }, first, end));
    } catch (error) {
      if (!(error instanceof KafkaError && isRetriable(error.code))) throw error;
      gaps.set(partition, gapOf(state, error));
    }
  };
  if (passesOpen) await Promise.all(open().map((state) => limiter.run(() => noteHeld(state))));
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
  if (gaps.size > 0 && options.onGap === undefined) throw gapError(topic, [...gaps.values()]);
  for (const gap of [...gaps.values()].sort((a, b) => a.partition - b.partition)) options.onGap?.(gap);
  return open().map(({ partitionIndex: partition }) => {
    const start = starts.get(partition)!;
    const end = Math.max(start, ends.get(partition)!);
    const clamp = (offset: number): number => Math.min(Math.max(offset, start), end);
    const first = clamp(fromOf(partition));
    return {
      partition,
      from: first,
      to: Math.max(first, clamp(toOf(partition))),
      ...(held.has(partition) && { held: held.get(partition) }),
    };
  });
}
