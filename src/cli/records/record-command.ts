import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { CommandError } from '../failure.ts';
import type { Receiver } from './group-member.ts';

/** From this size on, a portion is due before the next regular commit. */
const PORTION_BYTES = 16 * 1024 * 1024;
const BASH = '/bin/bash';

/**
 * Gives records to a shell command, which runs once for each portion. Unlike a pipe, its exit status tells whether they
 * have been handled.
 */
export class RecordCommand implements Receiver {
  readonly isOpen = true;
  readonly #command: string;
  #portion: Buffer[] = [];
  #bytes = 0;
  /** Stays rejected after a failure, so that no later portion passes the failed one. */
  #runs = Promise.resolve();

  constructor(command: string) {
    this.#command = command;
  }

  get isFull(): boolean {
    return this.#bytes >= PORTION_BYTES;
  }

  async print(texts: Iterable<Buffer>): Promise<boolean> {
    for (const text of texts) {
      this.#portion.push(text);
      this.#bytes += text.length;
    }
    return true;
  }

  /** Resolves when the command has handled all records so far. Rejects with CommandError. */
  async confirm(): Promise<boolean> {
    const portion = this.#portion;
    [this.#portion, this.#bytes] = [[], 0];
    if (portion.length > 0) this.#runs = this.#runs.then(() => this.#run(Buffer.concat(portion)));
    await this.#runs;
    return true;
  }

  async #run(input: Buffer): Promise<void> {
    const stdio: ['pipe', 'inherit', 'inherit'] = ['pipe', 'inherit', 'inherit'];
    // Without pipefail, which not every sh has, only the last command of a pipeline counts.
    const child = existsSync(BASH)
      ? spawn(BASH, ['-o', 'pipefail', '-c', this.#command], { stdio })
      : spawn(this.#command, { shell: true, stdio });
    // If the command ends before it has read everything, its status decides.
    child.stdin.on('error', () => {}).end(input);
    const [code, signal] = await once(child, 'close');
    if (code === 0) return;
    throw new CommandError(
      `the command of --exec ended with ${signal ?? `status ${code}`}, so its records are not committed: the next run gets them again`,
    );
  }
}
