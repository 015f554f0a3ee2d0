// Generated queries over topics, beside DuckDB over tables with explicit types.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { DuckDBInstance } from '@duckdb/node-api';
import { SeededRandom } from '../../../sim/world/random.ts';
import { firstSeed, seedCount } from '../../support/seeds.ts';
import { generateQuery } from './support/generated-query.ts';
import { GeneratedTopic } from './support/generated-topic.ts';
import { TestSql } from './support/sql.ts';

const QUERIES = 150;
const FORMATS = ['json', 'avro', 'protobuf'] as const;
const SEEDS = Array.from({ length: seedCount(1) }, (_, index) => firstSeed() + index);

let sql: TestSql;
before(async () => {
  sql = await TestSql.start(SEEDS.flatMap((seed) => FORMATS.map((format) => `${format}_${seed}`)));
});
after(() => sql[Symbol.asyncDispose]());

/** Until a value with a fraction has been read, a field of JSON is an integer. */
const withoutPoint = (row: unknown[]) =>
  row.map((cell) => (typeof cell === 'string' ? cell.replace(/^(-?\d+)\.0$/, '$1') : cell));

for (const seed of SEEDS) {
  test(`${QUERIES} generated queries have the results of DuckDB (seed ${seed})`, async () => {
    const random = new SeededRandom(seed);
    const topics = FORMATS.map((format) => new GeneratedTopic(`${format}_${seed}`, format, random));
    const instance = await DuckDBInstance.create(':memory:', { threads: '1' });
    const reference = await instance.connect();
    for (const topic of topics) {
      await reference.run(topic.tableSql());
      const { schema, values } = topic.encoded();
      const mark = schema === undefined ? Buffer.alloc(0) : await sql.register(`${topic.name}-value`, schema);
      await sql.send(
        topic.name,
        values.map((value) => Buffer.concat([mark, value])),
      );
    }
    for (let count = 0; count < QUERIES; count++) {
      const { sql: query, parameters } = generateQuery(topics, random);
      const written = query.replaceAll(/\$(\d+)/g, (_, number) => parameters[number - 1]!.sql);
      const expected = (await reference.runAndReadAll(written)).getRows();
      const answer = await sql.askWith(query, `[${parameters.map(({ json }) => json).join(',')}]`);
      assert.deepEqual(
        { rows: answer.rows?.map(Object.values).map(withoutPoint), error: answer.error, warnings: answer.warnings },
        { rows: expected.map(withoutPoint), error: undefined, warnings: undefined },
        `${written}\n${JSON.stringify(answer).slice(0, 600)}\n${JSON.stringify(expected).slice(0, 400)}`,
      );
    }
    reference.closeSync();
    instance.closeSync();
  });
}
