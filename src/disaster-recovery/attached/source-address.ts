import type { Uuid } from '../../base/index.ts';

/**
 * Location of an attached topic's records: the value of its setting `remote.source`. Users write
 * `s3://bucket/prefix#orders`; the id is added when the topic is created, since the other cluster may create another
 * topic with that name.
 */
export interface SourceAddress {
  /** URL of the store. */
  readonly url: string;
  readonly topic: string;
  readonly topicId: Uuid;
}

const ADDRESS = /^(.+)#([a-zA-Z0-9._-]+)\/([a-zA-Z0-9_-]{22})$/;

/** Undefined if the id is missing. */
export function parseSourceAddress(text: string): SourceAddress | undefined {
  const [, url, topic, topicId] = ADDRESS.exec(text) ?? [];
  return url === undefined || topic === undefined || topicId === undefined ? undefined : { url, topic, topicId };
}

export function formatSourceAddress({ url, topic, topicId }: SourceAddress): string {
  return `${url}#${topic}/${topicId}`;
}
