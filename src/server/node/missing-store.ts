import type { Logger } from '../../base/index.ts';
import { ResourceType, type ServerConfig } from '../../config/index.ts';
import type { MetadataView, TopicImage } from '../../metadata/index.ts';
import type { ReplicaManager } from '../../replication/index.ts';
import { StartError } from '../start-error.ts';

const NAMES_MAX = 5;
const REMEDY =
  'Start it with the settings of the store: remote.log.storage.system.enable=true and object.store.url, or OBJECT_STORE_BACKEND.';

/**
 * Checks topics on a node without an object store. Throws StartError if a topic is tiered, as Kafka does: the node
 * could neither upload nor serve old records. Logs other topics that need a store, and topics tiered later through
 * another node. Returns a function that stops watching.
 */
export function watchWithoutStore(
  metadata: MetadataView,
  replicas: ReplicaManager,
  config: ServerConfig,
  logger: Logger,
): () => void {
  const isTiered = ({ configs }: TopicImage): boolean => config.topicSettings(configs).remoteEnabled;
  const tiered = metadata.topics().filter(isTiered);
  if (tiered.length > 0) {
    const names = listed(tiered.map(({ name }) => name));
    throw new StartError(`This node has no object store, but remote.storage.enable is set for ${names}. ${REMEDY}`);
  }
  const unreadable = [...replicas.all()].filter(({ log }) => log.logStartOffset < log.localStartOffset);
  if (unreadable.length > 0) {
    const names = listed([...new Set(unreadable.map(({ topic }) => topic))]);
    logger.error({}, `This node has no object store, so it cannot serve the older records of ${names}. ${REMEDY}`);
  }
  const reported = new WeakSet<TopicImage['configs']>();
  const report = (topic: TopicImage | undefined): void => {
    if (topic === undefined || reported.has(topic.configs)) return;
    if (!isTiered(topic) && config.topicSettings(topic.configs).remoteSource === '') return;
    reported.add(topic.configs);
    logger.error(
      { topic: topic.name },
      `This node has no object store, so it can neither copy ${topic.name} nor serve what only the store has of it. ${REMEDY}`,
    );
  };
  for (const topic of metadata.topics()) report(topic);
  return metadata.onChange((change) => {
    if (change.kind === 'topic-created') report(change.topic);
    else if (change.kind === 'replaced') for (const topic of metadata.topics()) report(topic);
    else if (change.kind === 'configs-changed' && change.resourceType === ResourceType.Topic)
      report(metadata.topic(change.resourceName));
  });
}

function listed(names: readonly string[]): string {
  const rest = names.length - NAMES_MAX;
  return names.slice(0, NAMES_MAX).join(', ') + (rest > 0 ? ` and ${rest} more` : '');
}
