import type { NameTest } from '../../base/index.ts';
import { type KafkaClient, KafkaError, nodeClient } from '../../client/index.ts';
import type { LinkedResult } from '../../coordinator/index.ts';
import type { TopicImage } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { RpcError } from '../../transport/index.ts';
import { type Scope, scopeOf, topicTest } from '../source/scope.ts';
import { SourceClient } from '../source/source-client.ts';
import { isOtherTopic } from '../source/source-topics.ts';
import type { LinkCall, OffsetsCall } from '../status.ts';
import type { LinkStore } from '../store.ts';
import type { Link, LinkedTopic, LinkServices } from '../types.ts';

const CALL_TIMEOUT_MS = 15_000;

/** A topic of the link that this cluster has. */
export type PresentTopic = LinkedTopic & { readonly image: TopicImage };
/** Topics by name. */
export type PresentTopics = ReadonlyMap<string, PresentTopic>;

/** The two clusters of a link, as the sync and the gate for groups see them. */
export class Sides {
  readonly services: LinkServices;
  readonly store: LinkStore;
  readonly here: KafkaClient;
  readonly #source: SourceClient;
  #link: Link;

  constructor(services: LinkServices, store: LinkStore, link: Link) {
    this.services = services;
    this.store = store;
    this.#link = link;
    this.here = nodeClient({ ...services, requests: services.nodeRequests });
    this.#source = new SourceClient(services);
  }

  /** The current state of the link. */
  get link(): Link {
    this.#link = this.store.link(this.#link.name) ?? this.#link;
    return this.#link;
  }

  get scope(): Scope {
    return scopeOf(this.link);
  }

  /** A client of the source. Throws if the credentials cannot be read. */
  get source(): KafkaClient {
    return this.#source.of(this.link);
  }

  /** Rejects unless the source responds. */
  async reach(): Promise<void> {
    try {
      await this.source.metadata([]);
    } catch (error) {
      // Reset the client, since the credentials may have changed.
      this.#source.reset();
      throw error;
    }
  }

  topics(): PresentTopics {
    const present = this.store.topics(this.link).filter((topic): topic is PresentTopic => topic.image !== undefined);
    return new Map(present.map((topic) => [topic.name, topic]));
  }

  /** Returns a matcher for topics that the link would mirror, but that do not exist here yet. */
  awaited(): NameTest {
    const { link, services } = this;
    const [isInScope, known] = [topicTest(this.scope), new Set(this.store.topics(link).map(({ name }) => name))];
    return (name) =>
      link.ending !== 'ended' && isInScope(name) && !known.has(name) && services.metadata.topic(name) === undefined;
  }

  /** Returns the named topics that the source still has, except recreated ones, whose offsets mean other records. */
  async topicsAtSource(names: Iterable<string>): Promise<PresentTopics> {
    const topics = this.topics();
    const asked = [...new Set(names)].filter((name) => topics.has(name));
    const found = asked.length === 0 ? [] : (await this.source.metadata(asked)).topics;
    const same = found.flatMap(({ name, topicId, errorCode }) => {
      if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
        throw new KafkaError(errorCode, undefined, name ?? '');
      const topic = topics.get(name ?? '');
      const isSame = topic !== undefined && errorCode === ErrorCode.NONE && !isOtherTopic(topic.sourceTopicId, topicId);
      return isSame ? [[topic.name, topic] as const] : [];
    });
    return new Map(same);
  }

  /** Changes offsets at the coordinator of the group, on whichever node. */
  async commit(group: string, change: OffsetsCall): Promise<LinkedResult> {
    const { groups, calls } = this.services;
    const unavailable = { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, kept: [] };
    const nodeId = await groups.findNode(group);
    if (nodeId === undefined) return unavailable;
    try {
      return await calls.call<LinkCall, LinkedResult>(
        nodeId,
        'links',
        { kind: 'offsets', group, ...change },
        CALL_TIMEOUT_MS,
      );
    } catch (error) {
      if (error instanceof RpcError) return unavailable;
      throw error;
    }
  }

  close(): void {
    this.#source.close();
    this.here.close();
  }
}
