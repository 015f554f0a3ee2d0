import { holdsWithin } from '../../base/index.ts';
import { ApiError, type NewTopic, type TopicImage } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { withinTimeout } from '../requests/api-errors.ts';
import type { BrokerServices } from '../types.ts';

/** How long a response waits until this node applies a topic that the controller has. */
const APPLY_WAIT_MS = 500;

/**
 * Looks for a topic that this node does not know. It may just have been created through another node, and clients
 * remember an "unknown topic" for longer than it is true. Asks the controller and, if it has the topic, waits until
 * this node has applied it. Undefined: the topic does not exist, or the controller can't be asked.
 */
export async function findUnappliedTopic(services: BrokerServices, topic: NewTopic): Promise<TopicImage | undefined> {
  const { metadata, controller, nodeId, transport } = services;
  if (transport === undefined || metadata.controllerId === nodeId || metadata.controllerId === -1) return undefined;
  try {
    await withinTimeout(services, APPLY_WAIT_MS, controller.createTopic(topic, { validateOnly: true }));
    return undefined;
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    return error.code === ErrorCode.TOPIC_ALREADY_EXISTS ? whenTopicApplied(services, topic.name) : undefined;
  }
}

/** Resolves with the topic when this node has applied it, or with undefined after {@link APPLY_WAIT_MS}. */
export async function whenTopicApplied(
  { metadata, clock }: BrokerServices,
  name: string,
): Promise<TopicImage | undefined> {
  const isApplied = (): boolean => metadata.topic(name) !== undefined;
  if (!isApplied()) await holdsWithin(clock, APPLY_WAIT_MS, isApplied, (check) => metadata.onChange(check));
  return metadata.topic(name);
}
