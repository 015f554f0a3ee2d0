import { settingsOf } from '../../src/raft/config.ts';
import {
  type AppendWork,
  type ConfChange,
  decodeConfChange,
  type Entry,
  EntryKind,
  type Message,
  NO_NODE,
  type ProposeResult,
  type RaftConfig,
  type Snapshot,
} from '../../src/raft/index.ts';
import { CoreRaftNode } from '../../src/raft/node.ts';
import { flushAppends } from '../../src/raft/replication.ts';
import type { MemoryStorage } from './memory-storage.ts';

/**
 * Something to be delivered to a node: a message, a proposal that a follower passes on, or the notice that its own
 * state machine has applied entries.
 */
export type Parcel =
  | { readonly kind: 'proposal'; readonly from: number; readonly to: number; readonly proposal: Buffer | ConfChange }
  | { readonly kind: 'message'; readonly to: number; readonly message: Message }
  | { readonly kind: 'applied'; readonly to: number; readonly index: number };

export interface ScenarioOptions extends Omit<RaftConfig, 'storage'> {
  /** Appends and applies wait for commands of their own. Default: they are done when the Ready is processed. */
  readonly queuesWork: boolean;
}

/**
 * A node with its storage and a state machine that concatenates what it applies and keeps a snapshot of every state.
 */
export class ScenarioNode {
  readonly id: number;
  readonly storage: MemoryStorage;
  readonly history: Snapshot[];
  readonly appendWork: AppendWork[] = [];
  readonly applyWork: (readonly Entry[])[] = [];
  node: CoreRaftNode;
  readonly #options: ScenarioOptions;
  readonly #forwarded: Parcel[] = [];

  /** `state`: the initial contents of the state machine. */
  constructor(options: ScenarioOptions, storage: MemoryStorage, state: Snapshot) {
    this.id = options.id;
    this.storage = storage;
    this.#options = options;
    this.history = [state];
    storage.newestSnapshot = state;
    this.node = this.#start();
  }

  /** Restarts the node, which keeps only its storage and its state machine, including what that has applied. */
  restart(): void {
    this.appendWork.length = 0;
    this.applyWork.length = 0;
    this.#forwarded.length = 0;
    this.node = this.#start();
  }

  #start(): CoreRaftNode {
    const { index: applied, membership } = this.newestSnapshot;
    this.storage.membership = membership;
    const node = new CoreRaftNode(settingsOf(this.#options), this.storage, applied);
    // In etcd every response passes through the append queue, even if nothing is being written.
    node.core.worksOutstanding++;
    return node;
  }

  get newestSnapshot(): Snapshot {
    return this.history[this.history.length - 1]!;
  }

  get hasReady(): boolean {
    return this.node.hasReady() || this.#forwarded.length > 0;
  }

  /** The core refuses proposals on a follower. In etcd's scripts, the follower passes them on to its leader. */
  propose(proposal: Buffer | ConfChange, from = NO_NODE): ProposeResult {
    const { id, node } = this;
    const result = Buffer.isBuffer(proposal) ? node.propose(proposal) : node.proposeConfChange(proposal);
    if (node.role === 'follower' && node.leader !== NO_NODE && node.leader !== from) {
      this.#forwarded.push({ kind: 'proposal', from: id, to: node.leader, proposal });
    }
    return result;
  }

  /** The core collects appends until the next Ready. etcd's scripts expect them after each event. */
  endBatch(): void {
    flushAppends(this.node.core);
  }

  /** Processes one Ready, and returns what the node sends. */
  processReady(): Parcel[] {
    const { messages, append, committed } = this.node.ready();
    const parcels = messages.map((message): Parcel => ({ kind: 'message', to: message.to, message }));
    parcels.push(...this.#forwarded.splice(0));
    if (append !== undefined) this.appendWork.push(append);
    if (committed.length > 0) this.applyWork.push(committed);
    return this.#options.queuesWork ? parcels : [...parcels, ...this.#workAtOnce()];
  }

  /** Writes and applies in one step, which includes the committed entries that the core holds back until the write. */
  #workAtOnce(): Parcel[] {
    const { log } = this.node.core;
    const results = this.processAppend();
    if (log.committed > log.durableIndex) {
      log.stableTo(log.lastIndex, log.lastTerm);
      const { committed } = this.node.ready();
      if (committed.length > 0) this.applyWork.push(committed);
    }
    while (this.applyWork.length > 0) results.push(...this.processApply());
    for (const parcel of results) if (parcel.to === this.id) this.deliver(parcel);
    return results.filter(({ to }) => to !== this.id);
  }

  /** Does one queued append and returns the messages that depended on it. */
  processAppend(): Parcel[] {
    const work = this.appendWork.shift();
    if (work === undefined) return [];
    this.#write(work);
    return work.responses.map((message) => ({ kind: 'message', to: message.to, message }));
  }

  /** Applies one queued batch of committed entries. */
  processApply(): Parcel[] {
    const entries = this.applyWork.shift();
    if (entries === undefined) return [];
    this.#apply(entries);
    return [{ kind: 'applied', to: this.id, index: entries[entries.length - 1]!.index }];
  }

  deliver(parcel: Parcel): void {
    if (parcel.kind === 'applied') this.node.onApplied(parcel.index);
    else if (parcel.kind === 'proposal') this.propose(parcel.proposal, parcel.from);
    else this.node.step(parcel.message);
    this.endBatch();
  }

  #write(work: AppendWork): void {
    if (work.hardState !== undefined) this.storage.hardState = work.hardState;
    if (work.snapshot !== undefined) this.storage.install(work.snapshot);
    this.storage.append(work.entries);
  }

  #apply(entries: readonly Entry[]): void {
    for (const { index, term, kind, data } of entries) {
      const { membership, data: before } = this.newestSnapshot;
      const isChange = kind === EntryKind.ConfChange;
      this.history.push({
        index,
        term,
        membership: isChange ? this.node.applyConfChange(decodeConfChange(data)) : membership,
        data: isChange ? before : Buffer.concat([before, data]),
      });
      this.storage.newestSnapshot = this.newestSnapshot;
      this.endBatch();
    }
  }
}
