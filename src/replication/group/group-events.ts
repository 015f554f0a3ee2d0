import { NO_ITEMS } from '../../base/index.ts';
import type { LogError } from '../../log/index.ts';
import type { Index } from '../../raft/index.ts';
import type { EntryListener, StateListener } from './group-types.ts';

/** Passes the events of a group to its listeners; see `EntryListener` and `StateListener`. */
export class GroupEvents {
  #ofEntries: readonly EntryListener[] = NO_ITEMS;
  #ofState: readonly StateListener[] = NO_ITEMS;
  #wasLeader = false;

  /** Listeners are called in this order. */
  setListeners(ofEntries: readonly EntryListener[], ofState: readonly StateListener[]): void {
    this.#ofEntries = ofEntries;
    this.#ofState = ofState;
  }

  written(index: Index): void {
    for (const each of this.#ofEntries) each.onWritten?.(index);
  }

  progress(): void {
    for (const each of this.#ofEntries) each.onProgress?.();
  }

  committed(index: Index): void {
    for (const each of this.#ofEntries) each.onCommitted?.(index);
  }

  cached(index: Index): void {
    for (const each of this.#ofEntries) each.onCached?.(index);
  }

  truncated(from: Index): void {
    for (const each of this.#ofEntries) each.onTruncated?.(from);
  }

  replaced(): void {
    for (const each of this.#ofEntries) each.onReplaced?.();
  }

  failed(error: LogError): void {
    for (const each of this.#ofEntries) each.onFailed?.(error);
  }

  role(isLeader: boolean): void {
    const hasLostLeadership = this.#wasLeader && !isLeader;
    this.#wasLeader = isLeader;
    for (const each of this.#ofState) each.onRole?.(hasLostLeadership);
  }

  membership(): void {
    for (const each of this.#ofState) each.onMembership?.();
  }

  wake(): void {
    for (const each of this.#ofState) each.onWake?.();
  }
}
