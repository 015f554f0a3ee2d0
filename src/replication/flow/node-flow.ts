import type { LogManager } from '../../log/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { Budgets } from '../../transport/index.ts';
import { PeerTurns } from './peer-turns.ts';

export interface NodeFlowOptions {
  readonly budgets: Budgets | undefined;
  readonly logs: Pick<LogManager, 'followerMemory'>;
  /** The topic that never waits for a budget: metadata is small, and a node needs it most when it is behind. */
  readonly exemptTopic: string | undefined;
  readonly defer: (callback: () => void) => void;
}

/** Connects the budgets of the transport to the memory of this node's logs, and to the groups that it leads. */
export class NodeFlow {
  readonly #options: NodeFlowOptions;
  readonly #turns = new Map<NodeId, PeerTurns>();

  constructor(options: NodeFlowOptions) {
    this.#options = options;
    options.budgets?.grantFrom(options.logs.followerMemory);
    options.budgets?.onChange((peer) => this.#turns.get(peer)?.wake());
  }

  appliesTo(topic: string): boolean {
    return topic !== this.#options.exemptTopic;
  }

  turnsAt(peer: NodeId): PeerTurns {
    let turns = this.#turns.get(peer);
    if (turns === undefined) {
      turns = new PeerTurns(peer, this.#options.budgets, this.#options.defer);
      this.#turns.set(peer, turns);
    }
    return turns;
  }

  allTurns(): Iterable<PeerTurns> {
    return this.#turns.values();
  }
}
