import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Broker, type BrokerKind } from '../../test/support/system/broker.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { readFlags } from '../support/flags.ts';
import { differences } from './raw-requests/differences.ts';
import { operators } from './raw-requests/operators.ts';
import { type Answers, ScriptRun } from './raw-requests/script.ts';
import { shareGroups } from './raw-requests/share-groups.ts';
import { transactionalOffsets } from './raw-requests/transactional-offsets.ts';
import { transactions } from './raw-requests/transactions.ts';

interface Recorded {
  /** The version of Apache Kafka that answered. */
  readonly version: string;
  readonly answers: Readonly<Record<string, Answers>>;
}

const SCRIPTS_AT_ONCE = 6;
/** Apache Kafka takes long on a busy machine. */
const START_MS = 180_000;
const file = join(import.meta.dirname, 'raw-requests', 'kafka.json');
const scripts = Object.entries({ ...transactions, ...transactionalOffsets, ...operators, ...shareGroups });

const { values } = readFlags(
  {
    '--bootstrap H:P': 'ask a running broker instead of starting one',
    '--only TEXT': ['only scripts whose name contains this', ''],
    '--record VERSION': 'start Apache Kafka instead, which has this version, and write its answers',
    '--all': 'print every answer, not only differences',
  },
  { notes: "Apache Kafka's answers are in compat/protocol/raw-requests/kafka.json." },
);

process.exitCode = await main();

async function main(): Promise<number> {
  const directory = temporaryDirectory('raw-requests');
  const kind: BrokerKind = values.record === undefined ? 'chronik' : 'kafka';
  let broker: Broker | undefined;
  try {
    broker = values.bootstrap === undefined ? await Broker.start(options(kind, directory.path)) : undefined;
    const chosen = scripts.filter(([name]) => name.includes(values.only));
    const address = values.bootstrap ?? broker!.bootstrap;
    const answers = await ask(address, chosen);
    if (values.record === undefined) return compare(answers);
    record(values.record, answers);
    return 0;
  } finally {
    await broker?.stop();
    directory.remove();
  }
}

/** Runs the scripts, a few at a time. The first one waits for the internal topics. */
async function ask(address: string, chosen: typeof scripts): Promise<Recorded['answers']> {
  await ScriptRun.of(address, async (run) => {
    await run.coordinator(run.name('first'), 0);
    await run.id(1);
  });
  const answers = new Map<string, Answers>();
  const queue = [...chosen];
  const worker = async (): Promise<void> => {
    for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
      answers.set(next[0], await ScriptRun.of(address, next[1]));
    }
  };
  await Promise.all(Array.from({ length: SCRIPTS_AT_ONCE }, worker));
  return Object.fromEntries(chosen.map(([name]) => [name, answers.get(name)!]));
}

/** Settings with which the scripts need not wait long. */
function options(kind: BrokerKind, directory: string) {
  const settings = {
    'transaction.abort.timed.out.transaction.cleanup.interval.ms': '200',
    'transaction.state.log.num.partitions': '3',
    'offsets.topic.num.partitions': '3',
  };
  const named = Object.entries(settings).map(([name, value]) => {
    return [kind === 'kafka' ? name : `CHRONIK_${name.replaceAll('.', '_').toUpperCase()}`, value];
  });
  const environment = Object.fromEntries(named) as Record<string, string>;
  return { kind, directory, environment, startTimeoutMs: START_MS };
}

function record(version: string, answers: Recorded['answers']): void {
  const before = values.only === '' ? {} : (JSON.parse(readFileSync(file, 'utf8')) as Recorded).answers;
  const lines = Object.entries({ ...before, ...answers }).map(([name, steps]) => {
    const list = steps.map((step) => `      [${step.map((text) => JSON.stringify(text)).join(', ')}]`).join(',\n');
    return `    ${JSON.stringify(name)}: [\n${list}\n    ]`;
  });
  const text = `{\n  "version": ${JSON.stringify(version)},\n  "answers": {\n${lines.join(',\n')}\n  }\n}\n`;
  writeFileSync(file, text);
  console.log(`${file}: the answers of Apache Kafka ${version}`);
}

function compare(answers: Recorded['answers']): number {
  const recorded = JSON.parse(readFileSync(file, 'utf8')) as Recorded;
  let [same, explained, wrong] = [0, 0, 0];
  for (const [name, steps] of Object.entries(answers)) {
    const expected = recorded.answers[name] ?? [];
    for (let at = 0; at < Math.max(steps.length, expected.length); at++) {
      const [step, answer] = steps[at] ?? [expected[at]![0], 'no answer'];
      const wanted = expected[at]?.[0] === step ? expected[at]![1] : 'another step';
      const reason = differences[`${name}: ${step}`];
      if (answer === wanted) same++;
      else if (reason !== undefined) explained++;
      else wrong++;
      if (answer === wanted && !values.all) continue;
      const difference = answer === wanted ? '' : `; Kafka: ${wanted}${reason === undefined ? '' : ` (${reason})`}`;
      console.log(`${name}: ${step}: ${answer}${difference}`);
    }
  }
  console.log(`${same} answers are those of Apache Kafka ${recorded.version}, ${explained} differ for a reason`);
  console.log(`${wrong} differ without one`);
  return wrong === 0 ? 0 : 1;
}
