// Runs in the main thread.
import { addAbortListener } from 'node:events';
import { existingTopics, KafkaError, mayRead } from '../../../client/index.ts';
import type { MetadataResponseTopic } from '../../../protocol/generated/metadata.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import type { WebServices } from '../../api/index.ts';
import { type RangeOptions, resolveRange, type ScanRange, topicSource } from '../../scan/index.ts';
import { sharedStore } from '../store.ts';
import type { DocumentId, Marks, MarksKind, MarksRequest } from './messages.ts';

export interface MarksOptions extends Pick<RangeOptions, 'onGap' | 'patienceMs'> {
  /** The offsets of a point in time. Later records supersede nothing. */
  readonly pinned?: readonly ScanRange[] | undefined;
}

/**
 * The offsets that count among those that a topic has now. Any record can supersede another one, so they depend on all
 * partitions, whatever the query. Throws KafkaError, and HttpError.
 */
export async function findMarks(
  services: WebServices,
  topic: string,
  kind: MarksKind,
  { pinned, ...options }: MarksOptions,
  signal: AbortSignal,
): Promise<{ readonly marks: Marks; readonly ranges: readonly ScanRange[] }> {
  const { kafka, host } = services;
  const [description] = await existingTopics(kafka, [topic], true);
  if (!mayRead(description!)) throw new KafkaError(ErrorCode.TOPIC_AUTHORIZATION_FAILED, undefined, topic);
  const now = await resolveRange(kafka, topic, {
    ...options,
    description,
    passesOpen: pinned === undefined,
    readUncommitted: pinned !== undefined,
  });
  const then = new Map(pinned?.map((range) => [range.partition, range]));
  const ranges = now.map((range) => {
    const { to = 0, held } = then.get(range.partition) ?? {};
    return pinned === undefined ? range : { ...range, to: Math.max(range.from, Math.min(range.to, to)), held };
  });
  const request = { ...(await requestOf(services, description!, kind, ranges)), isPinned: pinned !== undefined };
  signal.throwIfAborted();
  using _ = addAbortListener(signal, () => Atomics.store(request.stop, 0, 1));
  return { marks: await host.shared.get(sharedStore).marksThread.call('marks', request, signal), ranges };
}

/** The positions of the ids that have a document. The caller checks that its user may write to the topic. */
export async function knownIds(
  services: WebServices,
  description: MetadataResponseTopic,
  ids: readonly DocumentId[],
): Promise<number[]> {
  const ranges = await resolveRange(services.kafka, description.name!, { description, onGap: () => {}, patienceMs: 0 });
  const request = await requestOf(services, description, 'ids', ranges);
  return services.host.shared.get(sharedStore).marksThread.call('known', { ...request, ids });
}

async function requestOf(
  services: WebServices,
  { name, topicId, partitions }: MetadataResponseTopic,
  kind: MarksKind,
  ranges: readonly ScanRange[],
): Promise<MarksRequest> {
  const [topic, user] = [name!, services.user?.name];
  const [stored, source] = await Promise.all([
    services.host.shared.get(sharedStore).partitionsOf(topic, topicId, false),
    topicSource(services, topicId),
  ]);
  const epochs = new Map(partitions.map(({ partitionIndex, leaderEpoch }) => [partitionIndex, leaderEpoch]));
  const stop = new Int32Array(new SharedArrayBuffer(4));
  return { topic, topicId, kind, stored, ranges, epochs, source, user, isPinned: false, stop };
}
