import type { IsVisible } from '../../../diagnosis/index.ts';
import type { WebServices } from '../../api/index.ts';
import type { ClusterSnapshot } from '../snapshot/index.ts';

/** The status of the cluster names all topics, also those that the user may not describe. */
export function visibleTo({ node }: WebServices, { topics }: ClusterSnapshot): IsVisible {
  return ({ topic }) => node.facts.login === undefined || topics.has(topic);
}
