// A share group archives a rejected record without a dead letter if its dead-letter topic takes no writes.
import { shareGroupSettings } from '../../coordinator/index.ts';
import type { Sides } from './sides.ts';

/** Returns a reason to hold a share group while its dead-letter topic is a read-only mirror. */
export function deadLettersToCopy(sides: Sides, group: string): string | undefined {
  const { deadLetterTopic } = shareGroupSettings(sides.services.config, sides.services.metadata, group);
  const copy = sides.topics().get(deadLetterTopic);
  if (copy === undefined || copy.state === 'promoted') return undefined;
  return `its dead-letter topic ${deadLetterTopic} takes no writes until it is promoted`;
}

/**
 * Warns if a group's dead-letter topic does not exist here. `topic` is the source's setting, perhaps not mirrored yet.
 */
export function deadLettersWithoutTopic({ services }: Sides, group: string, topic: string): string | undefined {
  const { deadLetterTopic, createsDeadLetterTopic } = shareGroupSettings(services.config, services.metadata, group);
  const name = deadLetterTopic || topic;
  if (name === '' || createsDeadLetterTopic || services.metadata.topic(name) !== undefined) return undefined;
  return `its dead letters would be lost here, because there is no topic ${name}: add it to the link, or create it`;
}
