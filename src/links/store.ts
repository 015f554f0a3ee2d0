import type { Uuid } from '../base/index.ts';
import { ResourceType } from '../config/index.ts';
import { ApiError, LINK_SOURCE, PrivateResource, PrivateStore, type TopicImage } from '../metadata/index.ts';
import { ErrorCode } from '../protocol/index.ts';
import type { Link, LinkedTopic, LinkServices, Promotion, TopicState } from './types.ts';

const LINK_KEY = 'link';
const TOPIC_PREFIX = 'topic:';
const FIRST_COUNT_PREFIX = 'partitions:';
const ATTEMPTS_MAX = 10;

/** The stored state of a topic, if it differs from its link's. */
interface TopicRecord {
  /** Id of the mirror topic; the record does not apply to another topic of the same name. */
  readonly topicId: Uuid;
  readonly sourceTopicId: Uuid;
  readonly state: Exclude<TopicState, 'copying' | 'promoted'>;
  readonly isFailover: boolean;
  readonly promotion?: Promotion | undefined;
}

/** One atomic change of a link. A topic set to `copying` follows the state of its link. */
export interface LinkUpdate {
  readonly link?: Link;
  readonly topics?: readonly LinkedTopic[];
  /** Other values of the link, by key. */
  readonly values?: Values;
}

export interface NewMirror {
  readonly name: string;
  readonly sourceTopicId: Uuid;
  readonly partitions: number;
  readonly configs: ReadonlyMap<string, string>;
}

type Values = ReadonlyMap<string, string>;
type Changes = readonly (readonly [key: string, value: string | null])[];

/** Reads and changes links in the metadata. Changes reject with ApiError. */
export class LinkStore {
  readonly #store: PrivateStore<string>;
  readonly #services: Pick<LinkServices, 'metadata' | 'controller'>;
  /** Caches of parsed values. The metadata replaces its objects on each change, so they can serve as keys. */
  readonly #links = new WeakMap<Values, Link>();
  readonly #records = new WeakMap<Values, ReadonlyMap<string, TopicRecord>>();

  constructor(services: Pick<LinkServices, 'metadata' | 'controller'>) {
    this.#services = services;
    this.#store = PrivateStore.ofText(PrivateResource.Link, services);
  }

  links(): Link[] {
    return this.#store
      .names()
      .toSorted()
      .flatMap((name) => this.link(name) ?? []);
  }

  link(name: string): Link | undefined {
    const values = this.values(name);
    const text = values.get(LINK_KEY);
    if (text === undefined) return undefined;
    if (!this.#links.has(values)) this.#links.set(values, JSON.parse(text) as Link);
    return this.#links.get(values);
  }

  /** Throws ApiError if there is no such link. */
  existing(name: string): Link {
    const link = this.link(name);
    if (link === undefined) throw new ApiError(ErrorCode.RESOURCE_NOT_FOUND, `There is no link ${name}.`);
    return link;
  }

  /** A link's mirror topics and promoted topics, sorted by name. */
  topics(link: Link): LinkedTopic[] {
    const { metadata } = this.#services;
    const records = this.#recordsOf(link.name);
    const topics: LinkedTopic[] = [];
    for (const [name, { topicId, sourceTopicId, isFailover, promotion }] of records) {
      if (promotion === undefined) continue;
      const image = metadata.topicById(topicId);
      const state = image?.configs.has(LINK_SOURCE) === true ? 'stopping' : 'promoted';
      topics.push({ name, state, image, sourceTopicId, isFailover, promotion });
    }
    for (const image of metadata.topics()) {
      const source = sourceOf(image);
      if (source?.link !== link.name) continue;
      const known = records.get(image.name);
      const record = known?.topicId === image.id ? known : undefined;
      if (record?.promotion !== undefined) continue;
      const isFailover = record?.state === 'stopping' ? record.isFailover : link.isFailover;
      const { name } = image;
      topics.push({
        name,
        state: stateOf(link, record),
        image,
        sourceTopicId: source.topicId,
        isFailover,
        promotion: undefined,
        firstAdded: this.#firstCount(link.name, image),
      });
    }
    return topics.sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  /** Stores a new link. Returns false if a link of this name exists. */
  async create(link: Link): Promise<boolean> {
    const text = JSON.stringify(link);
    // The request is retried if its response is lost, and then finds its own link.
    return (
      (await this.#store.swap(link.name, [[LINK_KEY, null]], [[LINK_KEY, text]])) ||
      this.value(link.name, LINK_KEY) === text
    );
  }

  /** Writes the change that `plan` derives from the current state. Retries if that state has changed meanwhile. */
  async update(name: string, plan: (link: Link, topics: readonly LinkedTopic[]) => LinkUpdate): Promise<void> {
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const current = this.existing(name);
      const values = this.values(name);
      const { link, topics = [], values: others = [] } = plan(current, this.topics(current));
      const changes = new Map(topics.map((topic) => [TOPIC_PREFIX + topic.name, recordText(topic)]));
      for (const [key, value] of others) changes.set(key, value);
      if (link !== undefined) changes.set(LINK_KEY, JSON.stringify(link));
      const basis = new Map([LINK_KEY, ...changes.keys()].map((key) => [key, values.get(key) ?? null]));
      if (await this.#store.swap(name, basis, changes)) return;
    }
    throw new ApiError(ErrorCode.REQUEST_TIMED_OUT, `The link ${name} is being changed by somebody else; try again.`);
  }

  async delete(name: string): Promise<void> {
    // A key that is added meanwhile is found by the next round; without the link, none can be added.
    for (let values = this.values(name); values.size > 0; values = this.values(name)) {
      const changes = new Map(Array.from(values.keys(), (key) => [key, null]));
      const text = values.get(LINK_KEY) ?? null;
      await this.#store.swap(name, [[LINK_KEY, text]], changes);
      if (this.link(name) !== undefined && this.link(name)!.createdMs !== (JSON.parse(text ?? '{}') as Link).createdMs)
        return;
    }
  }

  /**
   * Creates a mirror topic, unless the link has promoted a topic of this name or has ended. Rejects with
   * TOPIC_ALREADY_EXISTS if the name is taken.
   */
  async addTopic(
    { name: linkName }: Pick<Link, 'name'>,
    { name, sourceTopicId, partitions, configs }: NewMirror,
  ): Promise<void> {
    const link = this.link(linkName);
    if (link === undefined || link.ending === 'ended' || this.#recordsOf(linkName).get(name)?.promotion !== undefined)
      return;
    const { controller, metadata } = this.#services;
    const source = `${linkName}:${sourceTopicId}`;
    const topic = {
      name,
      numPartitions: partitions,
      replicationFactor: -1,
      assignments: new Map(),
      configs: new Map([...configs, [LINK_SOURCE, source]]),
    };
    try {
      await controller.createTopic(topic, { validateOnly: false });
    } catch (error) {
      if (!(error instanceof ApiError && error.code === ErrorCode.TOPIC_ALREADY_EXISTS)) throw error;
      // The previous controller's sync may have created the same mirror topic meanwhile.
      await controller.catchUp();
      if (metadata.topic(name)?.configs.get(LINK_SOURCE) !== source) throw error;
    }
  }

  /** Adds partitions to a mirror topic, after storing how many it began with. */
  async addPartitions({ name: linkName }: Pick<Link, 'name'>, image: TopicImage, count: number): Promise<void> {
    if (this.#firstCount(linkName, image) === undefined) {
      const value = `${image.id}:${image.partitions.length}`;
      const key = FIRST_COUNT_PREFIX + image.name;
      if (!(await this.setValue(linkName, key, value, this.value(linkName, key) ?? null)))
        throw new ApiError(ErrorCode.REQUEST_TIMED_OUT, 'the link was changed while partitions were added');
    }
    await this.#services.controller.createPartitions(image.name, count, null, { validateOnly: false });
  }

  #firstCount(linkName: string, { name, id }: TopicImage): number | undefined {
    const [topicId, count] = this.value(linkName, FIRST_COUNT_PREFIX + name)?.split(':') ?? [];
    return topicId === id ? Number(count) : undefined;
  }

  /** Makes a mirror topic an ordinary topic. All its partitions must be fenced. */
  async open({ name, configs }: TopicImage): Promise<void> {
    const basis = new Map([[LINK_SOURCE, configs.get(LINK_SOURCE) ?? null]]);
    await this.#services.controller.alterConfigs(ResourceType.Topic, name, new Map([[LINK_SOURCE, null]]), {
      validateOnly: false,
      basis,
    });
  }

  /** Reads a stored value of the sync, which survives a change of controller. */
  value(name: string, key: string): string | undefined {
    return this.values(name).get(key);
  }

  /**
   * Stores a value; null removes it. Does nothing and returns false if the link has changed meanwhile, or if `before`
   * is given and is no longer the value.
   */
  async setValue(name: string, key: string, value: string | null, before?: string | null): Promise<boolean> {
    return this.setValues(name, [[key, value]], before === undefined ? [] : [[key, before]]);
  }

  /** Like `setValue`, for several values in one atomic change. */
  async setValues(name: string, changes: Changes, before: Changes = []): Promise<boolean> {
    const text = this.value(name, LINK_KEY);
    return text !== undefined && this.#store.swap(name, [[LINK_KEY, text], ...before], changes);
  }

  /** Returns an immutable snapshot of all values stored for a link. */
  values(name: string): Values {
    return this.#store.texts(name);
  }

  #recordsOf(name: string): ReadonlyMap<string, TopicRecord> {
    const values = this.values(name);
    if (!this.#records.has(values)) {
      const texts = [...values].filter(([key]) => key.startsWith(TOPIC_PREFIX));
      this.#records.set(
        values,
        new Map(texts.map(([key, text]) => [key.slice(TOPIC_PREFIX.length), JSON.parse(text) as TopicRecord])),
      );
    }
    return this.#records.get(values)!;
  }
}

/** Returns the link and source topic id of a mirror topic; undefined for other topics. */
export function sourceOf({ configs }: TopicImage): { readonly link: string; readonly topicId: Uuid } | undefined {
  const [link, topicId] = configs.get(LINK_SOURCE)?.split(':') ?? [];
  return link === undefined || topicId === undefined ? undefined : { link, topicId };
}

function stateOf({ ending, isPaused }: Link, record: TopicRecord | undefined): TopicState {
  if (ending === 'ended' || record?.state === 'stopping') return 'stopping';
  if (ending === 'promoting') return 'promoting';
  return record?.state ?? (isPaused ? 'paused' : 'copying');
}

function recordText({ state, image, sourceTopicId, isFailover, promotion }: LinkedTopic): string | null {
  if (state === 'copying' || state === 'promoted') return null;
  return JSON.stringify({ topicId: image!.id, sourceTopicId, state, isFailover, promotion } satisfies TopicRecord);
}
