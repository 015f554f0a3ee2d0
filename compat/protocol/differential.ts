import { join } from 'node:path';
import { expect, pause } from '../../test/support/system/expect.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { readFlags } from '../support/flags.ts';
import { onInterrupt } from '../support/verdict.ts';
import { recordSettings } from './differential/record-settings.ts';
import { type Sequence, sequenceOf, THEME_COUNT } from './differential/sequences.ts';
import { type Servers, SHAPES, startServers } from './differential/servers.ts';
import { survey } from './differential/survey.ts';

const { values } = readFlags(
  {
    '--shapes A,B': ['the clusters to compare', Object.keys(SHAPES).join()],
    '--seed N': ['of the first sequence', '1'],
    '--sequences N': [`for each shape; ${THEME_COUNT} go through all themes`, `${2 * THEME_COUNT}`],
    '--steps N,N': "only these steps of the first sequence; a difference is printed with all of Kafka's answers",
    '--shrink-seconds N': ['time for shrinking the differences of a shape', '60'],
    '--keep-kafka MINUTES': 'only start Kafka for the first shape, and print the option with which other runs use it',
    '--kafka H:P,H:P': 'use that Kafka',
    '--record-settings': "only write Kafka's settings to test/data/kafka-described-configs.json",
  },
  { notes: 'Needs compat/setup.sh newest-kafka. Intended differences are in compat/protocol/differential/allowed.ts.' },
);

let kafka: Servers | undefined;
let chronik: Servers | undefined;

const directory = temporaryDirectory('differential');
const cleanUp = () => Promise.all([kafka?.stop(), chronik?.stop()]).then(directory.remove);
onInterrupt(cleanUp);
await main(directory.path).finally(cleanUp);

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
