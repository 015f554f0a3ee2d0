import { settingsOf } from '../../src/raft/config.ts';
import {
  type AppendWork,
  decodeConfChange,
  type Entry,
  EntryKind,
  type Message,
  type RaftConfig,
  type Snapshot,
} from '../../src/raft/index.ts';
import { CoreRaftNode } from '../../src/raft/node.ts';
import type { MemoryStorage } from './memory-storage.ts';

/** Something to be delivered to a node: a message, or the notice that its own state machine has applied entries. */
export type Parcel =
  | { readonly kind: 'message'; readonly to: number; readonly message: Message }
  | { readonly kind: 'applied'; readonly to: number; readonly index: number };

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
  readonly #options: Omit<RaftConfig, 'storage'>;
  readonly #isAsync: boolean;

  /** `state`: the initial contents of the state machine. */
  constructor(options: Omit<RaftConfig, 'storage'>, storage: MemoryStorage, state: Snapshot) {
    this.id = options.id;
    this.storage = storage;
    this.#options = options;
    this.#isAsync = options.asyncStorage === true;
    this.history = [state];
    storage.newestSnapshot = state;
    this.node = this.#start();
  }

  /** Restarts the node, which keeps only its storage and its state machine, including what that has applied. */
  restart(): void {
    this.appendWork.length = 0;
    this.applyWork.length = 0;
    this.node = this.#start();
  }

  #start(): CoreRaftNode {
    const { index: applied, membership } = this.newestSnapshot;
    this.storage.membership = membership;
    const node = new CoreRaftNode(settingsOf(this.#options), this.storage, applied);
    // In etcd every response passes through the append queue, even if nothing is being written.
    if (this.#isAsync) node.core.worksOutstanding++;
    return node;
  }

  get newestSnapshot(): Snapshot {
    return this.history[this.history.length - 1]!;
  }

  /** Processes one Ready. Without asynchronous storage its work is done at once, otherwise it is queued. */
  processReady(): Parcel[] {
    const ready = this.node.ready();
    const parcels = ready.messages.map((message): Parcel => ({ kind: 'message', to: message.to, message }));
    if (this.#isAsync) {
      if (ready.append !== undefined) this.appendWork.push(ready.append);
      if (ready.committed.length > 0) this.applyWork.push(ready.committed);
      return parcels;
    }
    if (ready.append !== undefined) {
      this.#write(ready.append);
      for (const message of ready.append.responses) {
        if (message.to !== this.id) parcels.push({ kind: 'message', to: message.to, message });
      }
    }
    this.#apply(ready.committed);
    this.node.advance();
    return parcels;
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
    else this.node.step(parcel.message);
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
    }
  }
}
