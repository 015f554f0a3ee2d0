import { assert } from '../base/index.ts';
import type { Core } from './core.ts';
import { broadcastHeartbeat } from './heartbeats.ts';
import { type Message, MessageType, type Snapshot } from './message-types.ts';
import type { AppendWork, EntryLoad, Ready, Role } from './ready.ts';
import { flushAppends } from './replication.ts';
import { storedVote } from './stored-vote.ts';
import { type Entry, type HardState, NO_NODE, type NodeId } from './types.ts';
import { cacheOwnEntries } from './write-caching.ts';

const NO_ENTRIES: readonly Entry[] = [];

/** Creates the result of `ready()`: tracks what was returned before, and what of it is not finished. */
export class Output {
  readonly #core: Core;
  #role: Role;
  #leader: NodeId;
  #hardState: HardState;
  /** Committed entries that were read from disk and are handed out next. */
  #loaded: readonly Entry[] = NO_ENTRIES;

  constructor(core: Core, hardState: HardState) {
    this.#core = core;
    this.#role = core.role;
    this.#leader = core.leader;
    this.#hardState = hardState;
  }

  get hasReady(): boolean {
    const core = this.#core;
    if (core.storageFailed) return this.#roleChanged || core.reads.dropped.length > 0;
    return (
      core.messages.count > 0 ||
      core.messagesAfterAppend.count > 0 ||
      core.log.hasEntriesToWrite ||
      core.appendsWanted ||
      this.#hasCommitted ||
      this.#mustWriteHardState ||
      core.log.hasSnapshotToWrite ||
      this.#roleChanged ||
      core.heartbeatWanted ||
      core.loads.length > 0 ||
      core.reads.states.length > 0 ||
      core.reads.dropped.length > 0
    );
  }

  ready(): Ready {
    const core = this.#core;
    if (core.heartbeatWanted) broadcastHeartbeat(core);
    flushAppends(core);
    const roleChanged = this.#roleChanged;
    this.#role = core.role;
    this.#leader = core.leader;
    const append = core.storageFailed ? undefined : this.#takeAppendWork();
    const applyingBefore = core.log.applying;
    const committed = core.storageFailed ? NO_ENTRIES : this.#takeCommitted();
    const { applying } = core.log;
    const ready: Ready = {
      roleChanged,
      role: core.role,
      leader: core.leader,
      append,
      messages: core.messages.take(),
      committed,
      committedTo: applying === applyingBefore ? 0 : applying,
      readStates: core.reads.states,
      readsDropped: core.reads.dropped,
      loads: core.loads,
    };
    if (core.reads.states.length > 0) core.reads.states = [];
    if (core.reads.dropped.length > 0) core.reads.dropped = [];
    if (core.loads.length > 0) core.loads = [];
    core.log.forgetSlice();
    return ready;
  }

  /**
   * Receives committed entries that were read from disk. Undefined if reading failed: it is tried again at the next
   * tick.
   */
  onLoaded(load: EntryLoad, entries: readonly Entry[] | undefined): void {
    const core = this.#core;
    core.applyLoadFailed = entries === undefined;
    core.applyLoading = core.applyLoadFailed;
    if (entries === undefined || load.from !== core.log.applying + 1) return;
    assert(entries.length > 0 && entries[0]!.index === load.from, 'loaded entries begin where they were asked for');
    const fitting = load.to - load.from;
    this.#loaded = entries.length > fitting ? entries.slice(0, fitting) : entries;
  }

  get #roleChanged(): boolean {
    return this.#core.role !== this.#role || this.#core.leader !== this.#leader;
  }

  get #mustSyncHardState(): boolean {
    const { term, vote, caching } = this.#core;
    return term !== this.#hardState.term || storedVote(vote) !== this.#hardState.vote || caching.mustWriteMark;
  }

  get #mustWriteHardState(): boolean {
    if (this.#mustSyncHardState) return true;
    return this.#core.settings.persistCommitAlone && this.#core.log.committed !== this.#hardState.commit;
  }

  get #hasCommitted(): boolean {
    const { log, applyLoading } = this.#core;
    return !applyLoading && log.appliableEnd > log.applying + 1;
  }

  #takeAppendWork(): AppendWork | undefined {
    const core = this.#core;
    const { log, caching } = core;
    if (!core.isWriting) core.ticksSinceWorkDone = 0;
    const entries = log.takeEntriesToWrite();
    if (entries.length > 0 && core.role === 'leader') cacheOwnEntries(core);
    const { write, mustWriteMark } = caching;
    caching.write = 'nothing';
    const snapshot = log.takeSnapshotToWrite();
    const mustSyncHardState = this.#mustSyncHardState;
    let hardState: HardState | undefined;
    // A changed commit index is written together with other data.
    const commitMoved = log.committed !== this.#hardState.commit;
    if (this.#mustWriteHardState || (commitMoved && (entries.length > 0 || snapshot !== undefined))) {
      hardState = { term: core.term, vote: storedVote(core.vote), commit: log.committed };
      if (caching.isMarked) hardState = { ...hardState, isCaching: true };
      this.#hardState = hardState;
      caching.mustWriteMark = false;
    }
    const hasWork = entries.length > 0 || snapshot !== undefined || hardState !== undefined;
    if (!hasWork && (core.messagesAfterAppend.count === 0 || this.#sendWithoutWork())) return undefined;
    core.worksOutstanding++;
    const mustSync = mustSyncHardState || entries.length > 0 || snapshot !== undefined;
    const work = {
      hardState,
      mustSync,
      mayWait: write === 'later' && !mustSyncHardState,
      snapshot,
      entries,
      responses: core.messagesAfterAppend.take(this.#receipt(snapshot)),
    };
    if (mustWriteMark && caching.isMarked) caching.markWork = work;
    return work;
  }

  /**
   * Reports to this node that the work is durable. Covers the whole unstable tail, not only the entries of this work:
   * works are completed in order, so the whole tail is durable by then.
   */
  #receipt(snapshot: Snapshot | undefined): Message | undefined {
    const { id, log, term } = this.#core;
    const isTailUnstable = log.hasUnstableEntries;
    if (!isTailUnstable && snapshot === undefined) return undefined;
    return {
      type: MessageType.StorageAppended,
      from: id,
      to: id,
      term,
      index: isTailUnstable ? log.lastIndex : 0,
      logTerm: isTailUnstable ? log.lastTerm : 0,
      snapshotIndex: snapshot === undefined ? 0 : snapshot.index,
    };
  }

  /**
   * Sends responses at once if nothing is being written. Returns false if they need a work of their own, after the
   * others.
   */
  #sendWithoutWork(): boolean {
    const { id, messages, messagesAfterAppend, isWriting } = this.#core;
    if (isWriting || messagesAfterAppend.hasFor(id)) return false;
    for (const message of messagesAfterAppend.take()) messages.push(message);
    return true;
  }

  #takeCommitted(): readonly Entry[] {
    const core = this.#core;
    const { log } = core;
    const from = log.applying + 1;
    const to = log.appliableEnd;
    if (core.applyLoading || from >= to) return NO_ENTRIES;
    if (core.settings.appliesConfChangesOnly) {
      log.startApplyingTo(to - 1);
      return core.storage.confChanges!(from, to);
    }
    let entries: readonly Entry[] | undefined;
    if (this.#loaded.length > 0 && this.#loaded[0]!.index === from) entries = this.#loaded;
    else entries = log.slice(from, to, log.applyBytesLeft);
    this.#loaded = NO_ENTRIES;
    if (entries === undefined) {
      core.applyLoading = true;
      core.loads.push({ peer: NO_NODE, from, to, bytesMax: log.applyBytesLeft, term: core.term });
      return NO_ENTRIES;
    }
    const payloadBytes = log.startApplying(entries);
    core.uncommittedBytes = Math.max(0, core.uncommittedBytes - payloadBytes);
    return entries;
  }
}
