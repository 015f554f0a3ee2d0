import { assert } from '../base/index.ts';
import { type ConfChange, ConfChangeOp, ConfChangeTransition, type MemberChange } from './membership-types.ts';
import { memberChange } from './replica-ids.ts';

// Payload of a ConfChange entry:
//   u8 version (1) | u8 transition | u16 count | count x (u8 op, f64 id) | context to the end
//   u8 version (2) | u8 transition | u16 count | f64 epoch | count x (u8 op, f64 id, f64 replica id) | context to the end
// Version 2 is written only if the epoch or a replica id is not 0.
// An empty payload is the empty change with transition Auto: leave the joint configuration.
const LAYOUTS = [undefined, { headerBytes: 4, changeBytes: 9 }, { headerBytes: 12, changeBytes: 17 }] as const;
const CHANGES_MAX = 1_000;
const CONTEXT_BYTES_MAX = 65_536;
const OPS: readonly number[] = Object.values(ConfChangeOp);
const TRANSITIONS: readonly number[] = Object.values(ConfChangeTransition);

/** The payload of an `EntryKind.ConfChange` entry. */
export function encodeConfChange(change: ConfChange): Buffer {
  const { transition, changes, context, epoch = 0 } = change;
  assert(changes.length <= CHANGES_MAX, `a membership change has at most ${CHANGES_MAX} parts`);
  assert(
    context.length <= CONTEXT_BYTES_MAX,
    `a membership change has a context of at most ${CONTEXT_BYTES_MAX} bytes`,
  );
  const version = epoch > 0 || changes.some(({ replicaId = 0 }) => replicaId > 0) ? 2 : 1;
  const isEmpty = transition === ConfChangeTransition.Auto && changes.length === 0 && context.length === 0;
  if (isEmpty && version === 1) return Buffer.alloc(0);
  const { headerBytes, changeBytes } = LAYOUTS[version];
  const data = Buffer.alloc(headerBytes + changes.length * changeBytes + context.length);
  data.writeUInt8(version, 0);
  data.writeUInt8(transition, 1);
  data.writeUInt16BE(changes.length, 2);
  if (version === 2) data.writeDoubleBE(epoch, 4);
  let at: number = headerBytes;
  for (const { op, id, replicaId = 0 } of changes) {
    assert(isId(id), 'a node id is an integer from 0 on');
    data.writeUInt8(op, at);
    data.writeDoubleBE(id, at + 1);
    if (version === 2) data.writeDoubleBE(replicaId, at + 9);
    at += changeBytes;
  }
  context.copy(data, at);
  return data;
}

/**
 * Decodes a payload from this node's own log. A malformed one fails an assertion, because the log is not what was
 * written.
 */
export function decodeConfChange(data: Buffer): ConfChange {
  const change = tryDecodeConfChange(data);
  assert(change !== undefined, 'a membership entry of the log is well formed');
  return change;
}

/** Undefined if malformed. */
function tryDecodeConfChange(data: Buffer): ConfChange | undefined {
  if (data.length === 0) return { transition: ConfChangeTransition.Auto, changes: [], context: Buffer.alloc(0) };
  const version = data.readUInt8(0);
  const layout = LAYOUTS[version];
  if (layout === undefined || data.length < layout.headerBytes) return undefined;
  const transition = data.readUInt8(1) as ConfChangeTransition;
  const count = data.readUInt16BE(2);
  const epoch = version === 2 ? data.readDoubleBE(4) : 0;
  const contextAt = layout.headerBytes + count * layout.changeBytes;
  if (!TRANSITIONS.includes(transition) || count > CHANGES_MAX || contextAt > data.length) return undefined;
  if (!isId(epoch) || data.length - contextAt > CONTEXT_BYTES_MAX) return undefined;
  const changes: MemberChange[] = [];
  for (let at: number = layout.headerBytes; at < contextAt; at += layout.changeBytes) {
    const op = data.readUInt8(at) as ConfChangeOp;
    const id = data.readDoubleBE(at + 1);
    const replicaId = version === 2 ? data.readDoubleBE(at + 9) : 0;
    if (!OPS.includes(op) || !isId(id) || !isId(replicaId)) return undefined;
    changes.push(memberChange(op, id, replicaId));
  }
  const change = { transition, changes, context: Buffer.from(data.subarray(contextAt)) };
  return epoch === 0 ? change : { ...change, epoch };
}

function isId(value: number): boolean {
  return Number.isSafeInteger(value) && value >= 0;
}
