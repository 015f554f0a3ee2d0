import { type Uuid, ZERO_UUID } from '../base/index.ts';
import { ApiError } from '../metadata/index.ts';
import type { AlterLinkRequest } from '../protocol/generated/alter-link.ts';
import type { CreateLinkRequest } from '../protocol/generated/create-link.ts';
import type { DeleteLinkRequest } from '../protocol/generated/delete-link.ts';
import type { DescribeLinksRequest, DescribeLinksResponseLinkInput } from '../protocol/generated/describe-links.ts';
import { ErrorCode } from '../protocol/index.ts';
import { withGaps } from './gaps.ts';
import { neededSchemas } from './needed-schemas.ts';
import { anyPattern } from './source/scope.ts';
import { type LinkCall, linkStatus, type Probe } from './status.ts';
import type { LinkStore } from './store.ts';
import { recordedStarts } from './sync/chosen-starts.ts';
import { recordedMoves } from './sync/move.ts';
import { ACTIONS, chosenTopics, invalid, transition } from './transitions.ts';
import type { Link, LinkedTopic, LinkServices } from './types.ts';
import { refuseTakenNames, refuseUncopied } from './uncopied.ts';
import { recordedReturns, valuesOfReturns } from './way-back/recorded-returns.ts';

const NAME = /^[A-Za-z0-9][A-Za-z0-9._-]{0,99}$/;
const ADDRESS = /^([A-Za-z0-9._-]+|\[[0-9A-Fa-f:.]+\]):(\d{1,5})$/;
const PATTERN = /^[A-Za-z0-9._*-]{1,249}$/;
/** Maximum number of links; each has connections and buffers on every node. */
const LINKS_MAX = 32;
const LINK_BYTES_MAX = 256 * 1024;
const QUIET_MS = 5_000;
const PROBE_TIMEOUT_MS = 20_000;

/** Handles the requests that manage links, on any node. All handlers reject with ApiError. */
export class LinkAdmin {
  readonly #services: LinkServices;
  readonly #store: LinkStore;

  constructor(services: LinkServices, store: LinkStore) {
    this.#services = services;
    this.#store = store;
  }

  async create({ validateOnly, options, ...settings }: CreateLinkRequest): Promise<{ sourceClusterId: string }> {
    const { controller, clock, logger } = this.#services;
    const { name } = settings;
    await controller.catchUp();
    const taken = new ApiError(ErrorCode.DUPLICATE_RESOURCE, `The link ${name} exists already.`);
    if (this.#store.link(name) !== undefined) throw taken;
    if (this.#store.links().length >= LINKS_MAX)
      throw new ApiError(ErrorCode.POLICY_VIOLATION, `There are ${LINKS_MAX} links already: delete one first.`);
    const link: Link = {
      ...settings,
      options: Object.fromEntries(options.map((each) => [each.name, each.value])),
      sourceClusterId: '',
      createdMs: clock.wallMs(),
      hasDepartures: true,
      isPaused: false,
      ending: 'none',
      isFailover: false,
      quietMs: QUIET_MS,
    };
    validate(link);
    const sourceClusterId = await this.#probe(link);
    await refuseTakenNames(this.#services, { ...link, sourceClusterId });
    if (validateOnly) return { sourceClusterId };
    if (!(await this.#store.create({ ...link, sourceClusterId }))) throw taken;
    logger.info({ link: name, source: link.bootstrapServers.join(',') }, `created the link ${name}`);
    return { sourceClusterId };
  }

  async describe({
    names,
    includePartitions,
  }: DescribeLinksRequest): Promise<{ links: DescribeLinksResponseLinkInput[] }> {
    const store = this.#store;
    if (names?.some((name) => store.link(name) === undefined)) await this.#services.controller.catchUp();
    const links = names === null ? store.links() : [...new Set(names)].map((name) => store.existing(name));
    const described = links.map(async (link) => {
      const status = await linkStatus(this.#services, link.name, store.topics(link), includePartitions);
      return {
        ...link,
        ...status,
        state: stateOf(link, status.topics),
        options: Object.entries(link.options).map(([name, value]) => ({ name, value })),
        topics: status.topics.map((topic) => ({
          ...topic,
          topicId: topic.image?.id ?? ZERO_UUID,
          promotedMs: topic.promotion?.promotedMs ?? -1,
        })),
        moves: includePartitions ? recordedMoves(store.values(link.name), status.topics) : [],
        starts: includePartitions ? recordedStarts(store.values(link.name)) : [],
        returns: includePartitions ? recordedReturns(store.values(link.name)) : [],
      };
    });
    return { links: await Promise.all(described) };
  }

  async alter(request: AlterLinkRequest): Promise<{ topics: readonly string[] }> {
    const { name } = request;
    const action = ACTIONS.find((each) => each === request.action);
    if (action === undefined) throw invalid(`There is no action "${request.action}": use ${ACTIONS.join(', ')}.`);
    await this.#services.controller.catchUp();
    const before = this.#store.existing(name);
    const link = changed(before, request);
    if (request.bootstrapServers !== null || request.credentials !== null) {
      const clusterId = await this.#probe(link);
      if (clusterId !== link.sourceClusterId)
        throw invalid(
          `These brokers belong to the cluster ${clusterId}, but the link copies from ${link.sourceClusterId}.`,
        );
    }
    const topics = this.#store.topics(before);
    await refuseTakenNames(this.#services, link, { link: before, topics });
    if (action === 'promote' && request.topics !== null)
      await refuseUncopied(this.#services, link, topics, request.topics);
    if (action === 'promote') {
      // Check the schemas now, before the operator stops the producers for a promotion that cannot finish.
      const schemas = await neededSchemas(this.#services, link, topics, chosenTopics(link, topics, request.topics));
      if (schemas?.obstacle !== undefined) throw invalid(`Cannot promote: ${schemas.obstacle}.`);
    }
    let chosen: readonly LinkedTopic[] = [];
    await this.#store.update(name, (link, topics) => {
      chosen = chosenTopics(link, topics, request.topics);
      const quietMs = action === 'promote' ? quietMsOf(link, topics, chosen, request.quietMs) : link.quietMs;
      const isUnderWay =
        request.topics === null ? link.ending === 'promoting' : chosen.every(({ state }) => state !== 'copying');
      // A promotion that is asked for again keeps its checks.
      const actions = (link.actions ?? 0) + (action === 'promote' && isUnderWay ? 0 : 1);
      const next = validate({ ...withGaps(changed(link, request), request, chosen), quietMs, actions });
      const values = valuesOfReturns(request.returns, topics);
      return { ...transition(action, next, chosen, request.topics === null), values };
    });
    this.#services.logger.info({ link: name, action, topics: request.topics?.join(',') }, `changed the link ${name}`);
    return { topics: chosen.map((topic) => topic.name) };
  }

  async delete({ name, deletesCopies }: DeleteLinkRequest): Promise<{ deletedTopics: readonly string[] }> {
    const { controller, logger } = this.#services;
    await controller.catchUp();
    let copies: readonly LinkedTopic[] = [];
    // Pause first, so that the sync does not mirror the deleted topics again.
    await this.#store.update(name, (link, topics) => {
      copies = topics.filter(({ state }) => state !== 'promoted');
      const opening = copies.find(({ state }) => state === 'stopping' || (state === 'promoting' && !deletesCopies));
      if (opening !== undefined)
        throw invalid(`Cannot delete the link ${name} while ${opening.name} is being promoted.`);
      if (copies.length > 0 && !deletesCopies) {
        const count = copies.length === 1 ? copies[0]!.name : `${copies.length} topics`;
        throw invalid(
          `The link ${name} still copies ${count}: promote or fail over first, or delete the copies with the link.`,
        );
      }
      const ending = link.ending === 'ended' ? 'ended' : 'none';
      return {
        link: { ...link, isPaused: true, ending },
        topics: copies.map((topic) => ({ ...topic, state: 'paused' })),
      };
    });
    // Together, since each may wait for its Iceberg table.
    await Promise.all(copies.map(({ image }) => this.#deleteCopy(name, image!.id)));
    await this.#store.delete(name);
    logger.info({ link: name, deletedTopics: copies.length }, `deleted the link ${name}`);
    return { deletedTopics: copies.map((topic) => topic.name) };
  }

  mayCopy(topic: string): boolean {
    const store = this.#store;
    const isPromoted = (link: Link): boolean =>
      store.topics(link).some(({ name, state }) => name === topic && state === 'promoted');
    return store
      .links()
      .some((link) => link.ending !== 'ended' && anyPattern(link.topicPatterns)(topic) && !isPromoted(link));
  }

  /** The link takes other actions while a table is written. After a failover, the topic may have records of its own. */
  #deleteCopy(linkName: string, id: Uuid): Promise<void> {
    const { controller } = this.#services;
    return this.#services.aroundDeletion(id, async () => {
      await controller.catchUp();
      const topic = this.#store.topics(this.#store.existing(linkName)).find(({ image }) => image?.id === id);
      if (topic !== undefined && topic.state !== 'paused')
        throw invalid(
          `Cannot delete the link ${linkName}: ${topic.name} was resumed or promoted meanwhile, and is kept.`,
        );
      // Only the controller can rule out a failover after this check.
      await controller.deleteTopic(id, { onlyMirror: true });
    });
  }

  /** Checks that every node reaches the source, since any may lead a partition. Returns the source's cluster id. */
  async #probe({ bootstrapServers, credentials }: Link): Promise<string> {
    const { metadata, calls } = this.#services;
    const call: LinkCall = { kind: 'probe', source: { bootstrapServers, credentials } };
    const probes = Array.from(metadata.brokers.keys(), async (id) => {
      const probe = await calls.call<LinkCall, Probe>(id, 'links', call, PROBE_TIMEOUT_MS).catch((error: Error) => {
        throw new ApiError(ErrorCode.REQUEST_TIMED_OUT, `Node ${id} does not answer: ${error.message}`);
      });
      if ('clusterId' in probe) return probe.clusterId;
      throw new ApiError(ErrorCode.INVALID_CONFIG, `Node ${id} cannot reach the source: ${probe.failure}`);
    });
    const [clusterId = '', ...others] = new Set(await Promise.all(probes));
    if (others.length > 0)
      throw invalid(`The nodes reach different clusters at this address: ${clusterId} and ${others[0]}.`);
    if (clusterId === metadata.clusterId) throw invalid('The source of a link must be another cluster, not this one.');
    return clusterId;
  }
}

function changed(link: Link, request: AlterLinkRequest): Link {
  const options = new Map(Object.entries(link.options));
  for (const { name, value } of request.options) {
    if (value === null) options.delete(name);
    else options.set(name, value);
  }
  return validate({
    ...link,
    bootstrapServers: request.bootstrapServers ?? link.bootstrapServers,
    topicPatterns: request.topicPatterns ?? link.topicPatterns,
    credentials: request.credentials ?? link.credentials,
    bytesPerSecond: request.bytesPerSecond === -1 ? link.bytesPerSecond : request.bytesPerSecond,
    options: Object.fromEntries(options),
  });
}

/** Returns the quiet time of a promotion. Promoting topics wait together, so it must not shorten that of the others. */
function quietMsOf(
  link: Link,
  topics: readonly LinkedTopic[],
  chosen: readonly LinkedTopic[],
  askedMs: number,
): number {
  const othersWait = topics.some((topic) => topic.state === 'promoting' && !chosen.includes(topic));
  return Math.max(askedMs < 0 ? QUIET_MS : askedMs, othersWait ? link.quietMs : 0);
}

/** Validates a link. Messages omit addresses and credential names, since a mistaken one may contain a password. */
function validate(link: Link): Link {
  const { name, bootstrapServers, topicPatterns, credentials } = link;
  const rule = 'up to 100 letters, digits, dots, dashes and underscores';
  if (!NAME.test(name)) throw invalid(`The name of a link must have ${rule}, and begin with a letter or digit.`);
  if (credentials !== '' && !NAME.test(credentials))
    throw invalid(`Credentials are named with ${rule}, not with a path.`);
  const isAddress = (each: string): boolean => {
    const port = Number(ADDRESS.exec(each)?.[2]);
    return port > 0 && port < 65_536;
  };
  if (bootstrapServers.length === 0 || !bootstrapServers.every(isAddress))
    throw invalid('Name the brokers of the source as host:port.');
  if (topicPatterns.length === 0) throw invalid('Name the topics to copy; * stands for any text.');
  const pattern = topicPatterns.find((each) => !PATTERN.test(each));
  if (pattern !== undefined)
    throw invalid(`No topic can match "${pattern}": use names in which * stands for any text.`);
  if (link.bytesPerSecond < 0) throw invalid('The rate limit must not be negative; 0 stands for no limit.');
  if (JSON.stringify(link).length > LINK_BYTES_MAX)
    throw invalid(`The settings of a link must not exceed ${LINK_BYTES_MAX} bytes.`);
  return link;
}

function stateOf({ ending, isPaused }: Link, topics: readonly LinkedTopic[]): string {
  if (ending === 'none') return isPaused ? 'paused' : 'copying';
  if (ending === 'promoting') return 'promoting';
  return topics.every(({ state }) => state === 'promoted') ? 'promoted' : 'stopping';
}
