import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '../../src/base/index.ts';
import { ServerConfig } from '../../src/config/index.ts';
import { tableProblems } from '../../src/diagnosis/cluster-problems.ts';
import { RESTORING } from '../../src/metadata/index.ts';
import { IcebergTables } from '../../src/server/node/iceberg-tables.ts';
import type { TableReport } from '../../src/web/api/index.ts';

const MINUTE_MS = 60_000;
const NOW_MS = Date.UTC(2026, 0, 1);

/** A node that leads these topics, each with iceberg.enable and the given settings. */
function tablesOf(settings: Readonly<Record<string, Readonly<Record<string, string>>>>): IcebergTables {
  const topics = Object.entries(settings).map(([name, own]) => {
    const configs = new Map(Object.entries({ 'iceberg.enable': 'true', ...own }));
    return { name, id: name, configs, partitions: [{ leaderId: 1 }] };
  });
  const topic = (name: string) => topics.find((each) => each.name === name);
  const metadata = {
    clusterId: 'c',
    state: { ownerOf: (id: number) => id },
    topics: () => topics,
    topic,
    topicById: topic,
    onChange: () => () => {},
    configuredResources: () => [],
    dynamicConfigs: () => new Map(),
  };
  const clock = { wallMs: () => NOW_MS, setTimer: () => ({ cancel() {} }) };
  const config = new ServerConfig(new Map([['remote.log.storage.system.enable', 'true']]));
  const tables = new IcebergTables({ nodeId: 1, metadata, clock, config, logger: silentLogger } as never);
  tables.watch(() => {});
  return tables;
}

test('a table is not written while its topic is being restored', () => {
  const own = tablesOf({ a: {}, b: { 'remote.source': RESTORING } }).own();
  assert.deepEqual(
    own.map(({ topic }) => topic),
    ['a'],
  );
});

test('tables that fail, or are ten minutes behind their interval, are problems', async () => {
  const report = (topic: string, minutes: number, more: Partial<TableReport> = {}): TableReport => {
    return {
      id: `c/${topic}`,
      lagRecords: 1,
      completeMs: NOW_MS - minutes * MINUTE_MS,
      error: null,
      warning: null,
      ...more,
    };
  };
  const troubled = await tablesOf({ timely: {}, late: {}, starting: {}, failing: {}, typo: {} }).troubled(async () => [
    report('timely', 15),
    report('late', 16),
    report('starting', 60, { lagRecords: null }),
    report('failing', 0, { error: 'access denied' }),
    report('typo', 0, { warning: 'there is no column regoin' }),
  ]);
  assert.deepEqual(
    tableProblems(troubled, ({ topic }) => topic !== 'failing').map(({ tone, text }) => `${tone}: ${text}`),
    [
      'bad: The Iceberg table of 1 topic cannot be written',
      'warn: The Iceberg table of late is more than ten minutes late',
      'warn: The Iceberg table of typo is not partitioned as iceberg.partition.by says',
    ],
  );
});

test('misfits and missed records are a problem for a day', async () => {
  const report = { id: 'c/a', lagRecords: 0, completeMs: NOW_MS, error: null, warning: null };
  const troubledAfter = (hours: number) => {
    const tables = tablesOf({ a: {} });
    const all = tables.all().map((table) => ({
      ...table,
      pointer: { misfitRecords: 3, missedRecords: 0, incompleteMs: NOW_MS - hours * 60 * MINUTE_MS },
    }));
    return Object.assign(tables, { all: () => all }).troubled(async () => [report]);
  };
  assert.match(
    tableProblems(await troubledAfter(23), () => true)[0]!.text,
    /has 3 misfits, the latest from the last day/,
  );
  assert.deepEqual(await troubledAfter(25), []);
});

test('a flush is over only when the writer has caught up since', () => {
  const tables = tablesOf({ a: {} });
  const flush = (isFirst = false) => tables.flush({ topicId: 'a', isFirst });
  const report = (completeMs: number, lagRecords: number, error: string | null = null) =>
    tables.report({ id: 'c/a', lagRecords, completeMs, error, warning: null });
  flush(true);
  assert.equal(tables.own()[0]!.flushMs, NOW_MS);
  report(NOW_MS - 1, 0);
  assert.deepEqual(flush(), { isOver: false, lagRecords: 0 });
  report(NOW_MS + 1, 0);
  assert.deepEqual([flush(), tables.own()[0]!.flushMs], [{ isOver: true, lagRecords: 0 }, undefined]);
  assert.equal(flush(true)!.isOver, false);
  report(NOW_MS - 1, 0, 'the store is away');
  assert.deepEqual(flush(), { isOver: false, lagRecords: 0 });
  assert.equal(tables.flush({ topicId: 'none', isFirst: true }), null);
});
