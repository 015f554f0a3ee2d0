import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { CommandProcess } from '../../test/support/system/command-process.ts';
import { cacheRoot, repositoryRoot } from '../../test/support/system/paths.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import type { Figures } from '../metrics.ts';

/** Kafka's clients and tools. They are the same whichever release of the broker is measured. */
export const clientJars = join(cacheRoot, 'java', 'libs');

/** The JVM with Kafka's clients and tools: see `load/Driver.java`. It takes one command at a time. */
export class Driver {
  readonly #classes = temporaryDirectory('bench-driver');
  readonly #process: CommandProcess;

  constructor(heap = '1G') {
    const names = ['Backlog', 'Driver', 'FixedRate', 'Producers', 'Records'];
    const sources = names.map((name) => join(repositoryRoot, 'bench', 'load', `${name}.java`));
    execFileSync('javac', ['-proc:none', '-d', this.#classes.path, '-cp', `${clientJars}/*`, ...sources]);
    const classPath = `${this.#classes.path}:${join(cacheRoot, 'java', 'classes')}:${clientJars}/*`;
    this.#process = new CommandProcess([`-Xms${heap}`, `-Xmx${heap}`, '-XX:+UseG1GC', '-cp', classPath, 'Driver']);
  }

  ask(command: string, bootstrap: string, ...words: readonly (string | number)[]): Promise<Figures> {
    return this.#process.ask(command, bootstrap, ...words);
  }

  close(): void {
    this.#process.kill();
    this.#classes.remove();
  }
}
