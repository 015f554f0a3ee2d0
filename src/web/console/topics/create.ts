import { createTopics, type NewTopic, topicRefusal } from '../../../client/index.ts';
import { idleRetentions } from '../../../diagnosis/index.ts';
import type { WebServices } from '../../api/index.ts';
import { chronikCommand, counted, type Preview } from '../preview.ts';

export interface CreateBody {
  readonly name: string;
  /** -1: the broker's default. */
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly settings: Readonly<Record<string, string>>;
}

export const createBody = {
  type: 'object',
  required: ['name'],
  properties: {
    name: { type: 'string', maxLength: 1_000 },
    partitions: { type: 'integer', minimum: -1, default: -1, description: '-1: the default of the broker' },
    replicationFactor: { type: 'integer', minimum: -1, default: -1, description: '-1: the default of the broker' },
    settings: { type: 'object', additionalProperties: { type: 'string' }, default: {} },
  },
} as const;

export async function createTopic(services: WebServices, body: CreateBody, isDryRun: boolean): Promise<Preview> {
  const settings = Object.entries(body.settings);
  const topic: NewTopic = { ...body, settings };
  const [result] = await createTopics(services.kafka, [topic], isDryRun);
  if (result!.errorCode !== 0) throw topicRefusal(result!);
  const { numPartitions, replicationFactor } = result!;
  const policy =
    result!.configs?.find(({ name }) => name === 'cleanup.policy')?.value ??
    body.settings['cleanup.policy'] ??
    'delete';
  const { brokers } = await services.kafka.metadata([]);
  const warnings =
    replicationFactor === 1 && brokers.length > 1
      ? ['With a single replica, its partitions are gone while their node is away, and lost with its disk.']
      : [];
  return {
    effects: [
      `Creates the topic ${body.name} with ${counted(numPartitions, 'partition')} and ${counted(replicationFactor, 'replica')} of each.`,
    ],
    warnings: [...warnings, ...idleRetentions(policy, Object.keys(body.settings))],
    command: chronikCommand(
      services.node.facts,
      'topic',
      'create',
      body.name,
      ...(body.partitions > 0 ? ['--partitions', body.partitions] : []),
      ...(body.replicationFactor > 0 ? ['--replication-factor', body.replicationFactor] : []),
      ...settings.flatMap(([name, value]) => ['--config', `${name}=${value}`]),
    ),
  };
}
