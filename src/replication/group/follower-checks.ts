import type { PartitionLog } from '../../log/index.ts';
import { batchHeader } from '../../protocol/index.ts';
import {
  type AppendMessage,
  type Entry,
  EntryKind,
  type Index,
  type Message,
  MessageType,
  type RaftNode,
  type Term,
} from '../../raft/index.ts';
import type { GroupContext } from './group-types.ts';

const FROM_LEADER: ReadonlySet<number> = new Set([MessageType.Append, MessageType.Heartbeat, MessageType.Snapshot]);

interface Records {
  readonly areCommitted: boolean;
  readonly bytes: number;
}

/** Keeps messages of a leader from the Raft node that this node's disk has no room for, or that its log contradicts. */
export class FollowerChecks {
  readonly #log: PartitionLog;
  readonly #context: GroupContext;
  /** The records that were last refused for lack of space. */
  #refused: Records | undefined;
  #ignoredTerm: Term = -1;

  constructor(log: PartitionLog, context: GroupContext) {
    this.#log = log;
    this.#context = context;
  }

  /** Returns what the Raft node may handle: the message, the message with fewer entries, or nothing. */
  admit(message: Message, node: RaftNode): Message | undefined {
    if (message.term === this.#ignoredTerm && FROM_LEADER.has(message.type)) return undefined;
    if (message.type === MessageType.Heartbeat && message.commit > node.lastIndex && message.term >= node.term) {
      this.#onEntriesMissing(message.term, node);
      return undefined;
    }
    if (message.term >= node.term && this.#contradictsCommitted(message)) {
      this.#onDiverged(message);
      return undefined;
    }
    if (message.type !== MessageType.Append || message.entries.length === 0) return message;
    const bytes = message.entries.reduce((sum, { data }) => sum + data.length, 0);
    const records = { areCommitted: message.prevIndex < message.commit, bytes };
    const isRefused = this.#refuses(node, records) && message.entries.some(hasRecords);
    this.#refused = isRefused ? records : undefined;
    return isRefused ? { ...message, entries: [] } : withoutCommitted(message, node.commitIndex);
  }

  /** Whether the message must not be sent: the leader would answer each response with the refused records. */
  withholds({ type }: Message, node: RaftNode): boolean {
    if (this.#refused === undefined) return false;
    if (!this.#refuses(node, this.#refused)) this.#refused = undefined;
    return (
      this.#refused !== undefined && (type === MessageType.AppendResponse || type === MessageType.HeartbeatResponse)
    );
  }

  #refuses({ membership }: RaftNode, { areCommitted, bytes }: Records): boolean {
    return this.#context.disks.refusesAsFollower(this.#log.id.topic, membership.voters, areCommitted, bytes);
  }

  /** Whether the message has another term than this log for an index that is committed here. */
  #contradictsCommitted(message: Message): boolean {
    const { commitIndex } = this.#log;
    const differs = (index: Index, term: Term): boolean =>
      index <= commitIndex && (this.#log.termAt(index) ?? term) !== term;
    if (message.type === MessageType.Snapshot) return differs(message.snapshot.index, message.snapshot.term);
    if (message.type !== MessageType.Append) return false;
    const { prevIndex, prevTerm, entries } = message;
    return (
      differs(prevIndex, prevTerm) ||
      (prevIndex < commitIndex && entries.some((each) => differs(each.index, each.term)))
    );
  }

  /** The log is not rebuilt, because it may have the only copy of acknowledged records. */
  #onDiverged({ from }: Message): void {
    const { topic, partition } = this.#log.id;
    this.#log.halt(
      `${topic}-${partition} has other committed records here than on its leader, node ${from}. This replica has stopped and keeps its files. Copy its folder, then move the replica to another node`,
    );
  }

  /** The commit index of a heartbeat is never beyond what this node has acknowledged, so the log has lost entries. */
  #onEntriesMissing(term: Term, { membership: { voters } }: RaftNode): void {
    // A heartbeat that refers to the log before a rebuild may still arrive.
    if (voters.length === 0) return;
    // One of two voters cannot be rebuilt, but the other has all committed entries. Without responses it steps down,
    // and in its next term it assumes nothing about this log.
    if (voters.length <= 2 && voters.includes(this.#context.nodeId)) this.#ignoredTerm = term;
    else {
      const { topic, partition } = this.#log.id;
      this.#log.markDamaged(
        `${topic}-${partition} lacks entries that this node has acknowledged, as in an old copy`,
        'acknowledged entries missing',
      );
    }
  }
}

function hasRecords({ kind, data }: Entry): boolean {
  return kind === EntryKind.Data && !batchHeader.isControl(data, 0);
}

/**
 * Removes the entries that this follower has committed from a message. Raft would ignore the whole message if it begins
 * below the commit index, as it does after lost acknowledgements, and its new entries would be sent again.
 *
 * Example: the commit index is 7, and a message has the entries 6 to 9. The result has 8 and 9, like the message that
 * the leader would send next.
 */
function withoutCommitted(message: AppendMessage, commitIndex: Index): AppendMessage {
  const { prevIndex, entries } = message;
  const count = commitIndex - prevIndex;
  if (count <= 0 || count >= entries.length) return message;
  return { ...message, prevIndex: commitIndex, prevTerm: entries[count - 1]!.term, entries: entries.slice(count) };
}
