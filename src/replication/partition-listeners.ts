import { NO_ITEMS } from '../base/index.ts';
import type { Offset } from '../log/index.ts';

interface Offsets {
  readonly lastStableOffset: Offset;
  readonly logStartOffset: Offset;
}

/** The partitions of a node whose listeners are due. One microtask calls them all, however many a commit advances. */
export class DueListeners {
  #due: PartitionListeners[] = [];

  add(listeners: PartitionListeners): void {
    if (this.#due.push(listeners) === 1) queueMicrotask(this.#notify);
  }

  readonly #notify = (): void => {
    const due = this.#due;
    this.#due = [];
    for (const listeners of due) listeners.notify();
  };
}

/**
 * Listeners of `Partition.onAdvance` and `onStateChange`. Calls them once for all changes of the same step: many
 * entries committed by one sync wake a waiting fetch once. Bounded by the requests that wait.
 */
export class PartitionListeners {
  readonly #log: Offsets;
  readonly #due: DueListeners;
  /** Every partition has one such listener, and few have more. */
  #firstOfState: (() => void) | undefined;
  /** Created when needed, because most of thousands of partitions have none. */
  #ofState: Set<() => void> | undefined;
  #ofAdvance: Set<() => void> | undefined;
  #ofStable: Set<() => void> | undefined;
  /** The offsets when the listeners of `#ofStable` were last called, or the first one was added. */
  #lastStableOffset = 0;
  #logStartOffset = 0;
  #isNotifying = false;
  #hasStateChanged = false;

  constructor(log: Offsets, due: DueListeners) {
    this.#due = due;
    this.#log = log;
  }

  /**
   * Returns the function that removes the listener. `isStable`: call it only if the last stable offset or the log start
   * has changed.
   */
  onAdvance(listener: () => void, isStable: boolean): () => void {
    if (!isStable) {
      this.#ofAdvance ??= new Set();
      return addTo(this.#ofAdvance, listener);
    }
    this.#ofStable ??= new Set();
    if (this.#ofStable.size === 0) this.#noteOffsets();
    return addTo(this.#ofStable, listener);
  }

  onStateChange(listener: () => void): () => void {
    if (this.#firstOfState !== undefined || hasAny(this.#ofState)) {
      this.#ofState ??= new Set();
      return addTo(this.#ofState, listener);
    }
    this.#firstOfState = listener;
    return () => {
      if (this.#firstOfState === listener) this.#firstOfState = undefined;
    };
  }

  get isWatched(): boolean {
    return hasAny(this.#ofAdvance) || hasAny(this.#ofStable);
  }

  /** Records were committed or deleted. */
  advanced(): void {
    if (!this.#isNotifying && this.isWatched) this.#notifyLater();
  }

  /** Leadership, membership, ISR or failure have changed. */
  stateChanged(): void {
    this.#hasStateChanged = true;
    if (!this.#isNotifying) this.#notifyLater();
  }

  #notifyLater(): void {
    this.#isNotifying = true;
    this.#due.add(this);
  }

  /** For `DueListeners`. */
  notify(): void {
    const hasStateChanged = this.#hasStateChanged;
    this.#isNotifying = false;
    this.#hasStateChanged = false;
    if (hasStateChanged) {
      const others = hasAny(this.#ofState) ? [...this.#ofState!] : NO_ITEMS;
      this.#firstOfState?.();
      for (const listener of others) listener();
    }
    callAll(this.#ofAdvance);
    if (!hasAny(this.#ofStable)) return;
    if (this.#noteOffsets() || hasStateChanged) callAll(this.#ofStable);
  }

  /** Returns whether they have changed. */
  #noteOffsets(): boolean {
    const { lastStableOffset, logStartOffset } = this.#log;
    const hasChanged = lastStableOffset !== this.#lastStableOffset || logStartOffset !== this.#logStartOffset;
    this.#lastStableOffset = lastStableOffset;
    this.#logStartOffset = logStartOffset;
    return hasChanged;
  }
}

function hasAny(listeners: ReadonlySet<() => void> | undefined): boolean {
  return listeners !== undefined && listeners.size > 0;
}

function callAll(listeners: ReadonlySet<() => void> | undefined): void {
  if (hasAny(listeners)) for (const listener of [...listeners!]) listener();
}

function addTo(listeners: Set<() => void>, listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}
