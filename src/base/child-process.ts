import type { ChildProcess, ForkOptions } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { packageFolder } from './program-files.ts';

/** Starts another process of this program. */
export function forkProgram(args: readonly string[], options: ForkOptions): ChildProcess {
  // Loaded here, because most servers never need it.
  const { fork } = process.getBuiltinModule('node:child_process');
  return fork(fileURLToPath(new URL('bin/launch.mjs', packageFolder)), args, options);
}

/** Calls `listener` once, when the process has exited or has failed, for example to start. */
export function onChildEnd(child: ChildProcess, listener: (reason: string, exitCode: number | null) => void): void {
  let hasEnded = false;
  const end = (reason: string, exitCode: number | null): void => {
    if (hasEnded) return;
    hasEnded = true;
    listener(reason, exitCode);
  };
  // Stays registered, since a further error without a listener would end this process.
  child.on('error', (error) => end(error.message, null));
  child.once('exit', (code, signal) => end(signal === null ? `exit code ${code}` : `signal ${signal}`, code));
}

/** Ignores failures: they mean that the process has ended, which its events report. */
export function sendToChild(child: ChildProcess, message: object): void {
  if (child.connected) child.send(message, () => {});
}
