import type { ClientConnection, Connections } from './connections.ts';
import type { PartitionName } from './partition-items.ts';
import { type Ends, keyOf } from './starts.ts';

export type LogEnds = ReadonlyMap<PartitionName, number>;

/** A position in a topic that a reset has deleted. */
interface OldPosition {
  connection: ClientConnection;
  /** The position is in this range: the client has got the response to its last fetch, or not. */
  readonly from: number;
  readonly to: number;
  /** The client has asked for a new position, and has yet to fetch there. */
  isGivenUp?: boolean;
  /** The answer to its last fetch was that the offset is out of range. */
  isOutOfRange?: boolean;
}

/** Whether the client knows that it needs a new position. The answer may be lost with a broken connection. */
function isSearching({ isOutOfRange, isGivenUp, connection }: OldPosition): boolean {
  return isOutOfRange === true && !isGivenUp && connection.cutInTest === undefined;
}

/**
 * Recognizes clients that still have a position of an earlier test. Most notice by the leader epoch that the log has
 * changed. The others would continue at their offset, and skip the records before it.
 */
export class Readers {
  readonly #connections: Connections;
  /** The last fetches in this test. This and the other maps are by client id and partition. */
  readonly #fetches = new Map<string, { partition: PartitionName; offsets: Map<ClientConnection, number> }>();
  readonly #old = new Map<string, OldPosition[]>();
  #formerKeys = new Set<string>();
  #seeded: Ends = new Map();

  constructor(connections: Connections) {
    this.#connections = connections;
  }

  /** Returns the position if it is of an earlier test. */
  onFetch(connection: ClientConnection, partition: PartitionName, offset: number): OldPosition | undefined {
    const key = keyOf(connection.clientId, partition);
    const fetches = this.#fetches.get(key) ?? { partition, offsets: new Map<ClientConnection, number>() };
    // The client comes over another connection if the leader has moved, or the former one is broken.
    const isFormer = ({ nodeId, signal }: ClientConnection): boolean =>
      !fetches.offsets.has(connection) && (signal.aborted || nodeId !== connection.nodeId);
    const positions = this.#positions(key);
    const own = positions.find((each) => each.connection === connection);
    const candidates = own === undefined ? positions.filter((each) => isFormer(each.connection)) : [own];
    const former = [...fetches.offsets.keys()].find(isFormer);
    // A reader of this test that has moved explains the fetch better than a client that searches for a position.
    const hasMoved = own === undefined && former !== undefined;
    const old = candidates.find((each) => this.#covers(each, partition, offset) && !(hasMoved && isSearching(each)));
    if (old !== undefined) {
      old.connection = connection;
      return old;
    }
    // Each client counts once, so that no position is left over for the fetch of another one to match.
    const ended = own ?? candidates.find(({ isGivenUp }) => isGivenUp) ?? (former ? undefined : candidates[0]);
    if (ended !== undefined)
      this.#old.set(
        key,
        positions.filter((each) => each !== ended),
      );
    for (const other of fetches.offsets.keys()) if (!this.#connections.isPresent(other)) fetches.offsets.delete(other);
    if (former !== undefined) fetches.offsets.delete(former);
    this.#fetches.set(key, fetches);
    fetches.offsets.set(connection, offset);
    return undefined;
  }

  /** The client has asked where to read. Without `connection`, this applies to all clients with the id. */
  forget(clientId: string, partition: PartitionName, connection?: ClientConnection): void {
    const positions = this.#positions(keyOf(clientId, partition));
    const own = positions.filter((each) => each.connection === (connection ?? each.connection));
    // The leader may have moved since the refusal.
    const moved = positions.filter((each) => isSearching(each) && each.connection.nodeId !== connection?.nodeId);
    for (const each of own.length > 0 ? own : moved.slice(0, 1)) each.isGivenUp = true;
  }

  /** Whether a client with this id may still be at this offset of an earlier test. */
  isAtOldOffset(clientId: string, partition: PartitionName, offset: number): boolean {
    return this.#positions(keyOf(clientId, partition)).some((each) => this.#covers(each, partition, offset));
  }

  /** How many clients with this id have fetched the partition in this test. */
  count(clientId: string, partition: PartitionName): number {
    return this.#fetches.get(keyOf(clientId, partition))?.offsets.size ?? 0;
  }

  hasReadBefore(clientId: string, partition: PartitionName): boolean {
    return this.#formerKeys.has(keyOf(clientId, partition));
  }

  /** `deleted`: the ends of the partitions before the reset. `seeded`: those after it. */
  nextTest(deleted: LogEnds, seeded: Ends): void {
    this.#seeded = seeded;
    for (const [key, { partition, offsets }] of this.#fetches) {
      const end = deleted.get(partition) ?? 0;
      const added = [...offsets].map(([connection, from]) => ({ connection, from, to: Math.max(from, end) }));
      this.#old.set(key, [...this.#positions(key).filter(({ isGivenUp }) => !isGivenUp), ...added]);
    }
    this.#fetches.clear();
    for (const key of [...this.#old.keys()]) if (this.#positions(key).length === 0) this.#old.delete(key);
    this.#formerKeys = new Set(this.#old.keys());
  }

  #positions(key: string): OldPosition[] {
    return (this.#old.get(key) ?? []).filter(({ connection }) => this.#connections.isPresent(connection));
  }

  /** A position among the seeded records skips nothing that the test has written. */
  #covers({ from, to, isGivenUp }: OldPosition, partition: PartitionName, offset: number): boolean {
    return !isGivenUp && offset >= from && offset <= to && offset > (this.#seeded.get(partition)?.highWatermark ?? 0);
  }
}
