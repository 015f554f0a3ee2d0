import { resolve } from 'node:path';
import { formatAddress, type MetricFamily } from '../../base/index.ts';
import { ServerConfig, type ServerOptions } from '../../config/index.ts';
import { startNode } from '../loops/node-loops.ts';
import { withSeed } from '../seeding/with-seed.ts';
import type { Server } from '../server.ts';
import { accessSummary } from './access-summary.ts';
import { banner } from './banner.ts';
import { exitCodeOfFailure } from './exit-code.ts';
import { setHeapGrowth } from './heap-growth.ts';
import { type LogOutput, standardOutput } from './log-output.ts';
import { createLogger, logFailure } from './logging.ts';
import { stopOnSignals } from './signals.ts';

/**
 * After this time the process ends even if stopping hangs; acknowledged records are on disk already. In a cluster, the
 * time limit for transferring leadership is added. Less than the time that deploy/ tells supervisors to wait.
 */
const STOP_TIMEOUT_MS = 20_000;

/** Runs a server as this process until a signal stops it or an error ends it; see ExitCode. Throws StartError. */
export async function runServer(options: ServerOptions): Promise<void> {
  const person = options.logFormat === 'pretty' || (options.logFormat === 'auto' && process.stdout.isTTY === true);
  const level = options.logLevel as 'debug' | 'info' | 'warn' | 'error';
  const output = standardOutput(2);
  const logger = await createLogger({ level, format: person ? 'text' : 'json', output });
  for (const warning of options.warnings) logger.warn({}, warning);

  const exit = (code: number): never => {
    output.flush();
    process.exit(code);
  };
  const die = (error: Error): never => {
    logFailure(logger, error);
    return exit(exitCodeOfFailure(error));
  };
  process.on('uncaughtException', die);
  process.on('unhandledRejection', (reason) => die(reason instanceof Error ? reason : new Error(String(reason))));

  // Install the handlers before the start, which may wait long for other nodes: process 1 of a container receives only
  // signals that it handles.
  let server: Server | undefined;
  stopOnSignals({ server: () => server, timeoutMs: () => stopTimeoutMs(options), logger, exit });
  try {
    const metrics = [droppedLines(output)];
    server = await withSeed(options, logger, (hooks) =>
      startNode(options, { logger, onFatal: die, metrics, loadsAhead: true, hooks }),
    );
  } catch (error) {
    output.flush();
    throw error;
  }
  setHeapGrowth(options);
  const dataDir = resolve(options.dataDir);
  if (server.webPort !== undefined && isConsoleReadOnly(options))
    logger.info(
      { webPort: server.webPort },
      'through a published port the console can only read: start the container with CHRONIK_CONSOLE_CHANGES=all to allow changes',
    );
  if (options.settings.get('container') === 'true')
    logger.info({}, 'Transitioning from RECOVERY to RUNNING (the words of Kafka that Testcontainers waits for)');
  if (person) {
    const color = process.stdout.isTTY === true;
    standardOutput(1).write(
      banner(server, {
        dataDir,
        startMs: performance.now(),
        color,
        secureFolder: options.settings.get('secure') || undefined,
      }),
    );
  } else {
    logger.info({ ...facts(server, dataDir), access: accessSummary(server).join('; ') }, 'started');
  }
}

/** A browser on a container's host does not count as local. With authentication, ACLs decide instead. */
function isConsoleReadOnly({ settings, listeners }: ServerOptions): boolean {
  const hasLogins = listeners.some(({ protocol }) => protocol.startsWith('SASL'));
  return settings.get('container') === 'true' && !hasLogins && (settings.get('console.changes') || 'local') === 'local';
}

function droppedLines(output: LogOutput): MetricFamily {
  return {
    name: 'chronik_logger_dropped_lines_total',
    help: 'Log lines that were dropped because they were not read in time or the disk was full.',
    type: 'counter',
    collect: () => [{ labels: {}, value: output.droppedLines }],
  };
}

function stopTimeoutMs({ mode, settings }: ServerOptions): number {
  const handOverMs = new ServerConfig(settings).number('controlled.shutdown.timeout.ms');
  return STOP_TIMEOUT_MS + (mode === 'cluster' ? handOverMs : 0);
}

function facts(server: Server, dataDir: string): Record<string, unknown> {
  const { nodeId, clusterId, advertised, httpPort, webPort, postgresPort } = server;
  const bootstrap = formatAddress(advertised.host, advertised.port);
  return {
    nodeId,
    clusterId,
    bootstrap,
    httpPort,
    webPort,
    postgresPort,
    dataDir,
    startMs: Math.round(performance.now()),
  };
}
