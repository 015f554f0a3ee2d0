import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { Chronik } from '../../src/server/index.ts';
import { freePort } from '../support/free-port.ts';
import { missing, type Page, wordsOf } from './pages.ts';

const METRIC = /\bchronik_[a-z\d_]+/g;
/** The Python package and its options for pytest, which only look like metrics. */
const PYTHON_NAMES = new Set(['chronik_server', 'chronik_stream', 'chronik_seed', 'chronik_nodes']);

test('every metric that a page names exists', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'chronik-docs-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  await using node = await Chronik.start({
    storage: { folder: join(folder, 'data') },
    metricsPort: 0,
    topics: ['orders'],
    settings: {
      'cluster.enabled': true,
      'node.id': 1,
      'raft.addr': `127.0.0.1:${await freePort()}`,
      bootstrap: true,
      'remote.log.storage.system.enable': true,
      'object.store.url': join(folder, 'store'),
    },
  });
  const scraped = await (await fetch(new URL('/metrics', node.metricsUrl))).text();
  // Some metrics appear only with their feature, such as those of certificates.
  const names = [...scraped.match(METRIC)!, ...wordsOf(/(?<=')chronik_[a-z\d_]+(?=')/g, 'src/**/*.ts')];
  const exists = (name: string): boolean =>
    name.endsWith('_')
      ? names.some((each) => each.startsWith(name))
      : names.includes(name) || names.includes(name.replace(/_(bucket|sum|count)$/, ''));
  assert.deepEqual(
    missing(({ text }: Page) => text.match(METRIC)?.filter((name) => !PYTHON_NAMES.has(name)) ?? [], exists),
    [],
  );
});
