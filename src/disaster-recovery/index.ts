export { type AttachOptions, attachTopic } from './attached/attach-topic.ts';
export { AttachedSources } from './attached/attached-sources.ts';
export { AttachedTopics, type AttachedTopicsOptions } from './attached/attached-topics.ts';
export { ClusterCopies, type ClusterCopiesOptions } from './copies/cluster-copies.ts';
export { OwnedStore } from './copies/owned-store.ts';
export { Restores, type RestoresOptions } from './restores.ts';
export { findTieredTopics } from './source/tiered-topic.ts';
