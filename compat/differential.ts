import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { expect, pause } from '../test/support/system/expect.ts';
import { temporaryDirectory } from '../test/support/system/temporary.ts';
import { recordSettings } from './differential/record-settings.ts';
import { type Sequence, sequenceOf, THEME_COUNT } from './differential/sequences.ts';
import { type Servers, SHAPES, startServers } from './differential/servers.ts';
import { survey } from './differential/survey.ts';

const usage = `node compat/differential.ts [options] sends generated requests to Apache Kafka and Chronik, and compares the answers

Needs compat/setup.sh newest-kafka. Intended differences are in compat/differential/allowed.ts.

  --shapes A,B          of ${Object.keys(SHAPES).join(', ')} (default: all)
  --seed N              of the first sequence (default 1)
  --sequences N         for each shape; ${THEME_COUNT} go through all themes (default ${2 * THEME_COUNT})
  --steps N,N           only these steps of the first sequence; a difference is printed with all of Kafka's answers
  --shrink-seconds N    time for shrinking the differences of a shape (default 60)
  --keep-kafka MINUTES  only start Kafka for the first shape, and print the option with which other runs use it
  --kafka H:P,H:P       use that Kafka
  --record-settings     only write Kafka's settings to test/data/kafka-described-configs.json`;

const { values } = parseArgs({
  options: {
    shapes: { type: 'string', default: Object.keys(SHAPES).join() },
    seed: { type: 'string', default: '1' },
    sequences: { type: 'string', default: `${2 * THEME_COUNT}` },
    steps: { type: 'string' },
    'shrink-seconds': { type: 'string', default: '60' },
    'keep-kafka': { type: 'string' },
    kafka: { type: 'string' },
    'record-settings': { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
});

let kafka: Servers | undefined;
let chronik: Servers | undefined;

if (values.help) console.log(usage);
else {
  const directory = temporaryDirectory('differential');
  const cleanUp = () => Promise.all([kafka?.stop(), chronik?.stop()]).then(directory.remove);
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => cleanUp().then(() => process.exit(1)));
  await main(directory.path).finally(cleanUp);
}

async function main(directory: string): Promise<void> {
  let differences = 0;
  for (const [position, name] of values.shapes.split(',').entries()) {
    const shape = SHAPES[name];
    expect(shape !== undefined, `there is no shape ${name}: choose from ${Object.keys(SHAPES).join(', ')}`);
    if (kafka?.nodes !== shape.nodes) {
      await kafka?.stop();
      kafka = keptKafka(shape.nodes) ?? (await startServers('kafka', shape, join(directory, `kafka-${name}`)));
    }
    if (values['record-settings']) return recordSettings(kafka);
    if (values['keep-kafka'] !== undefined) {
      console.log(`--shapes ${name} --kafka ${kafka.addresses.admin},${kafka.addresses.user}`);
      return pause(60_000 * wholeNumber(values['keep-kafka']));
    }
    chronik = await startServers('chronik', shape, join(directory, `chronik-${name}`));
    const isVerbose = values.steps !== undefined;
    const shrinkMs = 1_000 * wholeNumber(values['shrink-seconds']);
    differences += await survey([kafka, chronik], sequencesOf(position), { shape: name, shrinkMs, isVerbose });
    await chronik.stop();
  }
  console.log(`\n${differences} kinds of difference are not allowed`);
  if (differences > 0) process.exitCode = 1;
}

function keptKafka(nodes: number): Servers | undefined {
  if (values.kafka === undefined) return undefined;
  const [admin, user] = values.kafka.split(',');
  expect(admin !== undefined && user !== undefined, '--kafka takes the two addresses that --keep-kafka prints');
  return { kind: 'kafka', nodes, addresses: { admin, user }, stop: async () => {} };
}

/** Each shape gets other seeds. */
function sequencesOf(position: number): Sequence[] {
  const [seed, length] = [wholeNumber(values.seed), wholeNumber(values.sequences)];
  const chosen = values.steps?.split(',').map(wholeNumber);
  if (chosen === undefined) return Array.from({ length }, (_, at) => sequenceOf(seed + position * length + at));
  const whole = sequenceOf(seed);
  return [{ ...whole, steps: whole.steps.filter(({ number }) => chosen.includes(number)) }];
}

function wholeNumber(text: string): number {
  expect(/^\d+$/.test(text), `${text} is not a whole number: see --help`);
  return Number(text);
}
