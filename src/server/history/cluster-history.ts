import type { Metadata } from '../../metadata/index.ts';
import type { Transport } from '../../transport/index.ts';
import type { MissingHistory, NodeHistory } from '../../web/api/index.ts';
import type { HistoryRecorder } from './node-history.ts';

const METHOD = 'node-history';
const TIMEOUT_MS = 2_000;

/** Serves this node's metric history to the other nodes, and requests theirs. */
export class ClusterHistory {
  readonly #nodeId: number;
  readonly #own: HistoryRecorder;
  readonly #metadata: Metadata;
  readonly #transport: Transport | undefined;

  constructor(nodeId: number, own: HistoryRecorder, metadata: Metadata, transport: Transport | undefined) {
    this.#nodeId = nodeId;
    this.#own = own;
    this.#metadata = metadata;
    this.#transport = transport;
    transport?.serve(METHOD, () => Buffer.from(JSON.stringify(own.read())));
  }

  /** Returns the history of every cluster member, sorted by node id. */
  read(): Promise<readonly (NodeHistory | MissingHistory)[]> {
    const ids = [...this.#metadata.state.members.keys()].sort((a, b) => a - b);
    return Promise.all(ids.map((id) => (id === this.#nodeId ? this.#own.read() : this.#ask(id))));
  }

  async #ask(nodeId: number): Promise<NodeHistory | MissingHistory> {
    try {
      const answer = await this.#transport!.call(nodeId, METHOD, Buffer.alloc(0), { timeoutMs: TIMEOUT_MS });
      return JSON.parse(answer.toString()) as NodeHistory;
    } catch (error) {
      return { nodeId, missing: (error as Error).message };
    }
  }
}
