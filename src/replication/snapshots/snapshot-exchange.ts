import type { NodeId, Snapshot, SnapshotMessage } from '../../raft/index.ts';
import { CatchUps } from './catch-ups.ts';
import { SnapshotFetches, type SnapshotFetchesOptions } from './snapshot-fetches.ts';
import { SnapshotOffers } from './snapshot-offers.ts';
import type { SnapshotGroup, SnapshotSource } from './snapshot-types.ts';

/** The snapshots that this node sends to its followers and receives from leaders. */
export class SnapshotExchange implements SnapshotSource {
  readonly #offers: SnapshotOffers;
  readonly #catchUps: CatchUps;
  readonly #fetches: SnapshotFetches;

  constructor(options: SnapshotFetchesOptions) {
    this.#catchUps = new CatchUps(options.clock);
    this.#offers = new SnapshotOffers({ ...options, catchUps: this.#catchUps });
    this.#fetches = new SnapshotFetches(options);
  }

  offer(group: SnapshotGroup): Snapshot | undefined {
    return this.#offers.offer(group);
  }

  sent(group: SnapshotGroup, to: NodeId): void {
    this.#offers.sent(group, to);
  }

  entriesLeft(group: SnapshotGroup, peer: NodeId, lagEntries: number): number {
    return this.#offers.entriesLeft(group, peer, lagEntries);
  }

  fetch(group: SnapshotGroup, message: SnapshotMessage): void {
    this.#fetches.fetch(group, message);
  }

  lacksRoom(group: SnapshotGroup): boolean {
    return this.#fetches.lacksRoom(group);
  }

  forget(group: SnapshotGroup): void {
    this.#offers.forget(group);
    this.#catchUps.forget(group);
    this.#fetches.forget(group);
  }

  /** The connection to `peer` is lost. */
  peerGone(peer: NodeId): void {
    this.#offers.peerGone(peer);
  }

  /** Periodic task: releases snapshots and entries that followers no longer need. */
  expire(): void {
    this.#offers.expire();
    this.#catchUps.check();
  }
}
