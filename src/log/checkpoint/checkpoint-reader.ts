import { crc32c } from '@node-rs/crc32';
import type { Disk } from '../disk/disk.ts';
import { FileWindow } from '../disk/file-window.ts';
import { otherVersion } from '../errors.ts';
import type { LogFacts, LogImage } from '../state/log-image.ts';
import type { ProducerFacts, ProducerFactsById } from '../state/producer-state.ts';
import { LogError, type LogId, type ProducerId } from '../types.ts';
import { type CheckpointHead, readHead, readLogFacts, readProducer } from './checkpoint-codec.ts';
import { CHECKPOINT_COPY, CHECKPOINT_FILE } from './checkpoint-files.ts';
import {
  decodeLine,
  logIdOf,
  RECORD_HEAD_BYTES,
  RECORD_NAME_BYTES_MAX,
  type RecordHead,
  RecordType,
  readRecordHead,
  recordStarts,
} from './checkpoint-records.ts';
import type { CheckpointContent, DamagedLog, ProducerFilter } from './checkpoint-types.ts';
import { readVersion1 } from './checkpoint-v1.ts';
import { CHECKPOINT_VERSION } from './checkpoint-writer.ts';
import { readLogChanges } from './log-changes.ts';
import { NumberReader } from './packed-numbers.ts';

/** Limit for the first line of a checkpoint. */
const LINE_BYTES_MAX = 4096;
const SEARCH_BYTES = 64 << 10;
const NO_PRODUCERS: ProducerFactsById = new Map();

export interface CheckpointRead extends CheckpointContent {
  /** The highest number of a file found; 0 if they have none. */
  readonly fileNumber: number;
}

/**
 * Reads the newest intact checkpoint, with the producers that `keeps` accepts; undefined on a new disk. Reads the files
 * piece by piece. Throws LogError('damaged') if there are files but none is usable, or one has an unknown version.
 */
export async function readCheckpoint(disk: Disk, keeps: ProducerFilter): Promise<CheckpointRead | undefined> {
  const files: FileWindow[] = [];
  try {
    for (const name of [CHECKPOINT_FILE, CHECKPOINT_COPY]) {
      const file = await FileWindow.open(disk, name);
      if (file !== undefined) files.push(file);
    }
    if (files.length === 0) return undefined;
    const { fileNumber, ways } = await waysToRead(files, keeps);
    let best: CheckpointContent | undefined;
    for (const read of ways) {
      const found = await read();
      if (found?.damaged.length === 0) return { ...found, fileNumber };
      best ??= found;
    }
    if (best !== undefined) return { ...best, fileNumber };
  } finally {
    for (const file of files) await file.close();
  }
  throw new LogError(
    'damaged',
    `${disk.description}/checkpoint and its copy are both damaged; restore one of them or the folder`,
  );
}

/** Returns a function for each checkpoint that could be read, newest first. Two copies of one file count as one. */
async function waysToRead(
  files: readonly FileWindow[],
  keeps: ProducerFilter,
): Promise<{ readonly fileNumber: number; readonly ways: readonly (() => Promise<CheckpointContent | undefined>)[] }> {
  const version1: FileWindow[] = [];
  const byNumber = new Map<number, { readonly files: FileWindow[]; readonly position: number }>();
  for (const file of files) {
    const start = await file.at(0, LINE_BYTES_MAX);
    const lineBytes = start.indexOf(10);
    const text = lineBytes === -1 ? undefined : decodeLine(start.toString('utf8', 0, lineBytes));
    if (text === undefined) continue;
    const { version, number = 0 } = JSON.parse(text) as { readonly version: number; readonly number?: number };
    if (version === 1) version1.push(file);
    else if (version !== CHECKPOINT_VERSION) {
      throw otherVersion(`${file.path} is of version ${version}`, `versions up to ${CHECKPOINT_VERSION}`);
    } else {
      const twins = byNumber.get(number) ?? { files: [], position: lineBytes + 1 };
      twins.files.push(file);
      byNumber.set(number, twins);
    }
  }
  return {
    fileNumber: Math.max(0, ...byNumber.keys()),
    ways: [
      ...[...byNumber.values()].map((twins) => () => new RecordFiles(twins.files, keeps).read(twins.position)),
      ...version1.map((file) => () => readVersion1(file, keeps)),
    ],
  };
}

interface FoundRecord {
  readonly head: RecordHead;
  /** Valid until the next record is read; undefined if it is damaged in all copies. */
  readonly payload: Buffer | undefined;
}

interface FoundEnd {
  /** Behind the record. */
  readonly position: number;
  readonly head: CheckpointHead;
  /** Other records were applied after it. */
  isFollowed: boolean;
}

interface FoundLog {
  readonly id: LogId;
  /** Undefined if they are damaged. */
  facts: LogFacts | undefined;
  /** Undefined before its first record of producers. */
  producers: Map<ProducerId, ProducerFacts> | undefined;
  isDamaged: boolean;
}

/** Reads a file of records from its copies: what is damaged in one is read from the other. */
class RecordFiles {
  readonly #files: readonly FileWindow[];
  readonly #keeps: ProducerFilter;
  readonly #logs = new Map<number, FoundLog>();
  #lastId: LogId | undefined;

  constructor(files: readonly FileWindow[], keeps: ProducerFilter) {
    this.#files = files;
    this.#keeps = keeps;
  }

  /** Undefined if a damaged part could belong to any log. */
  async read(start: number): Promise<CheckpointContent | undefined> {
    let end = await this.#load(start, Number.POSITIVE_INFINITY);
    // Bytes after the last end record were being written when the node died. That is rare, so they are not looked for
    // first.
    if (end?.isFollowed === true) end = await this.#load(start, end.position);
    if (end === undefined) return undefined;
    if (this.#logs.size !== end.head.logCount) return undefined;
    const logs: LogImage[] = [];
    const damaged: DamagedLog[] = [];
    for (const [number, { id, facts, producers, isDamaged }] of this.#logs) {
      if (facts === undefined || isDamaged) damaged.push({ number, id });
      else logs.push(Object.assign(facts, { producers: producers ?? NO_PRODUCERS }));
    }
    return { head: end.head, logs, damaged };
  }

  /** Applies all records from `start` up to `limit`, and returns the last end record among them. */
  async #load(start: number, limit: number): Promise<FoundEnd | undefined> {
    this.#logs.clear();
    let end: FoundEnd | undefined;
    let isUnderstood = true;
    for (let at = start; at < limit;) {
      const record = await this.#recordAt(at);
      const isBrokenEnd = record?.head.type === RecordType.End && record.payload === undefined;
      // An end record is written when everything before it is on disk: a later one proves that this is damage.
      if (record === undefined || isBrokenEnd) return (await this.#hasEndBehind(at)) ? undefined : end;
      at += record.head.headBytes + record.head.payloadBytes;
      if (record.head.type !== RecordType.End) {
        isUnderstood &&= this.#apply(record);
        if (end !== undefined) end.isFollowed = true;
      } else if (isUnderstood) {
        end = { position: at, head: readHead(new NumberReader(record.payload!)), isFollowed: false };
      } else return undefined;
    }
    return end;
  }

  async #recordAt(position: number): Promise<FoundRecord | undefined> {
    let damaged: FoundRecord | undefined;
    for (const file of this.#files) {
      const head = readRecordHead(await file.at(position, RECORD_HEAD_BYTES + RECORD_NAME_BYTES_MAX));
      if (head === undefined) continue;
      const payload = await file.at(position + head.headBytes, head.payloadBytes);
      if (payload.length === head.payloadBytes && crc32c(payload) === head.payloadCrc) return { head, payload };
      damaged ??= { head, payload: undefined };
    }
    return damaged;
  }

  async #hasEndBehind(position: number): Promise<boolean> {
    for (const file of this.#files) {
      for (let from = position + 1; ; from += SEARCH_BYTES) {
        const bytes = await file.at(from, SEARCH_BYTES + RECORD_HEAD_BYTES);
        for (const at of recordStarts(bytes)) {
          if (readRecordHead(bytes.subarray(at))?.type === RecordType.End) return true;
        }
        if (bytes.length <= SEARCH_BYTES) break;
      }
    }
    return false;
  }

  /** Returns false if it is unknown which log the record is about. */
  #apply({ head: { type, logNumber, name }, payload }: FoundRecord): boolean {
    if (type === RecordType.Removed) return this.#logs.delete(logNumber);
    if (type === RecordType.Log) {
      const log = this.#logs.get(logNumber);
      const id = log?.id ?? this.#idOf(name);
      const facts = payload && readLogFacts(new NumberReader(payload), id, logNumber);
      if (log === undefined) this.#logs.set(logNumber, { id, facts, producers: undefined, isDamaged: false });
      else log.facts = facts;
      return true;
    }
    const log = this.#logs.get(logNumber);
    if (log === undefined) return false;
    if (type === RecordType.LogChanges) {
      log.facts = payload && log.facts && readLogChanges(new NumberReader(payload), log.facts);
      return true;
    }
    log.producers ??= new Map();
    if (type === RecordType.FirstProducers) {
      log.producers.clear();
      log.isDamaged = false;
    }
    if (payload === undefined) log.isDamaged = true;
    else this.#readProducers(log.producers, new NumberReader(payload));
    return true;
  }

  /** The partitions of a topic mostly follow each other, and then share its name and id in memory. */
  #idOf(name: string): LogId {
    const { topic, topicId, partition } = logIdOf(name);
    const last = this.#lastId;
    const isSameTopic = last?.topicId === topicId && last.topic === topic;
    this.#lastId = isSameTopic
      ? { topic: last.topic, topicId: last.topicId, partition }
      : { topic, topicId, partition };
    return this.#lastId;
  }

  /**
   * Each producer moves to the end of the map, as in `ProducerTable`, so that the order is that of the last appends.
   */
  #readProducers(producers: Map<ProducerId, ProducerFacts>, reader: NumberReader): void {
    for (let count = reader.uint(); count > 0; count--) {
      const [id, facts] = readProducer(reader);
      producers.delete(id);
      if (facts !== undefined && this.#keeps(facts)) producers.set(id, facts);
    }
  }
}
