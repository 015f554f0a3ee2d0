import { type Message, MessageType, type NodeId, type SnapshotMessage } from '../../src/raft/index.ts';
import type { SeededRandom } from '../world/random.ts';
import { fillsSuccessor } from './known-gaps.ts';
import type { Replica, ReplicaWorld } from './replica.ts';

/** A message on the network. */
export interface Envelope {
  readonly message: Message;
  /** How often its receiver had erased its log when it was sent. Only the simulator knows that. */
  readonly erasures: number;
}

const COPY_MS_MIN = 5;
/** Messages that are kept of each replica, for an echo. */
const RECENT_MAX = 32;

/**
 * Hands messages to replicas. In runs with moves, it also does what the replication layer does first: a snapshot is
 * copied from the node that offers it, while other messages pass.
 */
export class Delivery {
  private readonly world: ReplicaWorld;
  private readonly random: SeededRandom;
  private readonly replicaOf: (id: NodeId) => Replica;
  /** The snapshot that each node has sent last, and the start of its process that did so. */
  private readonly offers = new Map<NodeId, { readonly index: number; readonly incarnation: number }>();
  private readonly copies = new Map<Replica, { readonly message: SnapshotMessage; readonly incarnation: number }>();
  /** The last messages from and to each replica, by the number of logs that its node had erased before. */
  private readonly recent = new Map<Replica, Envelope[][]>();

  constructor(world: ReplicaWorld, random: SeededRandom, replicaOf: (id: NodeId) => Replica) {
    this.world = world;
    this.random = random;
    this.replicaOf = replicaOf;
  }

  wrap(message: Message): Envelope {
    if (message.type === MessageType.Snapshot) {
      const { incarnation } = this.replicaOf(message.from).machine;
      this.offers.set(message.from, { index: message.snapshot.index, incarnation });
    }
    const envelope = { message, erasures: this.replicaOf(message.to).erasures };
    if (this.world.plan.group.moves === undefined) return envelope;
    this.remember(this.replicaOf(message.from), envelope);
    this.remember(this.replicaOf(message.to), envelope);
    return envelope;
  }

  /** Delivers the last messages from and to the replica that the node has erased last. */
  echo(replica: Replica): void {
    for (const envelope of this.recent.get(replica)?.[replica.erasures - 1] ?? []) this.deliver(envelope);
  }

  deliver({ message, erasures }: Envelope): void {
    const replica = this.replicaOf(message.to);
    const { moves } = this.world.plan.group;
    if (moves === undefined || !replica.isRunning) {
      replica.receive(message);
      return;
    }
    if (erasures < replica.erasures) {
      if (fillsSuccessor(message, replica)) {
        this.world.trace.excuse('first entries for an erased replica are dropped below feature level 8');
        return;
      }
      this.world.reach('a message for an erased replica reaches its successor', replica);
    }
    const { term, commitIndex } = replica.node;
    const isCopied = message.type === MessageType.Snapshot && message.term >= term && replica.node.accepts(message);
    if (isCopied && message.snapshot.index > commitIndex) this.copy(replica, message, moves.copyMsMax);
    else replica.receive(message);
  }

  private remember(replica: Replica, envelope: Envelope): void {
    const { type } = envelope.message;
    // Heartbeats would soon displace all others.
    if (!replica.hasLog || type === MessageType.HeartbeatResponse) return;
    if (type === MessageType.Heartbeat && !this.random.permille(100)) return;
    const byErasures = this.recent.get(replica) ?? [];
    this.recent.set(replica, byErasures);
    byErasures[replica.erasures] ??= [];
    const envelopes = byErasures[replica.erasures]!;
    if (envelopes.push(envelope) > RECENT_MAX) envelopes.shift();
  }

  /** See SnapshotFetches. */
  private copy(replica: Replica, message: SnapshotMessage, copyMsMax: number): void {
    const { incarnation } = replica.machine;
    const present = this.copies.get(replica);
    if (!this.isOffered(message) || (present?.incarnation === incarnation && this.isSame(present.message, message)))
      return;
    const copy = { message, incarnation };
    this.copies.set(replica, copy);
    this.world.reach('a snapshot is being copied', replica);
    replica.machine.after(this.random.between(COPY_MS_MIN, copyMsMax) * 1000, () => {
      if (this.copies.get(replica) !== copy) return;
      this.copies.delete(replica);
      if (this.isOffered(message)) replica.receive(message);
    });
  }

  private isSame(left: SnapshotMessage, right: SnapshotMessage): boolean {
    return left.from === right.from && left.snapshot.index === right.snapshot.index;
  }

  private isOffered({ from, to, snapshot }: SnapshotMessage): boolean {
    const { index, incarnation } = this.offers.get(from)!;
    const isKept = index === snapshot.index && incarnation === this.replicaOf(from).machine.incarnation;
    return isKept && this.world.hears(from, to);
  }
}
