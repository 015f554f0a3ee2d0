import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { CommandProcess } from '../../test/support/system/command-process.ts';
import { cacheRoot } from '../../test/support/system/paths.ts';
import { clientJars } from '../comparison/driver.ts';

export const RECORD_BYTES = 1_000;

/**
 * Records since the start. `unread`: acknowledged, but not received. `doubled`: received at a second offset. `reread`:
 * received again at the same offset.
 */
export type Counts = Readonly<Record<'sent' | 'acknowledged' | 'failed' | 'unread' | 'doubled' | 'reread', number>>;

/** The Java clients: see VerifiedLoad.java. */
export class Load {
  counts: Counts = { sent: 0, acknowledged: 0, failed: 0, unread: 0, doubled: 0, reread: 0 };
  /** The longest wait for an acknowledgement since this was last set to 0. */
  waitMs = 0;
  readonly #process: CommandProcess;
  #asked: Promise<void> = Promise.resolve();

  constructor(classes: string, bootstrap: string, quietPartitions: number) {
    const source = join(import.meta.dirname, 'VerifiedLoad.java');
    execFileSync('javac', ['-proc:none', '-d', classes, '-cp', `${clientJars}/*`, source]);
    const classPath = `${classes}:${join(cacheRoot, 'java', 'classes')}:${clientJars}/*`;
    // This collector takes the least processor time from the nodes.
    const java = ['-Xms2G', '-Xmx2G', '-Xmn128M', '-XX:+UseSerialGC', '-cp', classPath];
    this.#process = new CommandProcess([...java, 'VerifiedLoad', bootstrap, `${quietPartitions}`]);
  }

  get storedBytes(): number {
    return this.counts.acknowledged * RECORD_BYTES;
  }

  get isAnswered(): boolean {
    return this.counts.acknowledged + this.counts.failed === this.counts.sent;
  }

  /** Begins to write at full speed, up to this total. */
  fill(bytes: number): Promise<void> {
    return this.#ask('pace', 0, Math.ceil(bytes / RECORD_BYTES));
  }

  steady(bytesPerSecond: number): Promise<void> {
    return this.#ask('pace', bytesPerSecond, Number.MAX_SAFE_INTEGER);
  }

  pause(): Promise<void> {
    return this.fill(0);
  }

  refresh(): Promise<void> {
    return this.#ask('status');
  }

  close(): void {
    this.#process.kill();
  }

  #ask(command: string, ...words: readonly number[]): Promise<void> {
    this.#asked = this.#asked.then(async () => {
      const { waitMs, ...counts } = await this.#process.ask(command, ...words);
      this.counts = counts as Counts;
      this.waitMs = Math.max(this.waitMs, waitMs!);
    });
    return this.#asked;
  }
}
