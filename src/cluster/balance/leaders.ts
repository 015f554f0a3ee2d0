import type { NodeId } from '../../raft/index.ts';
import { byLoad, type Draft, increase, type Layout } from './layout.ts';

/** The preferred leader of a partition becomes `to`. */
interface Handover {
  readonly draft: Draft;
  readonly from: NodeId;
  readonly to: NodeId;
}

/**
 * Evens out the number of preferred leaders by changing the order of replicas, which copies nothing. All replicas are
 * on members of the layout. Yields between small pieces of work.
 */
export function* spreadLeaders(layout: Layout): Generator<void, void> {
  const leaders = new Leaders(layout);
  for (const [at, draft] of layout.drafts.entries()) {
    leaders.include(draft, at);
    yield;
  }
  // A member without a chain finds none later: other chains do not pass through the members that it reaches.
  const done = new Set<NodeId>();
  for (;;) {
    const from = byLoad(leaders.counts).findLast((member) => !done.has(member));
    if (from === undefined) return;
    const chain = leaders.chainFrom(from);
    if (chain === undefined) done.add(from);
    else for (const handover of chain) leaders.apply(handover);
    yield;
  }
}

class Leaders {
  readonly counts = new Map<NodeId, number>();
  /** By leader and follower: the partitions whose leadership can pass between them, with their positions. */
  readonly #shared = new Map<NodeId, Map<NodeId, Map<Draft, number>>>();
  readonly #layout: Layout;

  constructor(layout: Layout) {
    this.#layout = layout;
    for (const member of layout.ids) {
      this.counts.set(member, 0);
      this.#shared.set(member, new Map());
    }
  }

  include(draft: Draft, position: number): void {
    const [leader, ...followers] = draft.replicas;
    increase(this.counts, leader!, 1);
    if (draft.source.freedom !== 'any') return;
    const shared = this.#shared.get(leader!)!;
    for (const follower of followers) {
      shared.set(follower, (shared.get(follower) ?? new Map<Draft, number>()).set(draft, position));
    }
  }

  apply({ draft, from, to }: Handover): void {
    const { replicas } = draft;
    const shared = this.#shared.get(from)!;
    const position = shared.get(to)!.get(draft)!;
    for (const follower of replicas.slice(1)) shared.get(follower)!.delete(draft);
    increase(this.counts, from, -1);
    replicas[replicas.indexOf(to)] = from;
    replicas[0] = to;
    this.include(draft, position);
  }

  /** The shortest chain of handovers from `start` to a member that leads at least two partitions fewer. */
  chainFrom(start: NodeId): readonly Handover[] | undefined {
    const enough = this.counts.get(start)! - 1;
    const chains = new Map<NodeId, readonly Handover[]>([[start, []]]);
    // The loop also visits the entries that it adds.
    for (const [member, chain] of chains) {
      for (const handover of this.#handoversOf(member)) {
        if (chains.has(handover.to) || this.#layout.isAtReserve(handover.to)) continue;
        const longer = [...chain, handover];
        if (this.counts.get(handover.to)! < enough) return longer;
        chains.set(handover.to, longer);
      }
    }
    return undefined;
  }

  /** One handover to each follower, in the order of the partitions. */
  #handoversOf(from: NodeId): readonly Handover[] {
    const handovers: (Handover & { readonly position: number })[] = [];
    for (const [to, drafts] of this.#shared.get(from)!) {
      const first = drafts.entries().next().value;
      if (first !== undefined) handovers.push({ draft: first[0], from, to, position: first[1] });
    }
    return handovers.sort((a, b) => a.position - b.position);
  }
}
