import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';

const COMMAND_MS_MAX = 180_000;

/**
 * A JVM with Kafka's clients that stays up. It reads one command at a time, a line with tabs between the words, and prints "answer"
 * and a JSON object, or "error" and the reason.
 */
export class CommandProcess {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #lines: AsyncIterableIterator<string>;
  #log = '';

  constructor(parameters: readonly string[]) {
    this.#child = spawn('java', parameters);
    this.#child.stderr.on('data', (text) => {
      this.#log = `${this.#log}${text}`.slice(-2_000);
    });
    // `ask` reports the end of the process.
    this.#child.stdin.on('error', () => {});
    this.#lines = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]();
  }

  logTail(): string {
    return this.#log;
  }

  async ask(command: string, ...words: readonly (string | number)[]): Promise<Readonly<Record<string, number>>> {
    this.#child.stdin.write(`${[command, ...words].join('\t')}\n`);
    const timer = setTimeout(() => {
      this.#log += `\nno answer within ${COMMAND_MS_MAX / 1000} s`;
      this.#child.kill('SIGKILL');
    }, COMMAND_MS_MAX);
    try {
      for (;;) {
        const { done, value: line } = await this.#lines.next();
        if (done) throw new Error(`the Java clients ended during "${command}": ${this.#log}`);
        if (line.startsWith('answer ')) return JSON.parse(line.slice('answer '.length)) as Record<string, number>;
        if (line.startsWith('error ')) throw new Error(`"${command}" of the Java clients: ${line}`);
      }
    } finally {
      clearTimeout(timer);
    }
  }

  kill(): void {
    this.#child.kill('SIGKILL');
  }
}
