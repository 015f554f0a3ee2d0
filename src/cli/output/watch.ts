import { setTimeout as sleep } from 'node:timers/promises';
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { GlobalOptions } from '../connection/session.ts';
import { CommandError, explain } from '../failure.ts';
import { note, printLine } from './output.ts';
import { terminal } from './terminal.ts';

export interface WatchOptions {
  readonly watch?: boolean;
  /** Seconds between two refreshes. */
  readonly interval?: number;
}

const SECONDS_DEFAULT = 2;
/** Moves the cursor to the top left, and clears the screen. */
const REDRAW = '\u001b[H\u001b[2J';

/** Adds `--watch` to a command that shows something. */
export function watchable(command: Command): Command {
  return command
    .option('-w, --watch', 'refresh the output until Ctrl-C')
    .addOption(
      new Option(
        '--interval <seconds>',
        `with --watch: seconds between refreshes; ${SECONDS_DEFAULT} if not given`,
      ).argParser(parseSeconds),
    );
}

function parseSeconds(text: string): number {
  const seconds = Number(text);
  if (!(seconds >= 0.1 && seconds <= 86_400)) throw new InvalidArgumentError('must be seconds, from 0.1 to 86400.');
  return seconds;
}

/**
 * Runs `show` once, or with --watch until Ctrl-C. A failure after the first refresh is shown, and watching continues.
 */
export async function watch(options: GlobalOptions & WatchOptions, show: () => Promise<void>): Promise<void> {
  if (options.watch !== true) return show();
  const { stdout, interrupted } = terminal();
  for (let first = true; interrupted?.aborted !== true; first = false) {
    if (stdout.isTTY === true) stdout.write(REDRAW);
    else if (!first && options.output === 'table') printLine();
    if (options.output === 'table') printLine(new Date().toISOString());
    try {
      await show();
    } catch (error) {
      if (first) throw error;
      note(error instanceof CommandError ? error.message : explain(error, options.bootstrap));
    }
    await sleep((options.interval ?? SECONDS_DEFAULT) * 1_000, undefined, { signal: interrupted }).catch(() => {});
  }
}
