import type { Logger } from '../../base/index.ts';
import type { DiskSpace } from '../../log/index.ts';
import type { Metadata } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { NodeCalls } from '../node-calls.ts';
import type { NodeState } from './node-state.ts';

const ASK_TIMEOUT_MS = 1_000;
const REASON = 'its disk is full, so it cannot store changes of the metadata';

export interface OutdatedMetadataOptions {
  readonly node: NodeState;
  readonly metadata: Metadata;
  readonly calls: NodeCalls;
  readonly space: DiskSpace;
  readonly logger: Logger;
  /** Called when the metadata is current again. */
  readonly onCurrent: () => void;
}

/**
 * Takes a node out of service that misses changes of the metadata because its disk is completely full. It would
 * otherwise send clients to former leaders. While no other node is ahead, as when all disks are full, it keeps serving.
 */
export class OutdatedMetadata {
  readonly #options: OutdatedMetadataOptions;
  /** The furthest position of another node at the previous check. Comparing with it ignores the usual short lag. */
  #othersEnd = 0;
  #isOutdated = false;
  #isChecking = false;

  constructor(options: OutdatedMetadataOptions) {
    this.#options = options;
    options.space.onMeasured(() => void this.#check());
  }

  /** Why this node must not serve clients; undefined if it may. */
  get problem(): string | undefined {
    return this.#isOutdated ? `node ${this.#options.node.record.nodeId} is out of service: ${REASON}` : undefined;
  }

  async #check(): Promise<void> {
    const { node, metadata, space, logger, onCurrent } = this.#options;
    if (this.#isChecking || !(space.isFull || this.#isOutdated)) return;
    const wasOutdated = this.#isOutdated;
    this.#isOutdated = metadata.appliedEnd < this.#othersEnd;
    if (this.#isOutdated && !wasOutdated) logger.error({}, `${this.problem}. Free some space`);
    if (wasOutdated && !this.#isOutdated) {
      logger.info({}, 'the metadata is current again, and the node serves clients');
      onCurrent();
    }
    const { nodeId, directoryId } = node.record;
    this.#isChecking = true;
    // This node may not know the controller any more; the other nodes refuse the request.
    if (this.#isOutdated) await this.#askOthers('controller.stopping', { nodeId, reason: REASON });
    const answers = await this.#askOthers<{ readonly end: number }>('cluster.membership', { nodeId, directoryId });
    this.#othersEnd = Math.max(this.#othersEnd, ...answers.map(({ end }) => end));
    this.#isChecking = false;
  }

  async #askOthers<Result>(method: string, request: { readonly nodeId: NodeId; readonly [field: string]: unknown }) {
    const { metadata, calls } = this.#options;
    const others = [...metadata.state.members.keys()].filter((member) => member !== request.nodeId);
    const asked = others.map((member) => calls.call<unknown, Result>(member, method, request, ASK_TIMEOUT_MS));
    return (await Promise.allSettled(asked)).flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []));
  }
}
