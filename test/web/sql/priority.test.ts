import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { getPriority } from 'node:os';
import { test } from 'node:test';
import { TestSql } from './support/sql.ts';

// Without test/one-priority.cjs.
delete process.env['NODE_OPTIONS'];

const children = (): string[] => readFileSync(`/proc/self/task/${process.pid}/children`, 'utf8').trim().split(' ');

test('all threads of the engine have a low priority when it runs a query', {
  skip: process.platform !== 'linux',
}, async () => {
  const before = children();
  await using sql = await TestSql.start([], { 'sql.niceness': '3' });
  await sql.rows('select 1');
  const [engine] = children().filter(
    (pid) => !before.includes(pid) && readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('engine'),
  );
  const priorities = readdirSync(`/proc/${engine}/task`).map((thread) => getPriority(Number(thread)));
  assert.ok(priorities.length > 5);
  assert.ok(Math.min(...priorities) >= 3, `${priorities}`);
});
