import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { Logger } from '../../base/index.ts';
import { ConfigError } from '../../config/index.ts';
import { serverOptions } from '../options.ts';
import { exitCodeOfFailure } from '../process/exit-code.ts';
import { standardOutput } from '../process/log-output.ts';
import { createLogger, logFailure } from '../process/logging.ts';
import { stopOnSignals } from '../process/signals.ts';
import { startSeeded } from '../seeding/start-seed.ts';
import { startServer } from '../server.ts';
import { StartError, withOptionNames } from '../start-error.ts';
import { Shop } from './shop.ts';
import { shopSeed } from './shop-seed.ts';
import { Traffic } from './traffic.ts';
import { welcome } from './welcome.ts';

const HELP = `Runs a server with the data and the traffic of a small shop, on 127.0.0.1 and in a temporary folder.

Usage: chronik-server demo [--port PORT]

  --port PORT  Port for Kafka clients (default 9092). Metrics are on PORT + 1000, the console is on PORT + 2000,
               and PostgreSQL's clients connect to PORT + 3000. With 0, all are free ports

Ctrl-C stops it and deletes its data. CHRONIK_ variables are not read.
`;

const FLAGS = { port: { type: 'string', default: '9092' }, help: { type: 'boolean', short: 'h' } } as const;
const [METRICS_DISTANCE, CONSOLE_DISTANCE, POSTGRES_DISTANCE] = [1_000, 2_000, 3_000];
const PORT_MAX = 65_535 - POSTGRES_DISTANCE;
const STOP_TIMEOUT_MS = 20_000;

/** `chronik-server demo`. `defaults` are settings that depend on the machine. Throws ConfigError and StartError. */
export async function runDemo(args: string[], defaults: ReadonlyMap<string, string>): Promise<void> {
  const flags = readFlags(args);
  if (flags.help) return void process.stdout.write(HELP);
  const port = Number(flags.port);
  if (!/^\d+$/.test(flags.port) || port > PORT_MAX)
    throw new ConfigError(`Invalid value "${flags.port}" for --port: it must be from 0 to ${PORT_MAX}.`);

  const output = standardOutput(2);
  const logger = await createLogger({ level: 'warn', format: 'text', output });
  const exit = (code: number): never => {
    output.flush();
    process.exit(code);
  };
  const onFatal = (error: Error): never => {
    logFailure(logger, error);
    return exit(exitCodeOfFailure(error));
  };
  process.on('uncaughtException', onFatal);
  const starting = startShop(port, defaults, logger, onFatal);
  // A signal waits for the start, because the web process of a half-started server would write to the removed folder.
  const stop = async (): Promise<void> => (await starting).stop();
  stopOnSignals({ server: () => ({ stop }), timeoutMs: () => STOP_TIMEOUT_MS, logger, exit });
  process.stdout.write((await starting).greeting);
}

async function startShop(
  port: number,
  defaults: ReadonlyMap<string, string>,
  logger: Logger,
  onFatal: (error: Error) => void,
): Promise<{ readonly greeting: string; stop(): Promise<void> }> {
  const folder = temporaryFolder();
  const beside = (distance: number): number => (port === 0 ? 0 : port + distance);
  const ports = { port, metricsPort: beside(METRICS_DISTANCE), consolePort: beside(CONSOLE_DISTANCE) };
  const given = {
    ...ports,
    storage: { folder },
    settings: { 'log.level': 'warn', 'postgres.port': beside(POSTGRES_DISTANCE) },
  };
  const options = serverOptions(given, ['standalone'], defaults);
  const shop = new Shop();
  const history = shop.history();
  const openedMs = Date.now() - shop.nowMs;
  const server = await startSeeded(shopSeed(history, openedMs), options, logger, (hooks) =>
    startServer(options, { hooks, logger, onFatal }),
  ).catch((error: unknown) => {
    throw withOptionNames(error, '--port', '--port');
  });
  const traffic = new Traffic(server, logger);
  await traffic.start(shop, openedMs);
  const stop = (): Promise<void> => {
    traffic.stop();
    return server.stop();
  };
  return { greeting: welcome(server, folder), stop };
}

function readFlags(args: string[]) {
  try {
    return parseArgs({ args, options: FLAGS }).values;
  } catch (error) {
    throw new ConfigError(`${(error as Error).message.split(/\.\s/)[0]}. The command demo has only --port.`);
  }
}

/** Creates a folder that is removed when the process exits. */
function temporaryFolder(): string {
  try {
    const folder = mkdtempSync(join(tmpdir(), 'chronik-demo-'));
    process.on('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
    return folder;
  } catch (error) {
    const reason = (error as Error).message;
    throw new StartError(`cannot create the folder of the demo: ${reason}; choose another place with TMPDIR`, {
      cause: error,
    });
  }
}
