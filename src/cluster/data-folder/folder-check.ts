import { type Clock, type Timer, type Uuid, withTimeout } from '../../base/index.ts';
import type { LogManager } from '../../log/index.ts';
import { ApiError, ClusterError } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import { RpcError, type Transport } from '../../transport/index.ts';
import type { NodeCalls } from '../node-calls.ts';
import type { NodeState } from './node-state.ts';

const REPORT_EVERY_MS = 1_000;
const REPORT_TIMEOUT_MS = 2_000;
/** A copy and its running node take each other's connections, which breaks the calls on them. */
const FIRST_REPORTS_MAX = 20;
/** How long a start waits for the other peers after one has found the folder current. */
const OTHER_VERDICTS_MS = 500;
const CALL_BACK_TIMEOUT_MS = 1_000;
/** With fewer nodes, the others are no majority and cannot rebuild one. */
const NODES_MIN = 3;

interface Process {
  readonly directoryId: Uuid;
  readonly incarnation: Uuid;
}

/** How far a data folder has come. `found` and `written` count commits of the write-ahead log. */
interface Position extends Process {
  /** See NodeRecord.rollbacks. */
  readonly rollbacks: number;
  /** At the start of the process. */
  readonly found: number;
  readonly written: number;
}

type Verdict =
  { readonly kind: 'unknown' | 'current' | 'duplicate' } | { readonly kind: 'old'; readonly rollbacks: number };

export interface FolderCheckOptions {
  readonly node: NodeState;
  readonly logs: Pick<LogManager, 'walSequence'>;
  readonly calls: NodeCalls;
  readonly transport: Transport;
  readonly clock: Clock;
  readonly onFatal: (error: Error) => void;
}

/**
 * Recognizes a data folder that is an old copy, or a copy of that of a running node. Each node tells the others once a
 * second how far it has written; a process that starts with less has lost writes that it may have acknowledged.
 *
 * The others keep this in memory only. So a cluster whose folders were all restored from copies starts as usual, instead
 * of each node rejecting the others.
 */
export class FolderCheck {
  readonly #options: FolderCheckOptions;
  readonly #found: number;
  /** The positions of other nodes' folders, also former ones: a copy of one may return after an empty folder. */
  readonly #known = new Map<Uuid, Position>();
  /** The position of this node that each peer has, or is being sent. */
  readonly #reported = new Map<NodeId, number>();
  /** The incarnation of each node's latest duplicate, whose next report is answered without a call back. */
  readonly #duplicates = new Map<NodeId, Uuid>();
  readonly #stopListening: () => void;
  /** The highest count with which a peer has called this folder old. */
  #rollbacks = 0;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(options: FolderCheckOptions) {
    this.#options = options;
    this.#found = options.logs.walSequence ?? 0;
    options.calls.serve('cluster.folder', (position: Position, from) => this.#judge(from, position));
    options.calls.serve('cluster.process', (): Process => this.#position());
    // A peer that was away may have restarted.
    this.#stopListening = options.transport.onPeer(({ peer }) => this.#reported.delete(peer));
  }

  /** Asks the other nodes, before this one takes part in any group. Rejects with ClusterError for a duplicate. */
  async isOldCopy(): Promise<boolean> {
    const { node } = this.#options;
    // A folder that this process has created is no copy. One that has not joined a cluster yet may be.
    if (node.record.clusterId === '' && node.record.restarts === 0) return false;
    const verdicts: Verdict[] = [];
    const current = Promise.withResolvers<void>();
    const asked = Promise.all(
      this.#peers().map(async (peer) => {
        const verdict = await this.#firstReport(peer);
        verdicts.push(verdict);
        if (verdict.kind === 'current') current.resolve();
      }),
    );
    await Promise.race([asked, current.promise]);
    // The peer that has answered may have missed the latest writes.
    await withTimeout(this.#options.clock, OTHER_VERDICTS_MS, asked, () => []);
    if (verdicts.some(({ kind }) => kind === 'duplicate')) throw this.#duplicateError();
    if (node.record.isOldCopy === true) return true;
    if (!verdicts.some(({ kind }) => kind === 'old')) return false;
    await node.update({ wasCalledOld: true });
    return true;
  }

  /** Records that the folder is an old copy, since its further writes hide that from the other nodes. */
  noteOldCopy(): Promise<void> {
    const { node } = this.#options;
    return node.update({ isOldCopy: true, rollbacks: Math.max(this.#rollbacks, node.record.rollbacks ?? 0) + 1 });
  }

  /** Starts the regular reports. A peer that could not be reached before may still recognize a copy. */
  start(): void {
    if (this.#isClosed) return;
    this.#timer = this.#options.clock.setTimer(REPORT_EVERY_MS, () => {
      void this.reportProgress();
      this.start();
    });
  }

  async reportProgress(): Promise<void> {
    const { transport, logs, node, onFatal } = this.#options;
    const isDue = (peer: NodeId): boolean =>
      transport.peer(peer).state === 'up' && this.#reported.get(peer) !== logs.walSequence;
    const answers = await Promise.all(this.#peers().filter(isDue).map(this.#report, this));
    const verdicts = answers.filter((verdict) => verdict !== undefined);
    if (this.#isClosed || !verdicts.some(({ kind }) => kind === 'old' || kind === 'duplicate')) return;
    this.close();
    if (verdicts.some(({ kind }) => kind === 'duplicate')) return onFatal(this.#duplicateError());
    const message = `${oldCopyText(node.record.nodeId)}. The next start rebuilds it from the other nodes.`;
    await this.noteOldCopy().then(() => onFatal(new ClusterError(message, { needsOperator: false })), onFatal);
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#stopListening();
  }

  /** None without synced writes, of which each loss of power takes some. */
  #peers(): readonly NodeId[] {
    const { node, logs } = this.#options;
    if (node.members.length < NODES_MIN || logs.walSequence === undefined) return [];
    return node.members.filter((member) => member !== node.record.nodeId);
  }

  #position(): Position {
    const { node, logs } = this.#options;
    const { directoryId, rollbacks = 0 } = node.record;
    return {
      directoryId,
      incarnation: node.incarnation,
      rollbacks,
      found: this.#found,
      written: logs.walSequence ?? 0,
    };
  }

  /** Repeats a report that fails early, unless the peer is down. */
  async #firstReport(peer: NodeId): Promise<Verdict> {
    const { clock, transport } = this.#options;
    const deadlineMs = clock.monotonicMs() + REPORT_TIMEOUT_MS;
    for (let left = FIRST_REPORTS_MAX; left > 0 && !this.#isClosed; left--) {
      const verdict = await this.#report(peer);
      if (verdict !== undefined) return verdict;
      if (clock.monotonicMs() >= deadlineMs || transport.peer(peer).state === 'dead') break;
    }
    return { kind: 'unknown' };
  }

  /** Undefined without an answer. */
  async #report(peer: NodeId): Promise<Verdict | undefined> {
    const position = this.#position();
    this.#reported.set(peer, position.written);
    const verdict = await this.#call<Verdict>(peer, 'cluster.folder', position, REPORT_TIMEOUT_MS);
    if (verdict?.kind === 'old') this.#rollbacks = Math.max(this.#rollbacks, verdict.rollbacks);
    if (verdict === undefined) this.#reported.delete(peer);
    return verdict;
  }

  async #judge(peer: NodeId, position: Position): Promise<Verdict> {
    const isNew = this.#known.get(position.directoryId)?.incarnation !== position.incarnation;
    const isKnownDuplicate = this.#duplicates.get(peer) === position.incarnation;
    if (isKnownDuplicate || (isNew && (await this.#isDuplicate(peer, position)))) {
      this.#duplicates.set(peer, position.incarnation);
      return { kind: 'duplicate' };
    }
    const known = this.#known.get(position.directoryId);
    if (known !== undefined && isBehind(position, known)) return { kind: 'old', rollbacks: known.rollbacks };
    this.#known.set(position.directoryId, position);
    return { kind: known === undefined ? 'unknown' : 'current' };
  }

  /** Whether another process with the same folder answers at the address of the node. */
  async #isDuplicate(peer: NodeId, { directoryId, incarnation }: Process): Promise<boolean> {
    if (this.#options.transport.peer(peer).state !== 'up') return false;
    const other = await this.#call<Process>(peer, 'cluster.process', null, CALL_BACK_TIMEOUT_MS);
    return other?.directoryId === directoryId && other.incarnation !== incarnation;
  }

  /** Undefined if the peer does not respond, or does not know the method. */
  async #call<Result>(peer: NodeId, method: string, request: unknown, timeoutMs: number): Promise<Result | undefined> {
    try {
      return await this.#options.calls.call<unknown, Result>(peer, method, request, timeoutMs);
    } catch (error) {
      if (error instanceof RpcError || error instanceof ApiError) return undefined;
      throw error;
    }
  }

  #duplicateError(): ClusterError {
    const { nodeId } = this.#options.node.record;
    return new ClusterError(
      `Two nodes have the id ${nodeId}: this data folder is a copy of that of a running node. To add a node, start it with a new id and an empty data folder.`,
    );
  }
}

function isBehind(position: Position, known: Position): boolean {
  if (position.incarnation === known.incarnation) return false;
  return position.rollbacks === known.rollbacks ? position.found < known.written : position.rollbacks < known.rollbacks;
}

export function oldCopyText(nodeId: NodeId): string {
  return `The data folder of node ${nodeId} is an old copy: the other nodes have seen later writes`;
}

export function otherFolderText(nodeId: NodeId): string {
  return `Node ${nodeId} has another data folder than the member with this id: correct its node id or its data folder.`;
}
