import type { NodeId } from '../../raft/index.ts';
import type { Transport } from '../../transport/index.ts';

const METHOD = 'replication.stopping';
const TIMEOUT_MS = 500;
const NOTHING = Buffer.alloc(0);

/**
 * The peers that are about to stop. They are not made leaders: otherwise, nodes that stop together would transfer
 * leadership back and forth.
 */
export class StoppingPeers {
  readonly #transport: Transport;
  readonly #peers = new Set<NodeId>();

  constructor(transport: Transport) {
    this.#transport = transport;
    transport.serve(METHOD, (from) => {
      this.#peers.add(from);
      return NOTHING;
    });
  }

  has(peer: NodeId): boolean {
    return this.#peers.has(peer);
  }

  /** The connection is broken or new: the announcement may be from before a restart. */
  forget(peer: NodeId): void {
    this.#peers.delete(peer);
  }

  /** Announces to `peers` that this node is about to stop. Resolves when all have responded or failed. */
  async announce(peers: Iterable<NodeId>): Promise<void> {
    const calls = [...peers].map((peer) => this.#transport.call(peer, METHOD, NOTHING, { timeoutMs: TIMEOUT_MS }));
    await Promise.allSettled(calls);
  }
}
