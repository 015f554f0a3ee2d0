import type { EntriesRead, PartitionLog } from '../../log/index.ts';
import type { EntryLoad, RaftNode } from '../../raft/index.ts';
import type { GroupGate } from '../flow/group-gate.ts';
import type { GroupContext } from './group-types.ts';

/** Limit for `#moveCredit` while no new replica waits for entries: it would otherwise grow while one is away. */
const MOVE_CREDIT_BYTES_MAX = 16 << 20;

export interface EntryLoaderOptions {
  readonly log: PartitionLog;
  readonly context: Pick<GroupContext, 'nodeId' | 'scheduler' | 'moves'>;
  readonly gate: GroupGate;
  /** The group's Raft node, which is replaced after a storage failure; undefined when the group is closed. */
  readonly currentNode: () => RaftNode | undefined;
  /** The Raft node has the entries. The group sends them, and releases `read`. */
  readonly onLoaded: (read: EntriesRead | undefined) => void;
}

/** Reads entries that a follower lacks and that are no longer in memory, for new replicas at the rate of moves. */
export class EntryLoader {
  readonly #options: EntryLoaderOptions;
  /**
   * Bytes that new replicas get beyond the rate limit of moves, because producers have added as many. Otherwise a
   * partition that grows faster than the limit could never move.
   */
  #moveCredit = 0;
  /** Loads for new replicas that wait for the rate limit, or are in progress. */
  #moveLoads = 0;

  constructor(options: EntryLoaderOptions) {
    this.#options = options;
  }

  noteProposed(bytes: number, learners: number): void {
    if (learners === 0) this.#moveCredit = 0;
    else if (this.#moveLoads > 0 || this.#moveCredit < MOVE_CREDIT_BYTES_MAX) this.#moveCredit += learners * bytes;
  }

  load(node: RaftNode, load: EntryLoad): void {
    const { log, context } = this.#options;
    const { moves } = context;
    const send = (bytesMax: number): Promise<number> => this.#send(node, load, bytesMax);
    if (!node.membership.learners.includes(load.peer) || !moves.appliesTo(log.id.topic)) {
      void send(load.bytesMax);
      return;
    }
    const copy = { ...log.id, leader: context.nodeId, follower: load.peer };
    this.#moveLoads++;
    const sent = moves.send(copy, async () => {
      const sizeBytes = await send(Math.min(load.bytesMax, moves.pieceBytesMax(copy) + this.#moveCredit));
      const credited = Math.min(sizeBytes, this.#moveCredit);
      this.#moveCredit -= credited;
      return sizeBytes - credited;
    });
    void sent.finally(() => this.#moveLoads--);
  }

  /** Waits for the peer's budget first, so that nothing is read that cannot be sent. Returns the size of the entries. */
  async #send(node: RaftNode, load: EntryLoad, bytesMax: number): Promise<number> {
    const { context, gate, currentNode } = this.#options;
    if (node !== currentNode() || node.term !== load.term) return 0;
    const room = await gate.reserveOld(load.peer);
    if (room === undefined) {
      node.onLoaded(load, undefined);
      return 0;
    }
    const sizeBytes = await context.scheduler.loads.run(() =>
      this.#read(node, load, Math.min(bytesMax, room.bytesMax)),
    );
    room.end(sizeBytes);
    return sizeBytes;
  }

  /** Reads entries for the Raft node that asked for them. Returns their size. */
  async #read(node: RaftNode, load: EntryLoad, bytesMax: number): Promise<number> {
    const { log, currentNode, onLoaded } = this.#options;
    if (node !== currentNode()) return 0;
    let read: EntriesRead | undefined;
    try {
      read = await log.entries(load.from, load.to, bytesMax);
    } catch {
      // The Raft node asks again. Entries that the log no longer has are replaced by a snapshot.
    }
    if (node !== currentNode()) {
      read?.release();
      return 0;
    }
    const sizeBytes = read?.entries.reduce((sum, { data }) => sum + data.length, 0) ?? 0;
    node.onLoaded(load, read === undefined || read.entries.length === 0 ? undefined : read.entries);
    onLoaded(read);
    return sizeBytes;
  }
}
