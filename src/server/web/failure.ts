import { once } from 'node:events';
import type { Readable } from 'node:stream';

const OUTPUT_LENGTH_MAX = 8_192;
/**
 * Maximum wait for stderr to close. Output may arrive after the exit event, and child processes may keep the stream
 * open.
 */
const OUTPUT_WAIT_MS = 500;

/** Collects the standard error output of a process, up to a limit. */
export class LastOutput {
  #text = '';
  #end: Promise<unknown> = Promise.resolve();

  read(stream: Readable): void {
    this.#end = once(stream, 'close').catch(() => {});
    stream.setEncoding('utf8').on('data', (text: string) => {
      // Keep the beginning: the first error explains those that follow.
      if (this.#text.length < OUTPUT_LENGTH_MAX) this.#text += text;
    });
  }

  /** Returns the collected output. Call it after the process has exited. */
  async complete(): Promise<string> {
    const late = Promise.withResolvers<void>();
    const timer = setTimeout(late.resolve, OUTPUT_WAIT_MS);
    await Promise.race([this.#end, late.promise]);
    clearTimeout(timer);
    return this.#text;
  }
}

/** Says in a few words why a process of Node ended. */
export function failureOf(end: string, output: string): string {
  if (output.includes('heap out of memory'))
    return `${end}: it needed more memory than it may have (its heap follows memory.limit.bytes, up to 512 MB)`;
  // The launcher's one line, or the line with the message of an uncaught error, which comes before its stack.
  const lines = output.split('\n').filter((line) => line.trim() !== '');
  const cause = lines.find((line) => /^(chronik: |\S*Error\b.*: )/.test(line)) ?? lines.at(-1);
  return cause === undefined ? end : `${end}: ${cause.replace(/^chronik: /, '').trim()}`;
}
