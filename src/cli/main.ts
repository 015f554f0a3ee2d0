import { runCommand } from './program.ts';

/** Time that clients have to close their connections after a failure, in milliseconds. */
const PARTING_MS = 1_000;

// A closed pipe, as with `| head`, is not a failure.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error;
  process.exit(0);
});

// The timers of a Clock keep no process alive, so a command that only waits would end in the middle, with status 0.
const running = setInterval(() => {}, 3_600_000);
const exitCode = await runCommand(process.argv.slice(2)).finally(() => clearInterval(running));
if (exitCode !== 0) {
  process.exitCode = exitCode;
  // Force the exit: a client whose broker is gone may fail to close, and keep the process alive.
  setTimeout(() => process.exit(), PARTING_MS).unref();
}
