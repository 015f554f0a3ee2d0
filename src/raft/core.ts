import { CachingState } from './caching-state.ts';
import type { RaftSettings } from './config.ts';
import { RaftLog } from './log.ts';
import { MessageBuffer } from './message-buffer.ts';
import { type Envelope, type Message, MessageType } from './message-types.ts';
import type { Progress } from './progress.ts';
import { ReadQueue } from './read-queue.ts';
import type { EntryLoad, Role } from './ready.ts';
import type { ProtocolRules } from './rules.ts';
import type { SendGate } from './send-gate.ts';
import type { Storage } from './storage.ts';
import { Tracker } from './tracker.ts';
import { type Index, NO_NODE, type NodeId, type ReplicaId, type Term } from './types.ts';

/**
 * The state of one node, without behaviour: the other files act on it, each for one role or part of the protocol.
 * Everything that leaves the node is collected here until `ready()` takes it.
 */
export class Core {
  readonly id: NodeId;
  readonly replicaId: ReplicaId;
  readonly settings: RaftSettings;
  readonly rules: ProtocolRules;
  readonly storage: Storage;
  readonly gate: SendGate;
  readonly log: RaftLog;
  readonly tracker: Tracker;
  readonly caching = new CachingState();

  // Persistent (paper, figure 2); the log is the third part.
  term: Term = 0;
  vote: NodeId = NO_NODE;

  role: Role = 'follower';
  leader: NodeId = NO_NODE;
  /** Ticks since the election timer was last reset (followers), or since the quorum was last checked (leaders). */
  electionElapsed = 0;
  heartbeatElapsed = 0;
  randomizedElectionTicks = 0;
  /** The last term in which this node gave up its pre-vote for a rival. */
  withdrawnTerm: Term | undefined;
  /** Recent terms, less those that a lasting leader compensated for; see backoff.ts. */
  quickTerms = 0;
  stableTicks = 0;
  /** Ticks since this node was created; stands still while the group is quiesced. */
  now = 0;

  // Leaders only.
  /** There may be an unapplied membership change up to this index. */
  pendingConfIndex: Index = 0;
  uncommittedBytes = 0;
  leadTransferee: NodeId = NO_NODE;
  readonly reads: ReadQueue;

  quiesced = false;
  /** Ticks without work. */
  idleTicks = 0;

  storageFailed = false;
  /** Works that were handed out and are not reported as durable. */
  worksOutstanding = 0;
  ticksSinceWorkDone = 0;

  // Output of the node.
  readonly messages = new MessageBuffer();
  /** To be sent, or stepped on this node, when everything before them is durable. */
  readonly messagesAfterAppend = new MessageBuffer();
  loads: EntryLoad[] = [];
  /** Committed entries are being read from disk; or reading failed, and is tried again at the next tick. */
  applyLoading = false;
  applyLoadFailed = false;
  /** There may be something new to send to followers: entries, or a commit index. */
  appendsWanted = false;
  heartbeatWanted = false;

  constructor(settings: RaftSettings, storage: Storage, gate: SendGate) {
    this.id = settings.id;
    this.replicaId = storage.replicaId ?? 0;
    this.settings = settings;
    this.rules = settings.rules;
    this.storage = storage;
    this.gate = gate;
    this.log = new RaftLog(storage, settings.applyBytesMax);
    this.tracker = new Tracker(settings.id, settings.inflightMessagesMax, settings.inflightBytesMax);
    // Request ids must not repeat after a restart, because a response to the earlier request may still be on its way.
    this.reads = new ReadQueue(Math.floor(settings.random() * 2 ** 48));
  }

  /** This replica's progress as a member; undefined if it is none. */
  get self(): Progress | undefined {
    const { own } = this.tracker;
    return own !== undefined && this.rules.isSameReplica(own.replicaId, this.replicaId) ? own : undefined;
  }

  /** Whether the storage has a work or a stored proposal that is not durable. */
  get isWriting(): boolean {
    return this.worksOutstanding > 0 || this.log.isWriting;
  }

  /** The progress of a replica; undefined if it is no member, even if another one on its node is. */
  member(node: NodeId, replicaId: ReplicaId = 0): Progress | undefined {
    const peer = this.tracker.get(node);
    return peer !== undefined && this.rules.isSameReplica(peer.replicaId, replicaId) ? peer : undefined;
  }

  /** Sends a message to the member on the node `message.to`. */
  send(message: Message): void {
    this.#send(message, this.tracker.get(message.to)?.replicaId ?? 0);
  }

  /** Sends a message to the sender of `request`, which this node may not know as a member. */
  reply(request: Sender, response: Message): void {
    this.#send(response, request.fromReplica ?? 0);
  }

  /**
   * Responds to an Append or Snapshot message. From a node with a higher term, the response also informs a stale
   * leader.
   */
  sendAppendResponse(request: Sender, index: Index): void {
    this.reply(request, {
      type: MessageType.AppendResponse,
      from: this.id,
      to: request.from,
      term: this.term,
      index,
      reject: false,
      hintIndex: 0,
      hintTerm: 0,
    });
  }

  #send(content: Message, toReplica: ReplicaId): void {
    const fromReplica = this.replicaId;
    const hasNoIds = fromReplica === 0 && toReplica === 0 && content.toReplica === undefined;
    const message = hasNoIds ? content : { ...content, fromReplica, toReplica };
    if (this.rules.waitsForStorage(message.type)) {
      this.messagesAfterAppend.push(message);
      this.caching.write = 'now';
    } else this.messages.push(message);
  }
}

/** The replica that a message comes from. */
export type Sender = Pick<Envelope, 'from' | 'fromReplica'>;
