import type { LogContext } from './context.ts';
import { isNoRoom } from './disk/disk.ts';
import { NoteItem } from './entries/log-items.ts';
import type { LogFolders } from './log-folders.ts';
import type { LogRegistry } from './log-registry.ts';
import { LogError, type LogId, logKey } from './types.ts';
import type { UnifiedLog } from './unified-log.ts';
import { FLAG_KEPT } from './wal/wal-format.ts';

export interface LogDeletionsOptions {
  readonly logs: LogRegistry;
  readonly folders: LogFolders;
  readonly maintain: LogContext['maintain'];
  /** Called when the log has left the registry. */
  readonly onRemoved: (log: UnifiedLog) => void;
  readonly leavePeriodicTasks: (log: UnifiedLog) => Promise<void> | undefined;
}

/** Deletes logs, and holds back new ones until their folder is free. */
export class LogDeletions {
  readonly #options: LogDeletionsOptions;
  readonly #logs: LogRegistry;
  /** Running deletions, by the key of the folder. */
  readonly #deleting = new Map<string, Promise<void>>();
  /** By folder: renames the folder of a log that was given up, after that has failed. */
  readonly #unkept = new Map<string, () => Promise<void>>();

  constructor(options: LogDeletionsOptions) {
    this.#options = options;
    this.#logs = options.logs;
  }

  get isRunning(): boolean {
    return this.#deleting.size > 0;
  }

  /** With a `reason`, the folder is kept for a while. */
  async remove(id: LogId, reason: string | undefined): Promise<void> {
    const log = this.#logs.find(id);
    if (log === undefined) return;
    const folder = this.#logs.folderKey(log.segments.folder);
    await this.#freeFolder(folder, async () => (log.entryLog.removed ? undefined : await this.#delete(log, reason)));
  }

  /** Opening a log waits for this. One at a time: a second removal would take the folder of the log that follows the first. */
  async #freeFolder(folder: string, remove: () => Promise<void>): Promise<void> {
    const deleting = this.#deleting.get(folder)?.then(remove) ?? remove();
    const end = (): void => {
      if (this.#deleting.get(folder) === settled) this.#deleting.delete(folder);
    };
    const settled = deleting.then(end, end);
    this.#deleting.set(folder, settled);
    await deleting;
  }

  async #delete(log: UnifiedLog, reason: string | undefined): Promise<void> {
    const { folders, onRemoved, leavePeriodicTasks, maintain } = this.#options;
    const { entryLog, snapshots } = log;
    if (reason !== undefined) await folders.saveUnflushed(log);
    await entryLog.pushNote(
      (callbacks) => NoteItem.delete(entryLog, entryLog.number, reason === undefined ? 0 : FLAG_KEPT, callbacks),
      () => {
        this.#logs.remove(log);
        onRemoved(log);
      },
    );
    await snapshots.abort();
    await leavePeriodicTasks(log);
    await log.owner.leave();
    const folder = this.#logs.folderKey(log.segments.folder);
    const setAside = async (): Promise<void> => {
      this.#unkept.delete(folder);
      try {
        await maintain(log, () => folders.setAside(log, reason));
      } catch (error) {
        // The next log of this name would overwrite records that an operator may want to save. A full disk keeps none.
        if (reason !== undefined && !isNoRoom(error)) this.#unkept.set(folder, setAside);
        throw error;
      }
    };
    await setAside();
  }

  /**
   * Waits while another log with the same folder is being deleted, since two logs never share one. Throws
   * LogError('busy') if the folder belongs to another topic of that name that is not being deleted.
   */
  async untilFolderIsFree(id: LogId): Promise<void> {
    const folder = `${id.topic}-${id.partition}`;
    const key = this.#logs.folderKey(folder);
    while (this.#deleting.has(key) || this.#unkept.has(key)) {
      await (this.#deleting.get(key) ?? this.#freeFolder(key, this.#unkept.get(key)!));
    }
    const log = this.#logs.inFolder(folder);
    if (log === undefined || log.id.topic !== id.topic || logKey(log.id) === logKey(id)) return;
    throw new LogError('busy', `${folder} belongs to the topic with id ${log.id.topicId}: delete that log first`);
  }
}
