import type { Uuid } from '../../base/index.ts';
import { parseLine, SnapshotError } from './packed-lines.ts';

/** A heartbeat object, which shows that a cluster is running. */
export interface Alive {
  readonly clusterId: Uuid;
  /** Write time, by the controller's clock. */
  readonly writtenMs: number;
  /** Time until the next heartbeat. */
  readonly intervalMs: number;
}

export function encodeAlive(alive: Alive): Buffer {
  return Buffer.from(`${JSON.stringify(alive)}\n`);
}

/** Throws SnapshotError. */
export function decodeAlive(body: Buffer): Alive {
  const { clusterId, writtenMs, intervalMs } = parseLine<Partial<Alive>>(body.toString());
  if (typeof clusterId !== 'string' || typeof writtenMs !== 'number' || typeof intervalMs !== 'number') {
    throw new SnapshotError('it does not say when the cluster was alive');
  }
  return { clusterId, writtenMs, intervalMs };
}
