import { NO_ITEMS } from '../base/index.ts';
import { encodeLogStart, encodeRemoteHead, type Offset, type RemoteHead } from '../log/index.ts';
import { EntryKind, type Index } from '../raft/index.ts';
import type { EntryListener, StateListener } from './group/group-types.ts';
import type { RaftGroup } from './group/raft-group.ts';

interface Proposal {
  readonly index: Index;
  readonly resolve: (isCommitted: boolean) => void;
}

/** Proposes entries that have no records. Each call resolves with whether its entry is known to be committed. */
export class RaftOnlyEntries implements EntryListener, StateListener {
  readonly #group: RaftGroup;
  #waiting: readonly Proposal[] = NO_ITEMS;

  constructor(group: RaftGroup) {
    this.#group = group;
  }

  /** See RaftPartition.proposeRemoteHead. */
  proposeHead(head: RemoteHead): Promise<boolean> {
    return this.#commit(EntryKind.Remote, encodeRemoteHead(head));
  }

  /** See RaftPartition.proposeStart. */
  proposeStart(offset: Offset): Promise<boolean> {
    return this.#commit(EntryKind.Remote, encodeLogStart(offset));
  }

  proposeNoOp(): Promise<boolean> {
    return this.#commit(EntryKind.NoOp, Buffer.alloc(0));
  }

  #commit(kind: EntryKind, data: Buffer): Promise<boolean> {
    const index = this.#group.proposeOwn(kind, data);
    if (index === undefined) return Promise.resolve(false);
    return new Promise((resolve) => {
      this.#waiting = [...this.#waiting, { index, resolve }];
    });
  }

  close(): void {
    this.#settle(() => true, false);
  }

  onCommitted(index: Index): void {
    if (this.#waiting.length > 0) this.#settle((each) => each <= index, true);
  }

  onTruncated(from: Index): void {
    this.#settle((each) => each >= from, false);
  }

  onReplaced(): void {
    this.close();
  }

  onFailed(): void {
    this.close();
  }

  onRole(hasLostLeadership: boolean): void {
    if (hasLostLeadership) this.close();
  }

  #settle(isSettled: (index: Index) => boolean, isCommitted: boolean): void {
    const settled = this.#waiting.filter(({ index }) => isSettled(index));
    if (settled.length === 0) return;
    this.#waiting = this.#waiting.filter(({ index }) => !isSettled(index));
    for (const { resolve } of settled) resolve(isCommitted);
  }
}
