// Looks up a key for a user. Runs in the main thread.
import { setTimeout as pause } from 'node:timers/promises';
import { workerFile } from '../../base/index.ts';
import { existingTopics, KafkaError, mayRead } from '../../client/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { WebServices } from '../api/index.ts';
import { sharedReadPool } from '../read/index.ts';
import { type Gap, gapWarnings, heldIn, resolveRange, type ScanHit, scanHints, topicSource } from '../scan/index.ts';
import type { AskedKey } from './key-matcher.ts';
import { bytesOf, HISTORY_BYTES_MAX, type KeyRecords } from './key-records.worker.ts';

/** A commit returns before its markers are written, so a look-up waits this long for a transaction with its key. */
const MARKER_MS = 1_000;
const MARKER_POLL_MS = 10;

export interface KeyRequest {
  readonly topic: string;
  readonly key: AskedKey;
  /** Maximum number of records. */
  readonly countMax: number;
}

export interface KeyResult {
  /** Newest first, with tombstones. */
  readonly hits: readonly ScanHit[];
  /** The records have reached their maximum size, so older ones may be missing. */
  readonly isFull: boolean;
  readonly gaps: readonly Gap[];
  readonly warnings: readonly string[];
  readonly hints: readonly string[];
}

/** Throws KafkaError. */
export async function lookUpKey(services: WebServices, request: KeyRequest, signal: AbortSignal): Promise<KeyResult> {
  const { topic, countMax } = request;
  const startMs = performance.now();
  let found = await lookOnce(services, request, signal);
  const hasEnded = async (): Promise<boolean> => {
    const stable = await resolveRange(services.kafka, topic, { onGap: () => {}, patienceMs: 0 });
    return found.held.every(({ partition, offset }) =>
      stable.some((each) => each.partition === partition && each.to > offset),
    );
  };
  if (found.held.length > 0) {
    const endMs = performance.now() + MARKER_MS;
    while (performance.now() < endMs && !(await hasEnded())) await pause(MARKER_POLL_MS, undefined, { signal });
    const again = await lookOnce(services, request, signal);
    // Transactions that began after the request did are no reason for a warning.
    const isOld = ({ partition }: KeyRecords['held'][number]): boolean =>
      found.held.some((each) => each.partition === partition && each.offset >= again.stableOffsets.get(partition)!);
    found = { ...again, held: again.held.filter(isOld) };
  }
  const { hits, held, gaps, scannedRecords } = found;
  const [first, second] = hits;
  const isTied =
    second !== undefined && first!.partition !== second.partition && first!.timestampMs === second.timestampMs;
  return {
    hits: hits.slice(0, countMax),
    isFull: bytesOf(hits) > HISTORY_BYTES_MAX,
    gaps,
    warnings: [
      ...gapWarnings(topic, gaps),
      ...held.map(
        ({ partition, offset }) =>
          `the key has a newer record at offset ${offset} of partition ${partition}, which is in an open transaction`,
      ),
      ...(hits.some(({ key }) => Buffer.compare(key!, first!.key!) !== 0)
        ? ['keys with different bytes match, and count as one: to choose, write the key as JSON or give its encoding']
        : []),
      ...(isTied
        ? [
            `the key's newest records in the partitions ${first!.partition} and ${second.partition} have the same timestamp, so their order is unknown`,
          ]
        : []),
    ],
    hints: await scanHints(services, new Map([[topic, scannedRecords]]), performance.now() - startMs),
  };
}

async function lookOnce(
  services: WebServices,
  { topic, key, countMax }: KeyRequest,
  signal: AbortSignal,
): Promise<KeyRecords & { readonly stableOffsets: ReadonlyMap<number, number> }> {
  const { kafka, host } = services;
  const [description] = await existingTopics(kafka, [topic], true);
  if (!mayRead(description!)) throw new KafkaError(ErrorCode.TOPIC_AUTHORIZATION_FAILED, undefined, topic);
  const { topicId } = description!;
  const pool = host.shared.get(sharedReadPool);
  const gaps = new Map<number, Gap>();
  const options = { description, onGap: (gap: Gap) => void gaps.set(gap.partition, gap) };
  const [ranges, place] = await Promise.all([
    resolveRange(kafka, topic, { ...options, passesOpen: true }),
    topicSource(services, topicId),
  ]);
  const stableOffsets = new Map(ranges.map(({ partition, to, held }) => [partition, held?.from ?? to]));
  const source = { ...place, held: heldIn(ranges) };
  const read = {
    topic,
    topicId,
    source,
    ranges,
    partitions: await pool.partitionsOf(topic, topicId),
    user: services.user?.name,
  };
  const collector = { program: workerFile('web/keys/key-records'), task: { topic, key, countMax } };
  const { result: found } = await pool.run<KeyRecords>({ ...read, ...collector, thread: 'reserved' }, signal);
  for (const gap of found.gaps) gaps.set(gap.partition, gap);
  return { ...found, gaps: [...gaps.values()], stableOffsets };
}
