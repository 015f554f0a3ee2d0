import type { ServerOptions } from '../../config/index.ts';
import type { MetricsQuery } from '../../http/index.ts';
import { exitCodeOfFailure, exitCodeOfStart } from '../process/exit-code.ts';
import { setHeapGrowth } from '../process/heap-growth.ts';
import { standardOutput } from '../process/log-output.ts';
import { createLogger, logFailure } from '../process/logging.ts';
import { type Server, startServer } from '../server.ts';
import { StartError } from '../start-error.ts';
import { labelledMetrics } from './joined-metrics.ts';
import type { FromLoop, ToLoop } from './messages.ts';
import { reservePort } from './reserved-port.ts';

/** Chunks of metrics text generated in one turn of the event loop. */
const PIECES_PER_TURN = 16;

function tell(message: FromLoop): void {
  process.send?.(message);
}

/** Runs an additional event loop in this process, controlled by messages from the node's main process. */
export function runLoop(): void {
  // Ctrl-C reaches this process too, but the node decides when it ends.
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const)
    process.removeAllListeners(signal).on(signal, () => {});
  const output = standardOutput(2);
  const exit = (code: number): never => {
    output.flush();
    return process.exit(code);
  };
  // The main process has died. Exit at once, because its successor may open the files of this process.
  process.once('disconnect', () => exit(0));
  /** Undefined until the event loop serves clients. */
  let server: Server | undefined;
  const reserved = reservePort();

  const start = async (options: ServerOptions): Promise<void> => {
    const person = options.logFormat === 'pretty' || (options.logFormat === 'auto' && process.stdout.isTTY === true);
    const level = options.logLevel as 'debug' | 'info' | 'warn' | 'error';
    const logger = await createLogger({ level, format: person ? 'text' : 'json', output });
    const die = (error: Error): never => {
      logFailure(logger, error);
      return exit(exitCodeOfFailure(error));
    };
    process.on('uncaughtException', die);
    process.on('unhandledRejection', (reason) => die(reason instanceof Error ? reason : new Error(String(reason))));
    try {
      const { release } = await reserved;
      server = await startServer(options, { logger, onFatal: die, loadsAhead: true, beforeRaftListens: release });
      setHeapGrowth(options);
      tell({ kind: 'started' });
    } catch (error) {
      if (!(error instanceof StartError)) throw error;
      logger.fatal({}, error.message);
      exit(exitCodeOfStart(error));
    }
  };

  const sendMetrics = async (loop: number, id: number, query: MetricsQuery): Promise<void> => {
    let pieces = 0;
    for (const piece of (await server?.scrape(query)) ?? []) {
      if (piece !== '') tell({ kind: 'metrics', id, text: labelledMetrics(piece, loop) });
      if (++pieces % PIECES_PER_TURN === 0) await new Promise(setImmediate);
    }
    tell({ kind: 'metrics', id, text: '' });
  };

  let loop = 0;
  process.on('message', (message: ToLoop) => {
    if (message.kind === 'start') {
      loop = message.loop;
      void start(message.options);
    } else if (message.kind === 'metrics') void sendMetrics(loop, message.id, message.query);
    // Exit without finishing the start, which may be waiting for a first event loop that has failed.
    else if (server === undefined) exit(0);
    else void server.stop().finally(() => exit(0));
  });
  void reserved.then(({ port }) => tell({ kind: 'loaded', port }));
}
