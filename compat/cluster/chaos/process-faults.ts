import { closeSync, mkdirSync, openSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { cacheRoot } from '../../../test/support/system/paths.ts';

/** Controls compat/support/faults.c in the processes of a node that is started with `environment`. */
export class ProcessFaults {
  readonly environment: Readonly<Record<string, string>>;
  /** How far the wall clock of the node's processes is ahead. */
  clockShiftSeconds = 0;
  readonly #faults: string;

  constructor(directory: string, node: number) {
    mkdirSync(directory, { recursive: true });
    this.#faults = join(directory, `faults-${node}`);
    writeFileSync(this.#faults, Buffer.alloc(24));
    this.environment = { CHAOS_FAULTS: this.#faults, LD_PRELOAD: join(cacheRoot, 'bin', 'faults.so') };
  }

  /** Delays every sync and every write to a file. */
  slow(milliseconds: number): void {
    this.#set(1, milliseconds * 1000);
    this.#set(2, milliseconds * 1000);
  }

  /** Shifts the wall clock of the node's processes relative to the real time. */
  shiftClock(seconds: number): void {
    this.clockShiftSeconds = seconds;
    this.#set(0, seconds * 1e9);
  }

  #set(position: number, value: number): void {
    const number = Buffer.alloc(8);
    number.writeBigInt64LE(BigInt(value));
    const file = openSync(this.#faults, 'r+');
    writeSync(file, number, 0, 8, position * 8);
    closeSync(file);
  }
}
