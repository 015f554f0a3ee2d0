import type { Clock, Limits } from '../../base/index.ts';
import { type Message, MessageType } from '../../raft/index.ts';
import type { GroupId } from '../../transport/index.ts';

interface HeldGroup {
  readonly untilMs: number;
  readonly messages: Message[];
  sizeBytes: number;
}

const GROUPS_MAX = 4_096;
const GROUP_BYTES_MAX = 1 << 20;
const BYTES_MAX = 16 << 20;
const HOLD_MS = 2_000;

/**
 * Keeps messages for groups that this node has not opened yet: other nodes may learn of a new topic a moment earlier,
 * and then do not have to repeat their vote requests. Bounded in groups, messages, bytes and time; messages beyond that
 * are dropped, as Raft allows.
 */
export class HeldMessages {
  readonly #clock: Clock;
  readonly #limits: Limits;
  readonly #groups = new Map<string, HeldGroup>();
  #sizeBytes = 0;

  constructor(clock: Clock, limits: Limits) {
    this.#limits = limits;
    this.#clock = clock;
  }

  /** Keeps a copy of the message. Returns false if there is no room: the caller drops the message. */
  hold({ topicId, partition }: GroupId, message: Message): boolean {
    this.#expire();
    const key = `${topicId}-${partition}`;
    let group = this.#groups.get(key);
    if (group === undefined) {
      if (this.#groups.size >= GROUPS_MAX) return false;
      group = { untilMs: this.#clock.monotonicMs() + HOLD_MS, messages: [], sizeBytes: 0 };
      this.#groups.set(key, group);
    }
    const sizeBytes = payloadBytes(message);
    if (group.messages.length >= this.#limits.heldMessagesMax || group.sizeBytes + sizeBytes > GROUP_BYTES_MAX)
      return false;
    if (this.#sizeBytes + sizeBytes > BYTES_MAX) return false;
    this.#sizeBytes += sizeBytes;
    group.messages.push(withOwnBytes(message));
    group.sizeBytes += sizeBytes;
    return true;
  }

  /** Removes and returns the messages of a group that has been opened, in order. */
  take({ topicId, partition }: GroupId): readonly Message[] {
    const key = `${topicId}-${partition}`;
    const group = this.#groups.get(key);
    if (group === undefined) return [];
    this.#groups.delete(key);
    this.#sizeBytes -= group.sizeBytes;
    return group.untilMs > this.#clock.monotonicMs() ? group.messages : [];
  }

  /** Drops expired messages. The map keeps the order of insertion, so the groups that expire first come first. */
  #expire(): void {
    const nowMs = this.#clock.monotonicMs();
    for (const [key, group] of this.#groups) {
      if (group.untilMs > nowMs) return;
      this.#groups.delete(key);
      this.#sizeBytes -= group.sizeBytes;
    }
  }
}

/** The bytes of a received message share their buffer with the messages of other groups. */
function withOwnBytes(message: Message): Message {
  if (message.type === MessageType.Snapshot)
    return { ...message, snapshot: { ...message.snapshot, data: Buffer.from(message.snapshot.data) } };
  if (message.type !== MessageType.Append) return message;
  const entries = message.entries.map(({ index, term, kind, data }) => ({
    index,
    term,
    kind,
    data: Buffer.from(data),
  }));
  return { ...message, entries };
}

function payloadBytes(message: Message): number {
  if (message.type === MessageType.Snapshot) return message.snapshot.data.length;
  if (message.type !== MessageType.Append) return 0;
  let sizeBytes = 0;
  for (const entry of message.entries) sizeBytes += entry.data.length;
  return sizeBytes;
}
