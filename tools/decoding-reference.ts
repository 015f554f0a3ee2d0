// Records again what Avro's Java library, Protobuf's runtime and Python's jsonschema make of generated schemas and values:
//   node tools/decoding-reference.ts [AVRO] [PROTOBUF] [JSON]
// Needs Maven, a JDK and Python. TEST_SEED chooses other cases. test/decoding/references.long.ts compares with the answers.
import { execFileSync } from 'node:child_process';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { SchemaType } from '../src/schemas/index.ts';
import { type Case, type Group, OwnCodec, writeRecorded } from '../test/decoding/support/recorded.ts';
import { firstSeed } from '../test/support/seeds.ts';
import { avroGroup } from './decoding-reference/avro-cases.ts';
import { Dice } from './decoding-reference/dice.ts';
import { jsonSchemaGroup } from './decoding-reference/json-schema-cases.ts';
import { protobufGroup } from './decoding-reference/protobuf-cases.ts';

const [SCHEMAS, VALUES] = [500, 15];
const GENERATORS = { AVRO: avroGroup, PROTOBUF: protobufGroup, JSON: jsonSchemaGroup };
const here = join(import.meta.dirname, 'decoding-reference');
const cache = join(homedir(), '.cache', 'chronik-decoding');

function run(program: string, args: readonly string[], input = ''): string {
  return execFileSync(program, args, {
    input,
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
}

function ask(type: SchemaType, input: string): string {
  if (type === 'AVRO') {
    run('mvn', [
      '-q',
      '-B',
      '-f',
      `${here}/pom.xml`,
      'dependency:copy-dependencies',
      `-DoutputDirectory=${cache}/jars`,
    ]);
    return run('java', ['-Xmx512m', '-cp', `${cache}/jars/*`, `${here}/AvroReference.java`], input);
  }
  run('python3', ['-m', 'venv', `${cache}/venv`]);
  run(`${cache}/venv/bin/pip`, ['install', '-q', '--disable-pip-version-check', '-r', `${here}/requirements.txt`]);
  return run(`${cache}/venv/bin/python`, ['-W', 'ignore', `${here}/reference.py`, type], input);
}

/** Adds what Chronik encodes, for the reference to decode, and bytes that no value stands for: cut, and for Protobuf joined. */
async function withOurs(type: SchemaType, group: Group, dice: Dice): Promise<Group> {
  if (type === 'JSON') return group;
  const codec = new OwnCodec(type, group);
  const cases: Case[] = [];
  const encoded: Buffer[] = [];
  for (const each of group.cases) {
    const ours = await codec.encode(each.json!);
    if (typeof ours !== 'string') encoded.push(ours);
    cases.push(typeof ours === 'string' ? each : { ...each, ours: ours.toString('base64') });
  }
  if (encoded.length === 0) return { ...group, cases };
  const cut = dice.pick(encoded);
  const joined =
    type === 'PROTOBUF' ? dice.list(3, 3, () => Buffer.concat([dice.pick(encoded), dice.pick(encoded)])) : [];
  const more = [cut.subarray(0, dice.below(cut.length)), ...joined].map((bytes) => ({
    bytes: bytes.toString('base64'),
  }));
  return { ...group, cases: [...cases, ...more] };
}

const chosen = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(GENERATORS);
for (const type of chosen as SchemaType[]) {
  const dice = new Dice(firstSeed());
  const groups: Group[] = [];
  for (let count = 0; count < SCHEMAS; count++) groups.push(await withOurs(type, GENERATORS[type](dice, VALUES), dice));
  const lines = ask(type, groups.map((group) => `${JSON.stringify(group)}\n`).join('')).split('\n');
  const answered = groups.map((group, index) => {
    const answers = JSON.parse(lines[index]!) as Case[];
    const cases = group.cases.map((question, at) => {
      const { ours, isOursEqual, ...rest } = { ...question, ...answers[at] };
      return ours === rest.bytes || rest.refusal !== undefined ? rest : { ...rest, ours, isOursEqual };
    });
    return { ...group, cases };
  });
  console.log(
    `${type}: ${answered.flatMap(({ cases }) => cases).length} cases in ${writeRecorded(type, answered)} bytes`,
  );
}
