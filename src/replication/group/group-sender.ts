import { type Message, MessageType, type RaftNode } from '../../raft/index.ts';
import type { SnapshotGroup } from '../snapshots/snapshot-types.ts';
import type { CommitInterest } from './commit-interest.ts';
import type { FollowerChecks } from './follower-checks.ts';
import type { GroupMemory } from './group-memory.ts';
import type { GroupOptions } from './group-types.ts';

export interface GroupSenderParts {
  readonly group: SnapshotGroup;
  readonly followerChecks: FollowerChecks;
  readonly memory: GroupMemory;
  readonly commitInterest: CommitInterest;
}

/** Hands the messages of a Raft node to the transport, and tells the node about those that were not taken. */
export class GroupSender {
  readonly #options: GroupOptions;
  readonly #parts: GroupSenderParts;

  constructor(options: GroupOptions, parts: GroupSenderParts) {
    this.#options = options;
    this.#parts = parts;
  }

  sendAll(messages: readonly Message[], node: RaftNode): void {
    for (let at = 0; at < messages.length; at++) {
      if (!isSuperseded(messages[at]!, messages[at + 1])) this.#send(messages[at]!, node);
    }
  }

  #send(message: Message, node: RaftNode): void {
    const { id, context, owner, snapshots } = this.#options;
    const { group, followerChecks, memory, commitInterest } = this.#parts;
    const { transport } = context;
    if (transport === undefined || followerChecks.withholds(message, node)) return;
    if (message.type === MessageType.Append && message.entries.length > 0) {
      if (!transport.send(id, message, memory.hold(message.entries)))
        node.reportUnreachable(message.to, message.prevIndex);
      return;
    }
    if (message.type === MessageType.AppendResponse) {
      transport.send(id, commitInterest.mark(message, node.commitIndex, owner.isWatched));
      return;
    }
    const isTaken = transport.send(id, message);
    if (message.type !== MessageType.Snapshot) return;
    if (isTaken) snapshots?.sent(group, message.to);
    else node.reportSnapshot(message.to, false);
  }
}

/** Whether `next` acknowledges all that `message` does, so that only `next` is sent: one write can end many appends. */
function isSuperseded(message: Message, next: Message | undefined): boolean {
  if (message.type !== MessageType.AppendResponse || next?.type !== MessageType.AppendResponse) return false;
  if (message.reject || next.reject) return false;
  return next.to === message.to && next.term === message.term && next.index >= message.index;
}
