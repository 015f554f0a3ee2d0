import { assert, newUuid, type Random, type Uuid } from '../../base/index.ts';
import { type Disk, isNoRoom, readText } from '../../log/index.ts';
import { ClusterError, type FeatureLevels, unsupportedLevel } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { NodeIdentity, PeerStatus } from '../../transport/index.ts';

const FILE = 'node.json';
const FILE_NEW = 'node.json.new';
const FORMAT_VERSION = 1;
/** Maximum file size, far more than a cluster of hundreds of nodes needs. */
const FILE_BYTES_MAX = 1_048_576;

export interface InitialMember {
  readonly nodeId: NodeId;
  readonly directoryId: Uuid;
}

/** The identity that a node needs before it can read any log. */
export interface NodeRecord {
  /** '' until this node has read it from the metadata. */
  readonly clusterId: string;
  readonly nodeId: NodeId;
  /** Created with the data folder: a node that comes back with another one has lost its data. */
  readonly directoryId: Uuid;
  /** The initial members of the cluster. Empty before it is created, and on nodes that joined later. */
  readonly founders: readonly InitialMember[];
  /** How often the node was started with this folder after the first time. */
  readonly restarts: number;
  /** How often the folder was found to be an old copy. Positions of its log are comparable only while this is equal. */
  readonly rollbacks?: number;
  /** Set from then until its replicas are marked as damaged. */
  readonly isOldCopy?: boolean;
  /**
   * Set from a peer's verdict until a start succeeds. Only a recovery reads it: if all folders were restored, a restart of
   * all nodes must still bring them up.
   */
  readonly wasCalledOld?: boolean;
  /** Data folders of the nodes that were given up by a recovery. A folder that is listed here itself never starts. */
  readonly revokedFolders?: readonly Uuid[];
  /** True while a recovery rewrites the logs of this folder. */
  readonly isRecovering?: boolean;
}

/** Stores the record of a node. `save` is atomic and resolves when the record is durable. */
export interface NodeStateStore {
  load(): Promise<NodeRecord | undefined>;
  save(record: NodeRecord): Promise<void>;
}

/**
 * Stores the record as `node.json` in the data folder: writes a new file, syncs it and renames it to replace the old
 * one.
 */
export function diskNodeStateStore(disk: Disk): NodeStateStore {
  return {
    async load() {
      const text = await readText(disk, FILE, FILE_BYTES_MAX);
      return text === undefined ? undefined : parseRecord(text, `${disk.description}/${FILE}`);
    },
    async save(record) {
      const bytes = Buffer.from(`${JSON.stringify({ version: FORMAT_VERSION, ...record })}\n`);
      await disk.remove(FILE_NEW);
      const file = await disk.open(FILE_NEW, { create: true, write: true });
      try {
        await file.write(bytes, 0, bytes.length, 0);
        await file.sync();
      } finally {
        await file.close();
      }
      await disk.rename(FILE_NEW, FILE);
      await disk.syncFolder('');
    },
  };
}

function parseRecord(text: string, path: string): NodeRecord {
  let parsed: Partial<NodeRecord> & { readonly version?: number };
  try {
    parsed = JSON.parse(text) as typeof parsed;
  } catch {
    throw new ClusterError(`${path} is damaged: it is no JSON. Restore it, or start with an empty data folder.`);
  }
  if (parsed.version !== FORMAT_VERSION) {
    throw new ClusterError(
      `${path} has version ${parsed.version}; this program reads version ${FORMAT_VERSION} only: use the program that wrote it.`,
    );
  }
  // Files of release 0.1 do not have `restarts`.
  const { clusterId, nodeId, directoryId, founders, restarts = 0, revokedFolders, isRecovering } = parsed;
  if (
    typeof clusterId !== 'string' ||
    typeof nodeId !== 'number' ||
    typeof directoryId !== 'string' ||
    !Array.isArray(founders)
  ) {
    throw new ClusterError(`${path} is damaged: a field is missing. Restore it, or start with an empty data folder.`);
  }
  const { rollbacks, isOldCopy = false, wasCalledOld } = parsed;
  return {
    clusterId,
    nodeId,
    directoryId,
    founders,
    restarts,
    ...(rollbacks === undefined ? {} : { rollbacks, isOldCopy }),
    ...(wasCalledOld === true ? { wasCalledOld } : {}),
    ...(revokedFolders === undefined ? {} : { revokedFolders }),
    ...(isRecovering === true ? { isRecovering } : {}),
  };
}

/** The reason with which a node is refused after a recovery. That node recognizes it, so the text must not change. */
export function revocationOf({ nodeId, directoryId }: InitialMember): string {
  return `the cluster was recovered without node ${nodeId} and its data folder ${directoryId}`;
}

/** Whether this node refuses the peer because of the peer's release, which says nothing about this node. */
export function isTooOld(peer: NodeId, { reason }: PeerStatus): boolean {
  return reason?.startsWith(`Node ${peer} supports feature levels `) === true;
}

/** Returns the error for a data folder that its cluster has given up; undefined for any other. */
export function revokedError(record: NodeRecord): ClusterError | undefined {
  if (record.revokedFolders?.includes(record.directoryId) !== true) return undefined;
  return new ClusterError(
    `This node cannot return: ${revocationOf(record)}. Start it with an empty data folder to let it join again.`,
  );
}

export interface NodeStateOptions {
  readonly store: NodeStateStore;
  readonly nodeId: NodeId;
  /** All configured members, including this node. */
  readonly members: readonly NodeId[];
  readonly release: string;
  /** The levels that the release supports. */
  readonly featureLevel: FeatureLevels;
  readonly random: Random;
}

/** The identity of this node, for itself and for its peers. Must be open before the transport starts. */
export class NodeState {
  readonly #options: NodeStateOptions;
  #record: NodeRecord;
  /** The last save; the next one waits for it. */
  #saving: Promise<void> = Promise.resolve();
  /** A new id for every start of the process. */
  readonly incarnation: Uuid;
  /** The feature level that the cluster is known to have reached. */
  clusterLevel: () => number = () => 0;

  private constructor(options: NodeStateOptions, record: NodeRecord) {
    this.#options = options;
    this.#record = record;
    this.incarnation = newUuid(options.random);
  }

  /** Reads the record, or creates it in a new folder. Throws ClusterError if the folder belongs to another node. */
  static async open(options: NodeStateOptions): Promise<NodeState> {
    assert(options.members.includes(options.nodeId), 'a node is one of the members that it knows');
    const { store, nodeId, random } = options;
    const known = await store.load();
    if (known !== undefined && known.nodeId !== nodeId) {
      throw new ClusterError(
        `The data folder belongs to node ${known.nodeId}, not to node ${nodeId}: correct the node id or the data folder.`,
      );
    }
    if (known?.isRecovering === true) {
      throw new ClusterError(
        `The recovery of node ${nodeId} was interrupted: run the command with --recover again. Name the same --survivor folders, because each may have the only replica of some partitions.`,
      );
    }
    const revoked = known && revokedError(known);
    if (revoked !== undefined) throw revoked;
    const state = new NodeState(
      options,
      known === undefined
        ? { clusterId: '', nodeId, directoryId: newUuid(random), founders: [], restarts: 0 }
        : { ...known, restarts: known.restarts + 1 },
    );
    await store.save(state.record).catch((error: unknown) => {
      // Only the count of restarts is lost, and the node must run to free space.
      if (known === undefined || !isNoRoom(error)) throw error;
    });
    return state;
  }

  get record(): NodeRecord {
    return this.#record;
  }

  get members(): readonly NodeId[] {
    return this.#options.members;
  }

  /** For {@link TransportOptions.identity}. */
  get identity(): NodeIdentity {
    const { members, release, featureLevel } = this.#options;
    const { clusterId, nodeId, directoryId } = this.#record;
    return { clusterId, nodeId, directoryId, founders: members, release, featureLevel };
  }

  /**
   * For {@link TransportOptions.admit}: returns why this peer is refused, or undefined. `known` is what the transport
   * knows of the node with this id. The transport itself compares the cluster ids.
   */
  admit(peer: NodeIdentity, known: PeerStatus): string | undefined {
    const { nodeId, featureLevel } = this.#options;
    if (this.#record.revokedFolders?.includes(peer.directoryId) === true) return revocationOf(peer);
    if (peer.nodeId === nodeId) return `two nodes have the id ${nodeId}`;
    if (known.state === 'up' && known.identity !== undefined && known.identity.directoryId !== peer.directoryId) {
      return `two nodes have the id ${peer.nodeId}`;
    }
    if (peer.featureLevel.max < featureLevel.min || peer.featureLevel.min > featureLevel.max) {
      return `release ${peer.release} and release ${this.#options.release} have no feature level in common: upgrade one release at a time`;
    }
    // An older peer would stop at the level in its metadata, but may misread and store entries before that.
    const level = this.clusterLevel();
    if (peer.featureLevel.max < level) return unsupportedLevel(peer.nodeId, peer.featureLevel, level).slice(0, -1);
    return undefined;
  }

  /** Resolves when the change is durable. */
  async update(change: Partial<Omit<NodeRecord, 'nodeId' | 'directoryId'>>): Promise<void> {
    const record = { ...this.#record, ...change };
    this.#record = record;
    this.#saving = this.#saving.then(() => this.#options.store.save(record));
    await this.#saving;
  }

  /** Resolves when no change is being written. Failures are reported by `update`. */
  settled(): Promise<void> {
    return this.#saving.catch(() => {});
  }
}
