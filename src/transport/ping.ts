// Head of a Ping: 0 the sender's clock f64 | 8 heartbeatMs u32 | 12 flags u8
// Only control connections carry the condition, since the others may be far behind.

const CLOCK_BYTES = 8;
const CONDITION_END = 13;

/** The verdict of a node on itself, from best to worst. */
export const Health = {
  /** Takes over leaderships. */
  Well: 0,
  /** Overloaded, or recovering: keeps its leaderships, and takes none. */
  Degraded: 1,
  /** Gives its leaderships away, but can vote. So does a node that is starting. */
  Failing: 2,
  /** Cannot even vote. */
  Stalled: 3,
  /** Has been stalled for so long that any other leader is better. */
  Hung: 4,
} as const;
export type Health = (typeof Health)[keyof typeof Health];

/** By health. */
const FLAGS: readonly number[] = [0b0001, 0b0000, 0b0010, 0b0110, 0b1110];

/** What a node tells its peers about itself in every ping. */
export interface NodeCondition {
  /** Longest time between two heartbeats of a group that the node leads. */
  readonly heartbeatMs: number;
  readonly health: Health;
}

export function encodePing(nowMs: number, condition: NodeCondition | undefined): Buffer {
  const head = Buffer.allocUnsafe(condition === undefined ? CLOCK_BYTES : CONDITION_END);
  head.writeDoubleLE(nowMs);
  if (condition === undefined) return head;
  head.writeUInt32LE(Math.ceil(condition.heartbeatMs), 8);
  head[12] = FLAGS[condition.health]!;
  return head;
}

export function conditionOf(head: Buffer): NodeCondition | undefined {
  if (head.length < CONDITION_END) return undefined;
  const health = FLAGS.findLastIndex((flags) => (head[12]! & flags) === flags && flags !== 0);
  return { heartbeatMs: head.readUInt32LE(8), health: health === -1 ? Health.Degraded : (health as Health) };
}
