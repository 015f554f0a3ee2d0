import { StringDecoder } from 'node:string_decoder';
import { crc32 } from '@node-rs/crc32';
import type { FileWindow } from '../disk/file-window.ts';
import type { LogFacts, LogImage } from '../state/log-image.ts';
import { addProducerStates, type ProducerFacts, type ProducerState } from '../state/producer-state.ts';
import type { ProducerId } from '../types.ts';
import type { CheckpointHead } from './checkpoint-codec.ts';
import type { CheckpointContent, DamagedLog, ProducerFilter } from './checkpoint-types.ts';

// Version 1, of release 0.1: text, with a line for the whole and one for each log. A line is a CRC-32 in eight
// hexadecimal digits, a blank, and JSON. It can be hundreds of megabytes long, nearly all of it producers, so these are
// parsed piece by piece.

const CRC_BYTES = 9;
const PRODUCERS_BEGIN = '"producers":[';
const PRODUCERS_END = '],"transactions":';
const NEXT_PRODUCER = '},{"producerId"';
const IDENTITY = /^\{"number":(\d+),"topic":"([^"]*)","topicId":"([^"]*)","partition":(\d+),/;

/**
 * Reads a checkpoint of version 1 from its start; undefined if it is unknown which logs it is about. Errors: DiskError.
 */
export async function readVersion1(file: FileWindow, keeps: ProducerFilter): Promise<CheckpointContent | undefined> {
  const logs: LogImage[] = [];
  const damaged: DamagedLog[] = [];
  let head: CheckpointHead | undefined;
  let line = new LogLine(keeps);
  for (let at = 0; ;) {
    const piece = await file.from(at);
    if (piece.length === 0) break;
    const end = piece.indexOf(10);
    line.add(end === -1 ? piece : piece.subarray(0, end));
    at += end === -1 ? piece.length : end + 1;
    if (end === -1) continue;
    const read = line.end();
    if (head === undefined) {
      if (read.json === undefined) return undefined;
      head = read.json as CheckpointHead;
    } else if (read.json !== undefined) {
      logs.push({ ...(read.json as LogFacts), producers: read.producers });
    } else {
      const [, number, topic, topicId, partition] = IDENTITY.exec(read.begin) ?? [];
      if (topicId === undefined) return undefined;
      damaged.push({ number: Number(number), id: { topic: topic!, topicId, partition: Number(partition) } });
    }
    line = new LogLine(keeps);
  }
  return head !== undefined && logs.length + damaged.length === head.logCount ? { head, logs, damaged } : undefined;
}

/** Parses one line piece by piece. */
class LogLine {
  readonly #keeps: ProducerFilter;
  readonly #decoder = new StringDecoder('utf8');
  readonly #producers = new Map<ProducerId, ProducerFacts>();
  #crcText = '';
  #crc = 0;
  /** The line without its producers. */
  #rest = '';
  /** Text of producers that is not parsed yet; undefined before and after the list of producers. */
  #pending: string | undefined;
  #isBehind = false;
  #isDamaged = false;

  constructor(keeps: ProducerFilter) {
    this.#keeps = keeps;
  }

  add(piece: Buffer): void {
    const crcBytes = Math.min(piece.length, CRC_BYTES - this.#crcText.length);
    this.#crcText += piece.toString('latin1', 0, crcBytes);
    const body = piece.subarray(crcBytes);
    if (body.length === 0) return;
    this.#crc = crc32(body, this.#crc);
    this.#take(this.#decoder.write(body));
  }

  #take(text: string): void {
    if (this.#pending !== undefined) {
      this.#pending += text;
    } else {
      this.#rest += text;
      const begin = this.#isBehind ? -1 : this.#rest.indexOf(PRODUCERS_BEGIN);
      if (begin === -1) return;
      this.#pending = this.#rest.slice(begin + PRODUCERS_BEGIN.length);
      this.#rest = this.#rest.slice(0, begin + PRODUCERS_BEGIN.length);
    }
    const end = this.#pending.indexOf(PRODUCERS_END);
    const cut = end === -1 ? this.#pending.lastIndexOf(NEXT_PRODUCER) + 1 : end;
    if (cut > 0) this.#addProducers(this.#pending.slice(0, cut));
    if (end !== -1) {
      this.#rest += this.#pending.slice(end);
      this.#pending = undefined;
      this.#isBehind = true;
    } else if (cut > 0) {
      this.#pending = this.#pending.slice(cut + 1);
    }
  }

  #addProducers(text: string): void {
    const states = parseJson(`[${text}]`) as readonly ProducerState[] | undefined;
    if (states === undefined) this.#isDamaged = true;
    else addProducerStates(this.#producers, states, this.#keeps);
  }

  /** `json`: undefined if the line is damaged. `begin`: at least the text before the producers. */
  end(): {
    readonly json: unknown;
    readonly begin: string;
    readonly producers: ReadonlyMap<ProducerId, ProducerFacts>;
  } {
    const isWhole = !this.#isDamaged && this.#pending === undefined && Number.parseInt(this.#crcText, 16) === this.#crc;
    return { json: isWhole ? parseJson(this.#rest) : undefined, begin: this.#rest, producers: this.#producers };
  }
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return undefined;
  }
}
