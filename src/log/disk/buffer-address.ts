import { closeSync, openSync, readSync } from 'node:fs';

/** Shows the number and the arguments of the system call that the thread is in: here the one that reads it. */
const SYSTEM_CALL = '/proc/thread-self/syscall';
const LINE_BYTES = 256;

/**
 * The address of `buffer`, whose first 256 bytes are overwritten. Undefined if the system does not tell: only Linux
 * does.
 */
export function addressOf(buffer: Buffer): bigint | undefined {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(SYSTEM_CALL, 'r');
    const line = buffer.toString('latin1', 0, readSync(descriptor, buffer, 0, LINE_BYTES, null));
    const [, file, address, length] = line.split(' ');
    // Under an emulator, the line may be about another call.
    return Number(file) === descriptor && Number(length) === LINE_BYTES ? BigInt(address!) : undefined;
  } catch {
    return undefined;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}
