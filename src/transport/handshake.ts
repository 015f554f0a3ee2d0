import type { NetworkAddress } from '../base/index.ts';
import type { NodeId } from '../raft/index.ts';
import type { NodeIdentity } from './types.ts';
import { encodeFrame, encodePreamble, FRAME_HEADER_BYTES, FrameType, WireError } from './wire.ts';

export type ConnectionClass = 'control' | 'data' | 'calls';

const CLASSES: readonly string[] = ['control', 'data', 'calls'] satisfies readonly ConnectionClass[];
const REASON_CHARACTERS_MAX = 1_000;
const FOUNDERS_MAX = 1_000;

/** The first frame that each side of a connection sends. */
export interface Hello {
  /** The node that the sender expects to reach. */
  readonly to: NodeId;
  readonly class: ConnectionClass;
  /** Random id of the sender's process; changes with each restart. */
  readonly life: string;
  /**
   * Number of this connection in the sender's process. A connection with a higher number replaces one with a lower
   * number.
   */
  readonly sequence: number;
  readonly identity: NodeIdentity;
  /** Address on which the sender listens for its peers; undefined: unknown. */
  readonly address?: NetworkAddress | undefined;
  /** Only sent, for release 0.7, which would not grant budgets otherwise. */
  readonly usesGrants?: true;
  /** The sender reads several appends from one Payload frame. Releases up to 0.8 do not. */
  readonly joinsAppends?: boolean;
}

/** Encodes preamble and Hello, which each side sends first. */
export function encodeHello(hello: Hello): Buffer {
  return Buffer.concat([encodePreamble(), encodeFrame(FrameType.Hello, Buffer.from(JSON.stringify(hello)))]);
}

/** Encodes the response to a rejected Hello. `withPreamble`: this side has not sent its preamble yet. */
export function encodeRefusal(reason: string, withPreamble: boolean): Buffer {
  const refusal = encodeFrame(FrameType.Refusal, Buffer.from(reason.slice(0, REASON_CHARACTERS_MAX)));
  return withPreamble ? Buffer.concat([encodePreamble(), refusal]) : refusal;
}

/** Decodes the Hello in a checked frame, ignoring unknown fields. Throws {@link WireError} if it is invalid. */
export function decodeHello(frame: Buffer, headEnd: number): Hello {
  let hello: unknown;
  try {
    hello = JSON.parse(frame.toString('utf8', FRAME_HEADER_BYTES, headEnd));
  } catch {
    throw new WireError('protocol', 'a Hello is not JSON');
  }
  const { to, class: ofClass, life, sequence, identity, address, joinsAppends } = asObject(hello);
  const { clusterId, nodeId, directoryId, founders, release, featureLevel } = asObject(identity);
  const { min, max } = asObject(featureLevel);
  const isValid =
    isWholeNumber(to) &&
    typeof ofClass === 'string' &&
    CLASSES.includes(ofClass) &&
    isText(life) &&
    isWholeNumber(sequence) &&
    isText(clusterId) &&
    isWholeNumber(nodeId) &&
    isText(directoryId) &&
    Array.isArray(founders) &&
    founders.length <= FOUNDERS_MAX &&
    founders.every(isWholeNumber) &&
    isText(release) &&
    isWholeNumber(min) &&
    isWholeNumber(max);
  if (!isValid) throw new WireError('protocol', 'a field of a Hello is missing or invalid');
  return {
    to,
    class: ofClass as ConnectionClass,
    life,
    sequence,
    identity: { clusterId, nodeId, directoryId, founders, release, featureLevel: { min, max } },
    address: asAddress(address),
    joinsAppends: joinsAppends === true,
  };
}

export function decodeRefusal(frame: Buffer, headEnd: number): string {
  return printable(frame.toString('utf8', FRAME_HEADER_BYTES, headEnd)).slice(0, REASON_CHARACTERS_MAX);
}

/** Why two nodes must not communicate, whatever the caller's own rules are; undefined: no reason. */
export function identityProblem(own: NodeIdentity, peer: NodeIdentity): string | undefined {
  if (peer.nodeId === own.nodeId) return `two nodes have the id ${own.nodeId}`;
  if (own.clusterId !== '' && peer.clusterId !== '' && own.clusterId !== peer.clusterId) {
    return `node ${own.nodeId} belongs to cluster ${own.clusterId}, node ${peer.nodeId} to cluster ${peer.clusterId}`;
  }
  return undefined;
}

/** Whether this is the reason of `identityProblem` for nodes of different clusters, as all releases word it. */
export function isOtherCluster(reason: string | undefined): boolean {
  return reason?.includes(' belongs to cluster ') === true;
}

function asObject(value: unknown): Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null)
    throw new WireError('protocol', 'a field of a Hello is missing or invalid');
  return value as Readonly<Record<string, unknown>>;
}

function isWholeNumber(value: unknown): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;
}

/**
 * Returns undefined for an invalid address. That is no reason to refuse the peer: the address only helps to find it.
 */
function asAddress(value: unknown): NetworkAddress | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  const { host, port } = value as Readonly<Record<string, unknown>>;
  const isValid = isText(host) && host !== '' && isWholeNumber(port) && port > 0 && port <= 65_535;
  return isValid ? { host, port } : undefined;
}

/** Whether the value is a short string that is safe to log. */
function isText(value: unknown): value is string {
  return typeof value === 'string' && value.length <= 256 && printable(value) === value;
}

/** Replaces control characters, so that an unknown client cannot write them to the log. */
function printable(text: string): string {
  return text.replace(/[^\x20-\x7e\u00a0-\uffff]/g, '?');
}
