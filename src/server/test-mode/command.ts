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
                      or the JSON itself, or - for one line of JSON on standard input
  --topics LIST       Topics to start with, such as orders,payments:3 (with three partitions)
  --port PORT         Port of the first node, such as 9092; the others take the next ones. Or one for each node,
                      separated by commas
  --first-node-id ID  Id of the first node (default 1)
  --kafka-limits      Refuse the short sessions and heartbeat intervals that Kafka refuses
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
  port: { type: 'string' },
  'first-node-id': { type: 'string', default: '1' },
  'kafka-limits': { type: 'boolean' },
  set: { type: 'string', multiple: true },
  'log-level': { type: 'string', default: 'error' },
  help: { type: 'boolean', short: 'h' },
} as const;

/** The nodes are in one process and choose their own ports and storage. */
const OWN_SETTINGS = /^(cores|node\.id|broker\.id|data\.dir|log\.dirs?|config|cluster\.(peers|enabled))$/;
const LEVELS = ['debug', 'info', 'warn', 'error'] as const;

/** `chronik-server test`. Throws ConfigError and StartError. */
export async function runTestCommand(args: string[]): Promise<void> {
  await run(args).catch((error: unknown) => {
    // Once it has been read from, it would keep the process running.
    process.stdin.destroy();
    throw error;
  });
}

async function run(args: string[]): Promise<void> {
  const flags = readFlags(args);
  if (flags.help) return void process.stdout.write(HELP);
  const nodes = Number(flags.nodes);
  if (!Number.isInteger(nodes) || nodes < 1 || nodes > NODES_MAX)
    throw new ConfigError(`Invalid value "${flags.nodes}" for --nodes: it must be from 1 to ${NODES_MAX}.`);
  if (!/^\d{1,9}$/.test(flags['first-node-id']))
    throw new ConfigError(
      `Invalid value "${flags['first-node-id']}" for --first-node-id: it must be a number from 0 on.`,
    );
  const ports = flags.port?.split(',').map(Number);
  if (ports !== undefined && (!/^\d+(,\d+)*$/.test(flags.port!) || (ports.length !== 1 && ports.length !== nodes)))
    throw new ConfigError(`Invalid value "${flags.port}" for --port: it must be one port, or one for each node.`);
  const level = LEVELS.find((each) => each === flags['log-level']);
  if (level === undefined)
    throw new ConfigError(`Invalid value for --log-level: it must be one of ${LEVELS.join(', ')}.`);
  const settings = Object.fromEntries((flags.set ?? []).map(readSetting));
  if (flags.topics !== undefined) settings['create.topics'] = flags.topics;
  const seed = await readSeed(flags.seed)?.catch(asConfigError);
  const own = [...Object.keys(settings), ...(seed?.settings.map(({ name }) => name) ?? [])].find((name) =>
    OWN_SETTINGS.test(name),
  );
  if (own !== undefined) {
    const advice = own.endsWith('.id') ? 'use --first-node-id' : 'remove it';
    throw new ConfigError(`The command test does not take the setting ${own}: ${advice}.`);
  }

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
  const mode = await TestMode.start({
    nodes: nodes === 1 ? undefined : nodes,
    seed,
    firstNodeId: Number(flags['first-node-id']),
    ports,
    kafkaLimits: flags['kafka-limits'],
    options: ports === undefined ? options : { ...options, port: ports[0]! },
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
    throw new ConfigError(`${reason}. The command test has --${Object.keys(FLAGS).join(', --')}.`);
  }
}

function readSetting(pair: string): [string, string] {
  const position = pair.indexOf('=');
  if (position < 0) throw new ConfigError(`Invalid value "${pair}" for --set: it must be name=value.`);
  return [pair.slice(0, position), pair.slice(position + 1)];
}

function readSeed(seed: string | undefined) {
  if (seed === undefined) return undefined;
  if (seed === '-') return firstLine().then((line) => parseSeed(line, '--seed', process.env));
  return seed.trimStart().startsWith('{') ? parseSeed(seed, '--seed', process.env) : readSeedFile(seed, process.env);
}

/** Standard input stays open, because its end stops the server. */
async function firstLine(): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of process.stdin.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    if (chunk.includes('\n')) return Buffer.concat(chunks).toString();
  }
  throw new ConfigError('With --seed -, write one line of JSON to standard input, and keep that open.');
}
