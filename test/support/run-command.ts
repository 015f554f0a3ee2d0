import assert from 'node:assert/strict';
import { Readable, Writable } from 'node:stream';
import { type Terminal, withTerminal } from '../../src/cli/output/terminal.ts';
import { runCommand } from '../../src/cli/program.ts';

export interface Outcome {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Surroundings {
  readonly environment?: Readonly<Record<string, string>>;
  /** Columns of a terminal; without it standard output is a file. */
  readonly columns?: number;
  /** What the user answers to a question. */
  readonly answer?: string;
  readonly interrupted?: AbortSignal;
  /** Standard input of `produce`. */
  readonly input?: string | Buffer;
  readonly onOutput?: (text: string) => void;
}

/** Runs a command in this process, with a terminal of its own. */
export async function runInProcess(args: readonly string[], surroundings: Surroundings = {}): Promise<Outcome> {
  const { environment = {}, columns, answer, interrupted, onOutput, input = '' } = surroundings;
  const written = { stdout: '', stderr: '' };
  const screen = (name: 'stdout' | 'stderr') => ({
    isTTY: columns !== undefined,
    columns,
    write: (text: string): void => {
      written[name] += text;
      if (name === 'stdout') onOutput?.(text);
    },
  });
  const recordOutput = new Writable({
    write(chunk: Buffer, _encoding, done) {
      written.stdout += chunk.toString();
      onOutput?.(chunk.toString());
      done();
    },
  });
  const terminal: Terminal = {
    recordInput: Readable.from([Buffer.from(input)]),
    recordOutput,
    stdout: screen('stdout'),
    stderr: screen('stderr'),
    // Without a home there are no contexts of whoever runs the tests.
    environment: { HOME: '/nonexistent', NO_COLOR: '1', ...environment },
    ask: answer === undefined ? undefined : async () => answer,
    ...(interrupted === undefined ? {} : { interrupted }),
  };
  const code = await withTerminal(terminal, () => runCommand(args));
  return { code, ...written };
}

/** The JSON that a command shows, which must succeed. */
export async function jsonOf<Result>(args: readonly string[], surroundings?: Surroundings): Promise<Result> {
  const { code, stdout, stderr } = await runInProcess([...args, '--output', 'json'], surroundings);
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout) as Result;
}
