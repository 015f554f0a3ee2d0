import { parseArgs } from 'node:util';
import { ConfigError } from '../../config/index.ts';
import { parseSeed, readSeedFile } from '../../seed/index.ts';
import { standardOutput } from '../process/log-output.ts';
import { createLogger } from '../process/logging.ts';
import { asConfigError } from '../seeding/start-seed.ts';
import { NODES_MAX, TestMode } from './test-mode.ts';

const HELP = `Runs a throwaway server or cluster for tests, on free ports of 127.0.0.1 and with its data in memory.

Usage: chronik-server test [FLAGS]

  --nodes N           Number of nodes, from 1 to ${NODES_MAX} (default 1)
  --seed FILE         Topics, settings, schemas, records, users, ACLs and offsets to start with: YAML or JSON,
                      or the JSON itself
  --topics LIST       Topics to start with, such as orders,payments:3 (with three partitions)
  --set NAME=VALUE    Any setting; may be repeated. CHRONIK_ variables are not read
  --log-level LEVEL   debug, info, warn or error, on standard error (default error)

When it is ready, it prints one line of JSON with bootstrapServers and url. The url has the console, the schema
registry, and the routes for faults, resets and waits, which docs/testing.md describes.

It ends when its standard input closes, or with Ctrl-C. In a shell script: sleep 600 | chronik-server test &
`;

const FLAGS = {
  nodes: { type: 'string', default: '1' },
  seed: { type: 'string' },
  topics: { type: 'string' },
  set: { type: 'string', multiple: true },
  'log-level': { type: 'string', default: 'error' },
  help: { type: 'boolean', short: 'h' },
} as const;

/** The nodes are in one process and choose their own ports and storage. */
const OWN_SETTINGS = /^(cores|node\.id|broker\.id|data\.dir|log\.dirs?|config|cluster\.(peers|enabled))$/;
const LEVELS = ['debug', 'info', 'warn', 'error'] as const;

/** `chronik-server test`. Throws ConfigError and StartError. */
export async function runTestCommand(args: string[]): Promise<void> {
  const flags = readFlags(args);
  if (flags.help) return void process.stdout.write(HELP);
  const nodes = Number(flags.nodes);
  if (!Number.isInteger(nodes) || nodes < 1 || nodes > NODES_MAX)
    throw new ConfigError(`Invalid value "${flags.nodes}" for --nodes: it must be from 1 to ${NODES_MAX}.`);
  const level = LEVELS.find((each) => each === flags['log-level']);
  if (level === undefined)
    throw new ConfigError(`Invalid value for --log-level: it must be one of ${LEVELS.join(', ')}.`);
  const settings = Object.fromEntries((flags.set ?? []).map(readSetting));
  if (flags.topics !== undefined) settings['create.topics'] = flags.topics;
  const seed = await readSeed(flags.seed)?.catch(asConfigError);
  const own = [...Object.keys(settings), ...(seed?.settings.map(({ name }) => name) ?? [])].find((name) =>
    OWN_SETTINGS.test(name),
  );
  if (own !== undefined) throw new ConfigError(`The command test does not take the setting ${own}: remove it.`);

  const output = standardOutput(2);
  const logger = await createLogger({ level, format: process.stderr.isTTY ? 'text' : 'json', output });
  // All data is in memory and the web process ends with this one, so that nothing has to be stopped in order.
  const exit = (code: number): never => {
    output.flush();
    process.exit(code);
  };
  const onFatal = (error: Error): never => {
    logger.fatal({ err: error }, `the test server stops at once: ${error.message}`);
    return exit(1);
  };
  process.on('uncaughtException', onFatal);
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => exit(0));
  let isReady = false;
  const onClosed = (): never => {
    if (!isReady)
      output.write(
        'chronik-server: the test server ends, because its standard input is closed. Keep it open, as in: sleep 600 | chronik-server test\n',
      );
    return exit(isReady ? 0 : 1);
  };
  process.stdin.on('end', onClosed).on('error', onClosed).resume();

  const options = { logger, onFatal, settings: { 'log.level': level, ...settings } };
  const mode = await TestMode.start({ nodes: nodes === 1 ? undefined : nodes, seed, options }).catch((error) => {
    process.stdin.destroy();
    throw error;
  });
  const securityProtocol = mode.nodes.securityProtocol;
  process.stdout.write(
    `${JSON.stringify({ bootstrapServers: mode.brokers.join(','), url: mode.url, securityProtocol })}\n`,
  );
  isReady = true;
}

function readFlags(args: string[]) {
  try {
    return parseArgs({ args, options: FLAGS }).values;
  } catch (error) {
    const [reason] = (error as Error).message.split(/\.\s/);
    throw new ConfigError(`${reason}. The command test has --nodes, --seed, --topics, --set and --log-level.`);
  }
}

function readSetting(pair: string): [string, string] {
  const position = pair.indexOf('=');
  if (position < 0) throw new ConfigError(`Invalid value "${pair}" for --set: it must be name=value.`);
  return [pair.slice(0, position), pair.slice(position + 1)];
}

function readSeed(seed: string | undefined) {
  if (seed === undefined) return undefined;
  return seed.trimStart().startsWith('{') ? parseSeed(seed, '--seed', process.env) : readSeedFile(seed, process.env);
}
