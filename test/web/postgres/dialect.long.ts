// The port beside PGlite, which is PostgreSQL itself. `node compat/run.ts web/postgres` repeats this with a server.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { PGlite } from '@electric-sql/pglite';
import { dataDir } from '@electric-sql/pglite-prepopulatedfs';
import { firstSeed } from '../../support/seeds.ts';
import { type Ask, compareDialects, compareStatements, missingSignatures } from './support/differential.ts';
import { TestPort, textAnswers } from './support/port.ts';
import { JOBS, JOBS_TABLE } from './support/statements.ts';

const ZONE = 'Europe/Berlin';

let port: TestPort;
let database: PGlite;
let chronik: Ask;
const postgres: Ask = async (sql) => {
  const parsers = Object.fromEntries(Object.keys(database.parsers).map((oid) => [oid, String]));
  const { fields, rows } = await database.query<string[]>(sql, [], { rowMode: 'array', parsers });
  return { columns: fields.map(({ name, dataTypeID }) => ({ name, oid: dataTypeID })), rows };
};
before(async () => {
  port = await TestPort.start();
  await port.send('jobs', JOBS);
  chronik = textAnswers(await port.connect({ user: 'postgres', options: `-c TimeZone=${ZONE}` }));
  database = await PGlite.create({ loadDataDir: await dataDir() });
  await database.exec(`set timezone = '${ZONE}'; ${JOBS_TABLE}`);
});
after(() => Promise.all([port[Symbol.asyncDispose](), database.close()]));

test('the table has every signature of PostgreSQL whose name DuckDB has too', async () => {
  assert.deepEqual(await missingSignatures(postgres, chronik), []);
});

test('whole queries have PostgreSQL’s answer, and those that cannot have it are refused', async () => {
  assert.deepEqual(await compareStatements(postgres, chronik), []);
});

test('expressions from the table have PostgreSQL’s answer, and few are refused', async () => {
  const { compared, differences, refusals, unanswered } = await compareDialects(postgres, chronik, firstSeed(), 2);
  assert.deepEqual(differences, []);
  assert.ok(refusals.length < compared / 15, refusals.join('\n'));
  assert.ok(unanswered.length <= 5, unanswered.join());
});
