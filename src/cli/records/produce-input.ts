import { createReadStream, fstatSync, openSync, readFileSync, statSync } from 'node:fs';
import { Socket } from 'node:net';
import type { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { type InputOptions, type InputRecord, readRecords } from './record-input.ts';

/** Bytes read ahead from a pipe before the first record is sent, so that errors are found early. */
const AHEAD_BYTES = 16 * 1024 * 1024;
/** Pause that ends the read-ahead, in milliseconds: the pipe may never end, so records are then sent as they come. */
const PAUSE_MS = 250;

/** Where `produce` reads: a file can be read again, a pipe cannot. */
export interface ProduceInput {
  readonly open: () => Readable;
  readonly kind: 'file' | 'pipe' | 'terminal';
}

export function openInput(path: string | undefined, standardInput: Readable): ProduceInput {
  if (path !== undefined) {
    const status = statSync(path);
    // A file stream cannot be ended while it waits for a pipe.
    if (status.isFIFO()) return { open: () => new Socket({ fd: openSync(path, 'r'), writable: false }), kind: 'pipe' };
    return { open: () => createReadStream(path), kind: status.isFile() ? 'file' : 'pipe' };
  }
  if (standardInput === process.stdin) {
    if (process.stdin.isTTY === true) return { open: () => process.stdin, kind: 'terminal' };
    const start = redirectedFrom();
    if (start !== undefined) {
      return { open: () => createReadStream('', { fd: 0, start, autoClose: false }), kind: 'file' };
    }
  }
  return { open: () => standardInput, kind: 'pipe' };
}

/** Returns the file position if standard input is a file; undefined otherwise, or if the system does not report it. */
function redirectedFrom(): number | undefined {
  try {
    if (process.platform !== 'linux' || !fstatSync(0).isFile()) return undefined;
    return Number(/^pos:\s*(\d+)/m.exec(readFileSync('/proc/self/fdinfo/0', 'latin1'))![1]);
  } catch {
    return undefined;
  }
}

/**
 * Yields the input's records. Validates before the first record: all of a file, or the read-ahead part of a pipe; later
 * chunks are validated before their records. `check` rejects if a record must not be sent.
 */
export async function* checkedRecords(
  { open, kind }: ProduceInput,
  options: InputOptions,
  check: (records: readonly InputRecord[]) => Promise<void>,
): AsyncGenerator<readonly InputRecord[]> {
  const checked = async function* (warn = options.warn): AsyncGenerator<readonly InputRecord[]> {
    for await (const records of readRecords(open(), { ...options, warn })) {
      await check(records);
      yield records;
    }
  };
  if (kind === 'terminal') yield* checked();
  else if (kind === 'pipe') yield* readAhead(checked());
  else {
    for await (const _ of checked(() => undefined));
    yield* checked();
  }
}

async function* readAhead(source: AsyncGenerator<readonly InputRecord[]>): AsyncGenerator<readonly InputRecord[]> {
  const ahead: (readonly InputRecord[])[] = [];
  let bytes = 0;
  let next = source.next();
  while (bytes < AHEAD_BYTES) {
    const pause = new AbortController();
    const paused = sleep(PAUSE_MS, undefined, { signal: pause.signal }).catch(() => undefined);
    const result = await Promise.race([next, paused]).finally(() => pause.abort());
    if (result === undefined || result.done === true) break;
    ahead.push(result.value);
    for (const { key, value } of result.value) bytes += (key?.length ?? 0) + (value?.length ?? 0) + 100;
    next = source.next();
  }
  // `next` is awaited only after the buffered records; its rejection must not count as unhandled until then.
  next.catch(() => undefined);
  yield* ahead;
  for (let result = await next; result.done !== true; result = await source.next()) yield result.value;
}
