import { pino } from 'pino';
import type { Logger } from '../../base/index.ts';
import { ClusterError } from '../../metadata/index.ts';
import type { LogOutput } from './log-output.ts';

export interface LoggingOptions {
  readonly level: 'debug' | 'info' | 'warn' | 'error';
  /** 'text' for people, 'json' (one line per message) for programs. */
  readonly format: 'json' | 'text';
  readonly output: LogOutput;
}

/** Creates a logger that writes each line immediately, so that the last lines before a crash are not lost. */
export async function createLogger({ level, format, output }: LoggingOptions): Promise<Logger> {
  const lines = format === 'json' ? output : await forPeople(output);
  const logger: Logger = pino({ level, base: null, timestamp: pino.stdTimeFunctions.isoTime }, lines);
  output.onRecovered = (droppedLines) => {
    logger.warn(
      { droppedLines },
      `${droppedLines} log lines were dropped, because they were not read in time or the disk was full`,
    );
  };
  return logger;
}

/** Logs an error that ends a running server. A ClusterError without a cause needs no stack trace: it says what to do. */
export function logFailure(logger: Logger, error: Error): void {
  const isExplained = error instanceof ClusterError && error.cause === undefined;
  logger.fatal(isExplained ? {} : { err: error }, `the server stops at once: ${error.message}`);
}

async function forPeople(output: LogOutput): Promise<{ write(line: string): void }> {
  const { prettyFactory } = await import('pino-pretty');
  const pretty = prettyFactory({ colorize: process.stderr.isTTY === true, translateTime: 'HH:MM:ss.l' });
  return { write: (line) => output.write(pretty(line)) };
}
