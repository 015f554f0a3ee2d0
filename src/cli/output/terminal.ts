import { AsyncLocalStorage } from 'node:async_hooks';
import type { Readable, Writable } from 'node:stream';

/** One of the two outputs of a command. */
interface Screen {
  write(text: string): unknown;
  readonly isTTY?: boolean | undefined;
  readonly columns?: number | undefined;
}

/** The environment of a command: the process's own streams and variables, or those that a test supplies. */
export interface Terminal {
  readonly stdout: Screen;
  readonly stderr: Screen;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Prompts and resolves with the user's input; undefined if the session is not interactive. */
  readonly ask: ((question: string) => Promise<string>) | undefined;
  /** Aborted to stop commands that run until Ctrl-C. Without it, they end only with the process. */
  readonly interrupted?: AbortSignal;
  /** Where `produce` reads records and `consume` writes them, if not standard input and output of the process. */
  readonly recordInput?: Readable;
  readonly recordOutput?: Writable;
}

const current = new AsyncLocalStorage<Terminal>();

/** The terminal of the command that runs. */
export function terminal(): Terminal {
  return current.getStore() ?? processTerminal;
}

/** Runs `work` with another terminal than the process's. */
export function withTerminal<Result>(other: Terminal, work: () => Promise<Result>): Promise<Result> {
  return current.run(other, work);
}

const processTerminal: Terminal = {
  stdout: process.stdout,
  stderr: process.stderr,
  environment: process.env,
  get ask() {
    return process.stdin.isTTY === true && process.stderr.isTTY === true ? askOnTerminal : undefined;
  },
};

/** Asks on standard error, so that standard output has nothing but results. */
async function askOnTerminal(question: string): Promise<string> {
  const { createInterface } = await import('node:readline/promises');
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  // Ctrl-D ends the input without an answer.
  const closed = new Promise<string>((resolve) => lines.once('close', () => resolve('')));
  try {
    return await Promise.race([lines.question(question), closed]);
  } finally {
    lines.close();
  }
}
