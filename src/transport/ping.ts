// Head of a Ping: 0 the sender's clock f64 | 8 heartbeatMs u32 | 12 flags u8
// Only control connections carry the condition, since the others may be far behind. Release 0.5 sends the clock alone,
// and reads nothing of the head.

const CLOCK_BYTES = 8;
const CONDITION_END = 13;
const WELL = 1;
const IN_TROUBLE = 2;

/** What a node tells its peers about itself in every ping. */
export interface NodeCondition {
  /** Longest time between two heartbeats of a group that the node leads. */
  readonly heartbeatMs: number;
  /** Whether the node is fit to take over leaderships. */
  readonly isWell: boolean;
  /** Whether the node is giving its leaderships away. A busy node is neither well nor in trouble. */
  readonly isInTrouble: boolean;
}

export function encodePing(nowMs: number, condition: NodeCondition | undefined): Buffer {
  const head = Buffer.allocUnsafe(condition === undefined ? CLOCK_BYTES : CONDITION_END);
  head.writeDoubleLE(nowMs);
  if (condition === undefined) return head;
  head.writeUInt32LE(Math.ceil(condition.heartbeatMs), 8);
  head[12] = (condition.isWell ? WELL : 0) | (condition.isInTrouble ? IN_TROUBLE : 0);
  return head;
}

export function conditionOf(head: Buffer): NodeCondition | undefined {
  if (head.length < CONDITION_END) return undefined;
  return {
    heartbeatMs: head.readUInt32LE(8),
    isWell: (head[12]! & WELL) !== 0,
    isInTrouble: (head[12]! & IN_TROUBLE) !== 0,
  };
}
