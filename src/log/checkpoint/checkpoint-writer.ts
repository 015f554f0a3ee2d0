import type { Limits } from '../../base/index.ts';
import { type Disk, DiskError, type DiskFile } from '../disk/disk.ts';
import type { ProducerChanges } from '../state/producer-table.ts';
import { type CheckpointHead, writeHead, writeLogFacts, writeProducer } from './checkpoint-codec.ts';
import { CHECKPOINT_FILE, copyCheckpoint, nextOf, putInPlace, writeFile } from './checkpoint-files.ts';
import { encodeLine, RECORD_HEAD_BYTES, RecordType, recordName, sealRecord } from './checkpoint-records.ts';
import type { CheckpointEnd, CheckpointedLog } from './checkpoint-types.ts';
import { checkFormat, type Format, type FormatVersion, replaceFormat } from './format-file.ts';
import { type LogLists, longLists, writeLogChanges } from './log-changes.ts';
import { NumberWriter } from './packed-numbers.ts';

export const CHECKPOINT_VERSION = 2;
/** Records are encoded and written in pieces of this size, each in one turn of the event loop. */
const PIECE_BYTES = 64 << 10;

/** The logs in a file by number, with their lists if later records are to continue these. */
type PresentLogs = Map<number, LogLists | undefined>;

/** State of the file on disk; both copies are the same. */
interface Written {
  sizeBytes: number;
  /** Size of the first checkpoint in the file, which contains all logs. */
  readonly fullBytes: number;
  readonly logs: PresentLogs;
}

export interface CheckpointWriterOptions {
  readonly disk: Disk;
  /** Runs a callback in the next turn of the event loop. */
  readonly defer: (callback: () => void) => void;
  /** See BackgroundScheduler. */
  readonly turnFactor: () => number;
  readonly limits: Limits;
}

/**
 * Writes checkpoints. Each is appended to the file as the changes since the one before. After a start, after a failure,
 * and when most of the file is outdated, it is a new file with everything.
 *
 * The first copy is complete on disk before the second is changed, and both are the same, byte for byte: a damaged part
 * of one can be read from the other. Only one piece of the file is in memory at a time.
 */
export class CheckpointWriter {
  readonly #options: CheckpointWriterOptions;
  readonly #turn: () => Promise<void>;
  #format: Format = { version: 1, isWalOutside: false };
  /** The version that the folder gets with the next new checkpoint file at the latest. */
  #wantedVersion: FormatVersion = 2;
  #written: Written | undefined;

  /** Number of the newest file. It distinguishes two copies of one file from two different files. */
  fileNumber = 0;

  constructor(options: CheckpointWriterOptions) {
    this.#options = options;
    this.#turn = () => new Promise((resolve) => options.defer(resolve));
  }

  /**
   * Reads the format version of the disk, or gives a new one its version. Call this first. Throws LogError('damaged')
   * if it is unknown. Errors: DiskError.
   */
  async checkFormat(): Promise<void> {
    this.#format = await checkFormat(this.#options.disk);
  }

  get isWalOutside(): boolean {
    return this.#format.isWalOutside;
  }

  /** Records in the format whether the write-ahead log is outside of the data folder. Errors: DiskError. */
  noteWalOutside(isWalOutside: boolean): Promise<void> {
    return this.#changeFormat({ isWalOutside });
  }

  get formatVersion(): FormatVersion {
    return this.#format.version;
  }

  /** Must not be called during `write`. Errors: DiskError. */
  async raiseFormat(version: FormatVersion): Promise<void> {
    if (version > this.#wantedVersion) this.#wantedVersion = version;
    if (version > this.formatVersion) await this.#changeFormat({ version });
  }

  async #changeFormat(change: Partial<Format>): Promise<void> {
    const format = { ...this.#format, ...change };
    await replaceFormat(this.#options.disk, format);
    this.#format = format;
  }

  /**
   * Writes a checkpoint of `logs`, which may change meanwhile. Calls `visit` for each log just before its state is
   * taken, and `end` after the last one, in the same step. Errors: DiskError; the checkpoint before stays valid then.
   */
  async write<Log extends CheckpointedLog>(
    logs: ReadonlyMap<number, Log>,
    visit: (log: Log) => void,
    end: (logCount: number) => CheckpointEnd,
  ): Promise<void> {
    const mayAppend = this.#written !== undefined;
    try {
      await this.#write(logs, visit, end);
    } catch (error) {
      // If somebody has removed one of the two files, both are written anew.
      if (!(mayAppend && error instanceof DiskError && error.code === 'ENOENT')) throw error;
      await this.#write(logs, visit, end);
    }
  }

  async #write<Log extends CheckpointedLog>(
    logs: ReadonlyMap<number, Log>,
    visit: (log: Log) => void,
    end: (logCount: number) => CheckpointEnd,
  ): Promise<void> {
    const { disk } = this.#options;
    const before = this.#written;
    // Unset until the write has succeeded: after any failure, the next checkpoint contains everything.
    this.#written = undefined;
    const isNew =
      before === undefined ||
      before.sizeBytes - before.fullBytes > Math.max(before.fullBytes, this.#options.limits.checkpointAppendedBytesMin);
    const path = isNew ? nextOf(CHECKPOINT_FILE) : CHECKPOINT_FILE;
    const present: PresentLogs = isNew ? new Map() : before.logs;
    const { lastPosition, sizeBytes } = await writeFile(disk, path, isNew, async (file) => {
      const records = new RecordStream(file, isNew ? 0 : before.sizeBytes);
      if (isNew) records.line(JSON.stringify({ version: CHECKPOINT_VERSION, number: ++this.fileNumber }));
      const head = await this.#writeLogs(records, logs, present, visit, end);
      await records.flush();
      // In a file that is already valid, the end record must not reach the disk before the rest.
      if (!isNew) await file.sync();
      const lastPosition = records.position;
      records.add(RecordType.End, 0, '', (writer) => writeHead(writer, head));
      await records.flush();
      await file.sync();
      return { lastPosition, sizeBytes: records.position };
    });
    if (isNew) {
      // Before the first file that release 0.1 cannot read.
      if (this.#format.version < this.#wantedVersion) await this.#changeFormat({ version: this.#wantedVersion });
      await putInPlace(disk, CHECKPOINT_FILE);
    }
    await copyCheckpoint(disk, isNew ? 0 : before.sizeBytes, lastPosition, sizeBytes);
    this.#written = { sizeBytes, fullBytes: isNew ? sizeBytes : before.fullBytes, logs: present };
  }

  async #writeLogs<Log extends CheckpointedLog>(
    records: RecordStream,
    logs: ReadonlyMap<number, Log>,
    present: PresentLogs,
    visit: (log: Log) => void,
    end: (logCount: number) => CheckpointEnd,
  ): Promise<CheckpointHead> {
    const { limits, turnFactor } = this.#options;
    let visited = 0;
    // Includes logs that are created meanwhile.
    for (const log of logs.values()) {
      visit(log);
      const isNew = !present.has(log.number);
      const { facts, producers } = log.takeChanges(isNew);
      if (facts !== undefined) {
        const before = present.get(log.number);
        if (before === undefined)
          records.add(RecordType.Log, log.number, recordName(facts), (writer) => writeLogFacts(writer, facts));
        else records.add(RecordType.LogChanges, log.number, '', (writer) => writeLogChanges(writer, before, facts));
        present.set(log.number, this.formatVersion >= 4 ? longLists(facts, limits) : undefined);
      }
      const hasProducers = producers.producers.length > 0 || (producers.isAll && !isNew);
      if (hasProducers) await this.#writeProducers(records, log.number, producers);
      if (records.pendingBytes >= PIECE_BYTES) await records.flush();
      else if (++visited >= limits.checkpointLogsPerTurn * turnFactor()) {
        visited = 0;
        await this.#turn();
      }
    }
    for (const number of present.keys()) {
      if (logs.has(number)) continue;
      records.add(RecordType.Removed, number, '', () => undefined);
      present.delete(number);
    }
    const { head, ready } = end(present.size);
    await ready;
    return head;
  }

  async #writeProducers(
    records: RecordStream,
    logNumber: number,
    { isAll, producers }: ProducerChanges,
  ): Promise<void> {
    const count = this.#options.limits.checkpointProducersPerRecord;
    for (let from = 0; from === 0 || from < producers.length; from += count) {
      const some = producers.slice(from, from + count);
      const type = isAll && from === 0 ? RecordType.FirstProducers : RecordType.Producers;
      records.add(type, logNumber, '', (writer) => {
        writer.uint(some.length);
        for (const [id, facts] of some) writeProducer(writer, id, facts);
      });
      if (records.pendingBytes >= PIECE_BYTES) await records.flush();
    }
  }
}

/** Encodes records and writes them to a file, from `position` on. */
class RecordStream {
  readonly #file: DiskFile;
  readonly #writer = new NumberWriter();
  #position: number;

  constructor(file: DiskFile, position: number) {
    this.#file = file;
    this.#position = position;
  }

  /** Position of the next record in the file. */
  get position(): number {
    return this.#position + this.#writer.position;
  }

  get pendingBytes(): number {
    return this.#writer.position;
  }

  line(text: string): void {
    const line = encodeLine(text);
    this.#writer.reserve(line.length);
    this.#writer.position += this.#writer.bytes.write(line, this.#writer.position);
  }

  add(type: RecordType, logNumber: number, name: string, write: (writer: NumberWriter) => void): void {
    const writer = this.#writer;
    const at = writer.position;
    const nameBytes = Buffer.byteLength(name);
    writer.reserve(RECORD_HEAD_BYTES + nameBytes);
    writer.bytes.write(name, at + RECORD_HEAD_BYTES);
    writer.position = at + RECORD_HEAD_BYTES + nameBytes;
    write(writer);
    sealRecord(writer.bytes, at, nameBytes, writer.position, { type, logNumber });
  }

  async flush(): Promise<void> {
    const { bytes, position } = this.#writer;
    if (position === 0) return;
    await this.#file.write(bytes, 0, position, this.#position);
    this.#position += position;
    this.#writer.position = 0;
  }
}
