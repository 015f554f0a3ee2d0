import { AclOperation, AclResource } from '../../api/index.ts';
import type { Broker } from '../../broker/index.ts';
import { isSearchable, type LiveConfig } from '../../config/index.ts';
import type { MetadataView } from '../../metadata/index.ts';
import type { WebMethods } from '../../web/api/index.ts';
import type { ClusterQuestions } from './cluster-questions.ts';
import type { WebAnswers } from './process.ts';

/** Lets the web process send shares of a search to other nodes. */
export function peerAnswers(
  nodes: Pick<ClusterQuestions, 'ask' | 'nodeOf'>,
  metadata: Pick<MetadataView, 'topic'>,
  config: LiveConfig,
): Pick<WebAnswers, 'searchNodes' | 'peerRead'> {
  return {
    searchNodes({ topic, topicId }) {
      const image = metadata.topic(topic);
      if (image?.id !== topicId || image.internal || !isSearchable(image.configs, config)) return [];
      return image.partitions.map(({ leaderId, replicas }) => [
        ...new Set([leaderId, ...replicas].flatMap((id) => (id < 0 ? [] : nodes.nodeOf(id)))),
      ]);
    },
    peerRead: async ({ nodeId, ...read }) => (await nodes.ask(nodeId, 'peerRead', read))?.answer ?? null,
  };
}

/** The web process reads for another node's user with the permissions of this node, so the user's are checked here. */
export function permittedReads(broker: Pick<Broker, 'allows'>, web: () => WebMethods): WebMethods['peerRead'] {
  return async (step) =>
    step.user === undefined || broker.allows(step.user, AclOperation.Read, AclResource.Topic, step.topic)
      ? web().peerRead(step)
      : null;
}
