import { formatAddress, IntervalTask, ZERO_UUID } from '../../base/index.ts';
import { type BrokerAddress, Fetcher, type KafkaClient, KafkaError } from '../../client/index.ts';
import { type MetadataResponseTopic, metadataApi } from '../../protocol/generated/metadata.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { RaftPartition } from '../../replication/index.ts';
import { reasonOf } from '../reason.ts';
import { openSource } from '../source/open-source.ts';
import { isOtherTopic } from '../source/source-topics.ts';
import type { Link, LinkedTopic, LinkServices, LinkTotals, PartitionReport } from '../types.ts';
import { FetchRate } from './fetch-rate.ts';
import { Lane, type LaneContext } from './lane.ts';
import { type MirrorContext, PartitionMirror, type Route } from './partition-mirror.ts';
import { recreated } from './stop.ts';

/** Memory for the fetch responses of all sources on one event loop. A larger batch is still fetched. */
const RESPONSES_BYTES = 32 * 1024 * 1024;
const RESPONSE_BYTES_MAX = 8 * 1024 * 1024;
const RESPONSE_BYTES_MIN = 256 * 1024;
const ROUTING_INTERVAL_MS = 100;
/** Metadata refresh interval. Needed even without errors, because a deposed leader may keep responding. */
const METADATA_MS = 5_000;
/** Time before a different topic id counts, because a broker's metadata can be stale for a moment. */
const OTHER_ID_MS = 2_000;
const STALLED_MS = 1_000;

/** Mirrors the partitions of one link that this node leads: finds their source leaders, and runs a lane for each. */
export class MirrorFetcher {
  readonly #services: LinkServices;
  readonly #context: MirrorContext & { link: Link };
  readonly #laneContext: LaneContext;
  readonly #routing: IntervalTask;
  /** Lanes by the source broker's `host:port`. */
  readonly #lanes = new Map<string, Lane>();
  #copies = new Map<RaftPartition, PartitionMirror>();
  /** Client for metadata requests. Each lane has its own client, since its fetches block. */
  #source: KafkaClient | undefined;
  #clients = 0;
  #metadataMs = 0;
  readonly #stalled = new Map<PartitionMirror, Route>();
  #isProbing = false;

  /** `allLanes`: the number of lanes of all links on this event loop. */
  constructor(services: LinkServices, link: Link, allLanes: () => number) {
    const { clock, logger, partitions } = services;
    this.#services = services;
    this.#context = { link, clock, logger, partitions, counts: { copiedBytes: 0, acceptedGaps: 0 } };
    this.#laneContext = {
      services,
      rate: new FetchRate(clock),
      responseBytesMax: () =>
        Math.max(RESPONSE_BYTES_MIN, Math.min(RESPONSE_BYTES_MAX, Math.floor(RESPONSES_BYTES / allLanes()))),
      onUnrouted: () => this.#routing.hurry(),
      onStalled: (copy, route) => {
        if (clock.monotonicMs() - copy.stalledSinceMs! < STALLED_MS) return;
        this.#stalled.set(copy, route);
        if (!this.#isProbing) void this.#probeGaps();
      },
    };
    const intervalMs = (): number => (this.#copies.size > 0 ? ROUTING_INTERVAL_MS : METADATA_MS);
    this.#routing = new IntervalTask({ clock, intervalMs, run: (signal) => this.#route(signal) });
  }

  get laneCount(): number {
    return this.#lanes.size;
  }

  /** Applies the state of the link and its topics. Called regularly, and when the metadata changes. */
  follow(link: Link, topics: readonly LinkedTopic[]): void {
    const before = this.#context.link;
    const isChanged = link !== before && JSON.stringify(link) !== JSON.stringify(before);
    this.#context.link = link;
    const copies = new Map<RaftPartition, PartitionMirror>();
    let [all, own] = [0, 0];
    for (const { name, state, image, sourceTopicId, firstAdded } of topics) {
      if (state === 'promoted' || image === undefined) continue;
      if (state !== 'paused') all += image.partitions.length;
      for (const { partition: index } of image.partitions) {
        const partition = this.#services.partitions.get(name, index);
        if (partition?.topicId !== image.id || !partition.isLeader) continue;
        const known = this.#copies.get(partition);
        const copy =
          known?.log.isLeading === true ? known : new PartitionMirror(partition, sourceTopicId, this.#context);
        if (copy !== known) this.#routing.hurry();
        if (isChanged) copy.retryAtMs = 0;
        if (state !== 'paused') own++;
        copy.isAdded = firstAdded !== undefined && index >= firstAdded;
        copy.follow(state);
        copies.set(partition, copy);
      }
    }
    for (const [partition, copy] of this.#copies) if (copies.get(partition) !== copy) copy.follow('promoted');
    this.#copies = copies;
    this.#laneContext.rate.bytesPerSecond = Math.ceil((link.bytesPerSecond * Math.max(1, own)) / Math.max(1, all));
    if (link.credentials !== before.credentials || link.bootstrapServers.join() !== before.bootstrapServers.join())
      this.#disconnect();
  }

  reports(): (readonly [topicId: string, PartitionReport])[] {
    const leading = [...this.#copies].filter(([, { log }]) => log.isLeading);
    return leading.map(([{ topicId }, copy]) => [topicId, copy.report()]);
  }

  totals(): LinkTotals {
    const reports = this.reports().map(([, report]) => report);
    return {
      ...this.#context.counts,
      partitions: reports.length,
      waiting: reports.filter(({ state }) => state === 'waiting').length,
      stopped: reports.filter(({ state }) => state === 'stopped').length,
      lagRecords: reports.reduce((sum, { lagRecords }) => sum + Math.max(0, lagRecords), 0),
      lagSeconds: reports.reduce((longest, { lagMs }) => Math.max(longest, lagMs), 0) / 1000,
    };
  }

  close(): void {
    void this.#routing.close();
    this.#disconnect();
    this.#copies.clear();
  }

  #disconnect(): void {
    for (const copy of this.#copies.values()) copy.route = undefined;
    for (const lane of this.#lanes.values()) lane.close();
    this.#lanes.clear();
    this.#stalled.clear();
    this.#closeSource();
  }

  #closeSource(): void {
    this.#source?.close();
    this.#source = undefined;
  }

  /** Requests source metadata for partitions that need a route, and periodically for all. */
  async #route(signal: AbortSignal): Promise<void> {
    const nowMs = this.#services.clock.monotonicMs();
    // Close idle lanes, so that a new one reads the credentials again.
    for (const [broker, lane] of this.#lanes) {
      if (!lane.isIdle) continue;
      lane.close();
      this.#lanes.delete(broker);
    }
    const active = [...this.#copies.values()].filter(({ isActive }) => isActive);
    if (active.length === 0) return this.#disconnect();
    const isRegular = nowMs - this.#metadataMs >= METADATA_MS;
    const due = active.filter(({ route, retryAtMs }) => (route === undefined ? retryAtMs <= nowMs : isRegular));
    if (due.length === 0) return;
    if (isRegular) this.#metadataMs = nowMs;
    const byTopic = Map.groupBy(due, ({ topic }) => topic);
    try {
      const { link } = this.#context;
      // Start each client with another broker, because one that is cut off from its cluster has stale metadata.
      const first = this.#source === undefined ? this.#clients++ % link.bootstrapServers.length : 0;
      const bootstrapServers = [...link.bootstrapServers.slice(first), ...link.bootstrapServers.slice(0, first)];
      this.#source ??= openSource({ ...link, bootstrapServers }, this.#services);
      const request = { topics: Array.from(byTopic.keys(), (name) => ({ name })), allowAutoTopicCreation: false };
      const { brokers, topics } = await (await this.#source.anyBroker()).ask(metadataApi, request);
      if (signal.aborted) return this.#closeSource();
      const addresses = new Map(brokers.map((broker) => [broker.nodeId, broker]));
      const found = new Map(topics.map((topic) => [topic.name, topic]));
      for (const [name, copies] of byTopic) this.#routeTopic(copies, found.get(name), addresses);
    } catch (error) {
      for (const copy of due) if (copy.route === undefined) copy.wait(`cannot reach the source: ${reasonOf(error)}`);
      this.#closeSource();
    }
    if (due.some(({ isFailing }) => isFailing)) this.#closeSource();
  }

  #routeTopic(
    copies: readonly PartitionMirror[],
    topic: MetadataResponseTopic | undefined,
    brokers: ReadonlyMap<number, BrokerAddress>,
  ): void {
    const nowMs = this.#services.clock.monotonicMs();
    const partitions = new Map(topic?.partitions.map((each) => [each.partitionIndex, each]));
    const { errorCode = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, topicId = ZERO_UUID } = topic ?? {};
    for (const copy of copies) {
      if (!copy.isActive) continue;
      const isOther = isOtherTopic(copy.sourceTopicId, topicId);
      copy.otherIdSinceMs = isOther ? (copy.otherIdSinceMs ?? nowMs) : undefined;
      const { leaderId = -1, leaderEpoch = -1 } = partitions.get(copy.partition) ?? {};
      const address = brokers.get(leaderId);
      if (nowMs - (copy.otherIdSinceMs ?? nowMs) >= OTHER_ID_MS) copy.stop(recreated(copy.log.endOffset));
      else if (isOther) copy.wait('the topic has another id at the source');
      else if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
        copy.wait('the source does not have the topic; fail over to keep this copy, or delete it');
      else if (errorCode !== ErrorCode.NONE) copy.wait(`the source answers ${new KafkaError(errorCode).message}`);
      else if (leaderEpoch >= 0 && leaderEpoch < (copy.route?.leaderEpoch ?? -1)) continue;
      else if (address === undefined) copy.wait('the partition has no leader at the source');
      else if (leaderEpoch >= 0 && leaderEpoch < (copy.lastEpoch?.[0] ?? -1))
        copy.wait(
          `the source has leader epoch ${leaderEpoch}, below that of the copied records: it may have lost its data`,
        );
      else this.#assign(copy, address, leaderEpoch);
    }
  }

  #assign(copy: PartitionMirror, address: BrokerAddress, leaderEpoch: number): void {
    const broker = formatAddress(address.host, address.port);
    if (copy.route?.broker === broker && copy.route.leaderEpoch === leaderEpoch) return;
    const lane =
      this.#lanes.get(broker) ?? new Lane(openSource(this.#context.link, this.#services), address, this.#laneContext);
    this.#lanes.set(broker, lane);
    copy.route = { broker, leaderEpoch, isChecked: false, isNew: true };
    lane.add(copy, copy.route);
  }

  /** Probes stalled partitions one at a time, to tell gaps from records that the source still has to load. */
  async #probeGaps(): Promise<void> {
    this.#isProbing = true;
    let client: KafkaClient | undefined;
    for (const [copy, route] of this.#stalled) {
      const { topic, partition, sourceTopicId: topicId, position: offset } = copy;
      try {
        if (copy.route !== route) continue;
        client ??= openSource(this.#context.link, this.#services);
        const { bytes, nextOffset, logStartOffset } = await new Fetcher(client).read(
          { topic, partition, topicId, offset },
          { maxBytes: 1, maxWaitMs: 0 },
        );
        if (copy.position !== offset) continue;
        if (bytes.length > 0) route.isLoading = true;
        else if (logStartOffset <= offset && nextOffset > offset) route.gapEnd = nextOffset;
      } catch (error) {
        if (copy.route === route) copy.wait(`cannot fetch from the source: ${reasonOf(error)}`);
      } finally {
        copy.stalledSinceMs &&= this.#services.clock.monotonicMs();
        this.#stalled.delete(copy);
      }
    }
    client?.close();
    this.#isProbing = false;
  }
}
