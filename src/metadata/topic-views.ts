import type { Uuid } from '../base/index.ts';
import type { NodeId, Term } from '../raft/index.ts';
import { sameOrder } from './assignment.ts';
import type { MetadataState } from './state.ts';
import type { MetadataChange, PartitionImage, TopicImage } from './types.ts';

/** Leader and ISR of a partition, as its Raft group on this node knows them. */
export interface LeaderState {
  readonly partition: number;
  readonly leaderId: NodeId | -1;
  readonly leaderEpoch: Term;
  /** Correct only on the leader itself. */
  readonly isr: readonly NodeId[];
}

interface CachedView {
  readonly base: TopicImage;
  view: TopicImage;
  /** Partitions whose observed leader has changed since. During a failover, a view is read after each of them. */
  readonly outdated: Set<number>;
}

/**
 * The topics as this node shows them: the metadata, updated with the leaders that the Raft groups on this node already
 * know. A node with a replica learns of an election at once; all others learn of it from the metadata a moment later.
 */
export class TopicViews {
  readonly #state: MetadataState;
  readonly #nodeId: NodeId;
  readonly #observed = new Map<Uuid, (LeaderState | undefined)[]>();
  readonly #views = new Map<Uuid, CachedView>();
  #sorted: { readonly base: readonly TopicImage[]; readonly views: readonly TopicImage[] } | undefined;

  constructor(state: MetadataState, nodeId: NodeId, earlier?: TopicViews) {
    this.#state = state;
    this.#nodeId = nodeId;
    if (earlier !== undefined) this.#observed = new Map(earlier.#observed);
  }

  topic(name: string): TopicImage | undefined {
    return this.#view(this.#state.topic(name));
  }

  topicById(id: Uuid): TopicImage | undefined {
    return this.#view(this.#state.topicById(id));
  }

  topics(): readonly TopicImage[] {
    const base = this.#state.topics();
    if (this.#sorted?.base !== base) this.#sorted = { base, views: base.map((topic) => this.#view(topic)!) };
    return this.#sorted.views;
  }

  /** Ignores epochs lower than the known one, since clients rely on epochs that never decrease. */
  observe(id: Uuid, leaders: readonly LeaderState[]): readonly MetadataChange[] {
    const base = this.#state.topicById(id);
    if (base === undefined) return [];
    const observed = this.#observed.getOrInsertComputed(id, () => []);
    const changes: MetadataChange[] = [];
    // Compares partitions, not whole topics: a failover reports a thousand partitions one by one.
    for (const leader of leaders) {
      const { partition } = leader;
      const [image, known] = [base.partitions[partition], observed[partition]];
      if (image === undefined || (known !== undefined && leader.leaderEpoch < known.leaderEpoch)) continue;
      observed[partition] = leader;
      if (sameLeader(this.#merge(image, known), this.#merge(image, leader))) continue;
      this.#outdate(id, partition);
      changes.push({ kind: 'leader-changed', topic: base.name, partition });
    }
    return changes;
  }

  /** Discards the observed leader of a partition without a replica on this node, since it would become outdated. */
  forget(id: Uuid, partition: number): void {
    const observed = this.#observed.get(id);
    if (observed?.[partition] === undefined) return;
    observed[partition] = undefined;
    this.#outdate(id, partition);
  }

  forgetTopic(id: Uuid): void {
    this.#observed.delete(id);
    this.refresh(id);
  }

  /** Discards the cached views of one topic, or of all, for example after a change of the fenced brokers. */
  refresh(id?: Uuid): void {
    if (id === undefined) this.#views.clear();
    else this.#views.delete(id);
    this.#sorted = undefined;
  }

  #outdate(id: Uuid, partition: number): void {
    this.#views.get(id)?.outdated.add(partition);
    this.#sorted = undefined;
  }

  #view(base: TopicImage | undefined): TopicImage | undefined {
    if (base === undefined) return undefined;
    const observed = this.#observed.get(base.id);
    if (observed === undefined) return base;
    const known = this.#views.get(base.id);
    if (known?.base === base) return this.#update(known, observed);
    const partitions = base.partitions.map((image) => this.#merge(image, observed[image.partition]));
    const view = { ...base, partitions };
    this.#views.set(base.id, { base, view, outdated: new Set() });
    return view;
  }

  #update(cached: CachedView, observed: readonly (LeaderState | undefined)[]): TopicImage {
    const { base, view, outdated } = cached;
    if (outdated.size === 0) return view;
    // Readers may keep the previous view.
    const partitions = view.partitions.slice();
    for (const at of outdated) partitions[at] = this.#merge(base.partitions[at]!, observed[at]);
    outdated.clear();
    cached.view = { ...base, partitions };
    return cached.view;
  }

  #merge(image: PartitionImage, seen: LeaderState | undefined): PartitionImage {
    if (seen === undefined || seen.leaderEpoch < image.leaderEpoch) return image;
    // This node knows no leader during an election, or when it is cut off, so use the metadata. Callers that need to
    // know more ask the replica itself.
    if (seen.leaderId === -1) return image;
    const leads = seen.leaderId === this.#nodeId;
    if (seen.leaderEpoch === image.leaderEpoch && !leads && image.leaderId !== -1) return image;
    const unusable = !leads && this.#state.fencedBrokers.has(seen.leaderId);
    const { leaderEpoch } = seen;
    return {
      ...image,
      leaderEpoch,
      leaderId: unusable ? -1 : seen.leaderId,
      isr: leads ? seen.isr.filter((node) => image.replicas.includes(node)) : image.isr,
    };
  }
}

function sameLeader(a: PartitionImage, b: PartitionImage): boolean {
  return a.leaderId === b.leaderId && a.leaderEpoch === b.leaderEpoch && sameOrder(a.isr, b.isr);
}
