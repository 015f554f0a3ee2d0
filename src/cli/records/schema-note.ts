import type { KafkaClient } from '../../client/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { Registry, type RegistryOptions, subjectPath } from '../connection/registry.ts';
import { CommandError, UsageError } from '../failure.ts';

const SCHEMAS_TOPIC = '_schemas';
/** A registry that cannot be reached must not hold up a command that does not need it. */
const ANSWER_MS_MAX = 5_000;

/** The note for plain values in a topic that has a schema; undefined if no schema is found. */
export async function schemaNote(
  client: KafkaClient,
  topic: string,
  options: RegistryOptions,
): Promise<string | undefined> {
  // A request would start the web process of a node that has never had a schema.
  const { topics } = await client.metadata([SCHEMAS_TOPIC]);
  if (topics[0]?.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return undefined;
  const subject = `${topic}-value`;
  try {
    const registry = new Registry(options, AbortSignal.timeout(ANSWER_MS_MAX));
    if ((await registry.find(`${subjectPath(subject)}/versions`)) === undefined) return undefined;
  } catch (error) {
    // There may be no registry, or none for this user; Kafka's producers need neither.
    if (error instanceof CommandError || error instanceof UsageError) return undefined;
    throw error;
  }
  return `values are stored without the schema ${subject}, so consumers that expect it will fail; --value-format schema encodes them`;
}
