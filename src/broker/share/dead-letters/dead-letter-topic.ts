import { isTrue } from '../../../config/index.ts';
import type { ShareGroupSettings } from '../../../coordinator/index.ts';
import { ApiError, type Controller, type MetadataView, type TopicImage } from '../../../metadata/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';

/** With this setting of a topic, its owner allows share groups to write their dead letters to it. */
const AGREEMENT = 'errors.deadletterqueue.group.enable';

/** Why records cannot be written to a dead-letter queue now. */
export interface DeadLetterFault {
  readonly message: string;
  /** Another attempt may succeed. */
  readonly isPassing: boolean;
  /** The topic refuses one of the letters, and may take the others. */
  readonly isOfLetter?: boolean;
}

/**
 * Finds the topic for the dead letters of a group, or creates it if the settings allow that. Everyone who can write to
 * a source topic can also write to its dead-letter queue indirectly, so the owner of that topic must agree (KIP-1191).
 */
export async function deadLetterTopic(
  metadata: MetadataView,
  controller: Controller,
  settings: ShareGroupSettings,
): Promise<TopicImage | DeadLetterFault> {
  const { deadLetterTopic: name, deadLetterPrefix, createsDeadLetterTopic } = settings;
  if (name === '') return lasting('the group has no errors.deadletterqueue.topic.name any more');
  if (name.startsWith('__')) return lasting(`${name} is an internal topic: choose another dead-letter topic`);
  if (!name.startsWith(deadLetterPrefix)) {
    return lasting(
      `${name} does not start with errors.deadletterqueue.topic.name.prefix, which is ${deadLetterPrefix}`,
    );
  }
  const topic = metadata.topic(name);
  if (topic !== undefined) {
    if (isTrue(topic.configs.get(AGREEMENT))) return topic;
    return lasting(`the topic ${name} takes no dead letters: set its ${AGREEMENT} to true`);
  }
  if (createsDeadLetterTopic) return create(name, controller);
  return lasting(`the topic ${name} does not exist: create it with ${AGREEMENT}=true`);
}

async function create(name: string, controller: Controller): Promise<TopicImage | DeadLetterFault> {
  const configs = new Map([
    [AGREEMENT, 'true'],
    ['message.timestamp.type', 'CreateTime'],
  ]);
  const topic = { name, numPartitions: -1, replicationFactor: -1, assignments: new Map(), configs };
  try {
    return await controller.createTopic(topic, { validateOnly: false });
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    const isInvalid = error.code === ErrorCode.INVALID_TOPIC_EXCEPTION;
    return { message: `the topic ${name} cannot be created: ${error.message}`, isPassing: !isInvalid };
  }
}

function lasting(message: string): DeadLetterFault {
  return { message, isPassing: false };
}
