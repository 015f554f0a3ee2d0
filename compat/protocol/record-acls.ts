import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { kafkaJars, repositoryRoot } from '../../test/support/system/paths.ts';
import { readFlags } from '../support/flags.ts';

const { values } = readFlags({
  '--record VERSION': 'write test/data/acl-decisions.json; the version is that of the jars',
  '--count N': ['number of questions', '600'],
  '--seed N': ['seed of the ACLs and questions', '1'],
});

const names = fc.constantFrom('a', 'ab', 'abc', 'b', '*');
const users = ['alice', 'bob', 'root', 'a:b'];
const operations = fc.integer({ min: 2, max: 12 });
const types = fc.constantFrom(2, 2, 3, 4, 5);
const acl = fc.tuple(
  types,
  names,
  fc.constantFrom(3, 4),
  fc.constantFrom(...users.map((user) => `User:${user}`), 'User:*', 'Group:alice'),
  fc.constantFrom('*', '*', '10.0.0.1', '10.0.0.2'),
  operations,
  fc.constantFrom(2, 3, 3),
);
const question = fc.tuple(
  fc.boolean(),
  fc.constantFrom(...users),
  fc.constantFrom('10.0.0.1', '10.0.0.2'),
  // Nobody asks for permission for everything.
  fc.integer({ min: 3, max: 12 }),
  types,
  fc.constantFrom('a', 'ab', 'abc', 'b', 'other', ''),
  fc.array(acl, { maxLength: 7 }),
);

if (values.record === undefined) console.log('give --record VERSION; see --help');
else {
  const questions = await fc.sample(question, { numRuns: Number(values.count), seed: Number(values.seed) });
  const input = questions.map(([...fields]) =>
    [...fields.slice(0, 6), ...(fields[6] as unknown[][]).flat()].join('\t'),
  );
  const program = join(repositoryRoot, 'compat/protocol/record-acls/Decisions.java');
  const { status, stdout, stderr } = spawnSync('java', ['-cp', join(kafkaJars, '*'), program], {
    input: `${input.join('\n')}\n`,
    encoding: 'utf8',
  });
  const decisions = stdout.trim().split('\n');
  if (status !== 0 || decisions.length !== questions.length)
    throw new Error(`the authorizer failed: ${stderr.slice(-2_000)}`);
  const recorded = questions.map((each, index) => [...each, decisions[index] === 'ALLOWED']);
  const text = recorded.map((each) => `    ${JSON.stringify(each)}`).join(',\n');
  const file = join(repositoryRoot, 'test/data/acl-decisions.json');
  writeFileSync(file, `{\n  "kafka": ${JSON.stringify(values.record)},\n  "decisions": [\n${text}\n  ]\n}\n`);
  console.log(`${recorded.filter((each) => each.at(-1) === true).length} of ${recorded.length} are allowed`);
}
