import { ApiError, type Controller } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { ChronikTopic } from '../options.ts';
import { StartError } from '../start-error.ts';

/**
 * Creates topics through the controller, since a client might need authentication. Existing topics are not changed.
 * Throws StartError.
 */
export async function createTopics(
  controller: Pick<Controller, 'createTopic'>,
  topics: readonly (string | ChronikTopic)[],
): Promise<void> {
  const wanted = topics.map((topic): ChronikTopic => (typeof topic === 'string' ? { name: topic } : topic));
  await Promise.all(wanted.map((topic) => create(controller, topic)));
}

async function create(
  controller: Pick<Controller, 'createTopic'>,
  { name, partitions = -1, configs = {} }: ChronikTopic,
): Promise<void> {
  const topic = {
    name,
    numPartitions: partitions,
    replicationFactor: -1,
    assignments: new Map<number, readonly number[]>(),
    configs: new Map(Object.entries(configs).map(([key, value]) => [key, String(value)])),
  };
  try {
    await controller.createTopic(topic, { validateOnly: false });
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    if (error.code === ErrorCode.TOPIC_ALREADY_EXISTS) return;
    throw new StartError(`Cannot create the topic ${name}: ${error.message}`, { cause: error });
  }
}
