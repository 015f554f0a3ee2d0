import { runCommand } from './program.ts';

/** Time that clients have to close their connections after a failure, in milliseconds. */
const PARTING_MS = 1_000;

// A closed pipe, as with `| head`, is not a failure.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error;
  process.exit(0);
});

const exitCode = await runCommand(process.argv.slice(2));
if (exitCode !== 0) {
  process.exitCode = exitCode;
  // Force the exit: a client whose broker is gone may fail to close, and keep the process alive.
  setTimeout(() => process.exit(), PARTING_MS).unref();
}
