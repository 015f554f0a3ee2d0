import type { PartitionLog } from '../../log/index.ts';
import type { Entry, Index, NodeId, RaftNode, SendGate } from '../../raft/index.ts';
import { chargeOf } from '../../transport/index.ts';
import type { NodeFlow } from './node-flow.ts';
import type { LiveSender, PeerTurns, Reservation } from './peer-turns.ts';

const UNLIMITED: Reservation = { bytesMax: Number.POSITIVE_INFINITY, end() {} };

interface GateOwner {
  readonly node: RaftNode;
  pump(): void;
}

/** A list of the messages that the Raft node has made, but not handed out. */
interface Queued {
  readonly turns: PeerTurns;
  readonly bytes: number;
  readonly next: Queued | undefined;
}

/** Keeps the leader of one group within the budgets of its peers. */
export class GroupGate implements SendGate, LiveSender {
  readonly #flow: NodeFlow;
  readonly #log: PartitionLog;
  readonly #owner: GateOwner;
  readonly #isExempt: boolean;
  #queued: Queued | undefined;

  constructor(flow: NodeFlow, log: PartitionLog, owner: GateOwner) {
    this.#flow = flow;
    this.#log = log;
    this.#owner = owner;
    this.#isExempt = !flow.appliesTo(log.id.topic);
  }

  admit(peer: NodeId, from: Index): number {
    // Entries on disk wait in `reserveOld`.
    if (this.#isExempt || from < this.#log.memoryFrom) return UNLIMITED.bytesMax;
    return this.#flow.turnsAt(peer).admit(this);
  }

  onQueued(peer: NodeId, entries: readonly Entry[]): void {
    this.#queued = { turns: this.#flow.turnsAt(peer), bytes: chargeOf(entries), next: this.#queued };
    this.#queued.turns.reserve(this.#queued.bytes);
  }

  /** The transport has counted the messages of the Raft node, or they were dropped. */
  onSent(): void {
    for (; this.#queued !== undefined; this.#queued = this.#queued.next) this.#queued.turns.release(this.#queued.bytes);
  }

  takeTurn(peer: NodeId): void {
    this.#owner.node.resumeSending(peer);
    this.#owner.pump();
  }

  /** Resolves when entries may be read from disk for `peer`; with undefined if they could not be sent. */
  reserveOld(peer: NodeId): Promise<Reservation | undefined> {
    if (this.#isExempt) return Promise.resolve(UNLIMITED);
    return new Promise((resolve) => this.#flow.turnsAt(peer).awaitOld(this, resolve));
  }

  close(): void {
    this.onSent();
    for (const turns of this.#flow.allTurns()) turns.leave(this);
  }
}
