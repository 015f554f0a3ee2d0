import type { Uuid } from '../../base/index.ts';
import { ApiError, type Metadata, type TopicImage } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { Watermarks } from '../format/watermarks-copy.ts';
import type { RestorePlan } from './restore-plan.ts';

const NAMED_MAX = 5;

/**
 * Returns the topics that restored ones replace: empty topics with the same name, such as the schema registry's. Throws
 * ApiError if the cluster has topics of its own. `continues`: an earlier attempt has begun, so only topics whose names
 * conflict are considered.
 */
export function topicsToReplace(
  plan: RestorePlan,
  metadata: Metadata,
  watermarks: Watermarks,
  continues: boolean,
): readonly TopicImage[] {
  const ids = new Set<Uuid>(plan.topics.map(({ id }) => id));
  const names = new Set(plan.topics.map(({ name }) => name));
  const others = metadata.state
    .topics()
    .filter(({ internal, id, name }) => !internal && !ids.has(id) && (!continues || names.has(name)));
  const isEmpty = ({ id, partitions }: TopicImage): boolean =>
    partitions.every(({ partition }) => (watermarks.get(id, partition)?.highWatermark ?? 0) === 0);
  const own = others.filter((topic) => !names.has(topic.name) || !isEmpty(topic));
  if (own.length === 0) return others;
  const named = own.slice(0, NAMED_MAX).map(({ name }) => name);
  const more = own.length > NAMED_MAX ? ` and ${own.length - NAMED_MAX} more` : '';
  throw new ApiError(
    ErrorCode.INVALID_REQUEST,
    `This cluster has topics of its own: ${named.join(', ')}${more}. Delete them, or start the nodes with empty data folders. Single topics can be added with "chronik topic restore" and "chronik topic attach".`,
  );
}
