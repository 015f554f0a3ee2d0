// Tests are often written in JavaScript, where no compiler finds a mistake in the options.
import { isObject } from '../../base/index.ts';
import { ConfigError } from '../../config/index.ts';
import type { ChronikOptions, ChronikTopic } from '../options.ts';

type TestOption = 'nodes' | 'seed' | 'firstNodeId' | 'kafkaLimits';
type Rule = readonly [expected: string, isValid: (value: unknown) => boolean];

const TEXT: Rule = ['a string', (value) => typeof value === 'string'];
/** Numbers from environment variables are strings. */
const NUMBER: Rule = ['a whole number', (value) => /^-?\d+$/.test(String(value))];
const SETTINGS: Rule = ["an object such as { 'name.of.setting': 1 }", isObject];

const RULES: Readonly<Record<keyof ChronikOptions | keyof ChronikTopic | TestOption, Rule | undefined>> = {
  storage: [
    "'memory' or { folder: PATH }",
    (value) => value === 'memory' || (isObject(value) && typeof value['folder'] === 'string'),
  ],
  host: TEXT,
  advertisedAddress: TEXT,
  port: NUMBER,
  metricsPort: NUMBER,
  consolePort: NUMBER,
  settings: SETTINGS,
  topics: ['an array', Array.isArray],
  logger: ['a logger such as that of pino', isObject],
  stopTimeoutMs: ['a number', (value) => Number(value) >= 0],
  onFatal: ['a function', (value) => typeof value === 'function'],
  // startTestCluster checks its range.
  nodes: undefined,
  seed: [
    'the path of a seed file, or its content as an object',
    (value) => typeof value === 'string' || isObject(value),
  ],
  firstNodeId: ['a whole number from 0 on', (value) => Number.isInteger(value) && (value as number) >= 0],
  kafkaLimits: ['true or false', (value) => typeof value === 'boolean'],
  name: TEXT,
  partitions: ['a whole number', Number.isInteger],
  configs: SETTINGS,
};

const TOPIC_OPTIONS: readonly (keyof ChronikTopic)[] = ['name', 'partitions', 'configs'];
export const SERVER_OPTIONS: readonly (keyof ChronikOptions)[] = [
  'storage',
  'host',
  'advertisedAddress',
  'port',
  'metricsPort',
  'consolePort',
  'settings',
  'topics',
  'logger',
  'stopTimeoutMs',
  'onFatal',
];

/** Throws ConfigError for an option that is not among the `known` ones, or has a wrong type, and in Bun. */
export function checkOptions(options: Pick<ChronikOptions, 'topics'>, known: readonly (keyof typeof RULES)[]): void {
  if (process.versions['bun'] !== undefined) {
    const advice = 'Run this program with node, or start `npx chronik-server test` as a process of its own.';
    throw new ConfigError(`Chronik needs Node.js 26 or newer, but this is Bun. ${advice}`);
  }
  checkObject(options, known, 'options');
  for (const [index, topic] of (options.topics ?? []).entries()) {
    if (typeof topic === 'string') continue;
    const where = `options.topics[${index}]`;
    checkObject(topic, TOPIC_OPTIONS, where);
    if (topic.name === undefined) throw new ConfigError(`${where} needs a name.`);
  }
}

function checkObject(options: unknown, known: readonly (keyof typeof RULES)[], where: string): void {
  const list = known.join(', ');
  if (!isObject(options)) throw new ConfigError(`${where} must be an object with some of: ${list}.`);
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined) continue;
    const option = known.find((each) => each === name);
    if (option === undefined) {
      const advice = name.includes('.')
        ? ` Kafka's settings go into ${known.includes('configs') ? 'configs' : 'settings'}.`
        : '';
      throw new ConfigError(`${where} has the unknown option "${name}". The options are: ${list}.${advice}`);
    }
    const [expected, isValid] = RULES[option] ?? [];
    if (isValid?.(value) === false) throw new ConfigError(`${where}.${name} must be ${expected}.`);
  }
}
