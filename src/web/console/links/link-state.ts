import { HttpError } from '../../../base/index.ts';
import { type DescribedLink, describeLinks, KafkaError } from '../../../client/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import type { WebServices } from '../../api/index.ts';

export type LinkTopic = DescribedLink['topics'][number];
export type LinkPartition = LinkTopic['partitions'][number] & { readonly topic: string };
export type Action = 'pause' | 'resume' | 'promote' | 'cancel' | 'failover' | 'delete';

/** Describes the named links, or all links if `names` is null. */
export function readLinks({ kafka }: WebServices, names: readonly string[] | null): Promise<readonly DescribedLink[]> {
  return describeLinks(kafka, names).catch((error: unknown) => {
    const isRefused = error instanceof KafkaError && error.is(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    throw isRefused ? new HttpError(403, 'seeing links needs Describe on the cluster') : error;
  });
}

export async function mayChangeLinks({ node }: WebServices): Promise<boolean> {
  if (node.facts.login === undefined) return true;
  return (await node.ask('permissions', [['Cluster', null]])).operations[0]!.includes('Alter');
}

export function partitionsOf(topics: readonly LinkTopic[]): LinkPartition[] {
  return topics.flatMap(({ name, partitions }) => partitions.map((each) => ({ ...each, topic: name })));
}

/** The topics that are not promoted. */
export function copiesOf({ topics }: DescribedLink): LinkTopic[] {
  return topics.filter(({ state }) => state !== 'promoted');
}

/** The stopped partitions that continue if the link accepts gaps. */
export function beforeGaps({ topics }: DescribedLink): LinkPartition[] {
  return partitionsOf(topics).filter(
    ({ state, reason }) => state === 'stopped' && (reason === 'deleted' || reason === 'tombstones'),
  );
}

/** The changes that the state of a link allows; see `transition` in src/links/. */
export function actionsOf(link: DescribedLink): Action[] {
  const { state } = link;
  const has = (topicState: string): boolean => link.topics.some((topic) => topic.state === topicState);
  const isOpen = state !== 'stopping' && state !== 'promoted';
  const isPossible: Readonly<Record<Action, boolean>> = {
    pause: state === 'copying' && !has('promoting'),
    resume: isOpen && (state === 'paused' || has('paused') || (!link.acceptsGaps && beforeGaps(link).length > 0)),
    promote: state === 'copying' && !has('paused'),
    cancel: isOpen && (state === 'promoting' || has('promoting')),
    failover: isOpen,
    delete: state !== 'stopping' && !has('stopping'),
  };
  return (Object.keys(isPossible) as Action[]).filter((action) => isPossible[action]);
}
