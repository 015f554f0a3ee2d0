import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { ask, createTopic, expectFailedRequests, recordsIn } from '../api.ts';
import { type Check, type Stage, visit } from '../check.ts';

const COMPACTED = { 'cleanup.policy': 'compact' };

export const imports: Check = {
  name: 'an export keeps the order, and an import is checked first and can be cancelled',
  async run(stage) {
    for (const part of [roundTrip, spreadsheet, cancelled]) await part(stage);
  },
};

function choose(page: Page, content: string | Buffer | readonly object[], name = 'records.ndjson'): Promise<void> {
  const text = Array.isArray(content) ? content.map((record) => JSON.stringify(record)).join('\n') : content;
  const file = { name, mimeType: 'application/x-ndjson', buffer: Buffer.from(text as string) };
  return page.getByLabel('File with JSON or CSV').setInputFiles(file);
}

async function roundTrip(stage: Stage): Promise<void> {
  for (const name of ['prices', 'prices-copy']) await createTopic(stage, `import.${name}`, COMPACTED);
  const history = [
    ['k1', 'old'],
    ['k3', 'x'],
    ['k1', 'new'],
    ['k3', null],
  ];
  await ask(
    stage,
    'POST',
    '/_api/topics/import.prices/records',
    history.map(([key, value]) => ({ key, value })),
  );
  await visit(stage, '/topics/import.prices', async (view) => {
    const { page } = view;
    const dialog = page.getByRole('dialog');
    await page.getByRole('button', { name: 'Export' }).click();
    const [download] = await Promise.all([page.waitForEvent('download'), dialog.getByText('Download').click()]);

    await view.show('/topics/import.prices-copy');
    await page.getByRole('button', { name: 'Import' }).click();
    const good = { key: 'k', value: 'v' };
    await choose(page, [good, { value: 'v' }]);
    await dialog.getByText('line 2: the record has no key').waitFor();
    await choose(page, [{ total: 5 }]);
    await dialog.getByText('choose JSON values as “Content”').waitFor();
    await choose(page, Buffer.from('{"key":"Köln"}', 'latin1'));
    await dialog.getByText('choose its “Encoding”').waitFor();
    await choose(page, [good, good, { ...good, value: 'v'.repeat(2_000_000) }]);
    await dialog.getByText(/line 3: .*max\.message\.bytes/).waitFor();
    assert.ok(await dialog.getByRole('button', { name: 'Send records' }).isDisabled());
    await choose(page, readFileSync(await download.path(), 'utf8'));
    await dialog.getByRole('button', { name: 'Send 4 records' }).click();
    await dialog.waitFor({ state: 'hidden' });
    assert.deepEqual(await recordsIn(stage, 'import.prices-copy'), history);
    expectFailedRequests(view);
  });
}

async function spreadsheet(stage: Stage): Promise<void> {
  await createTopic(stage, 'import.sheet', COMPACTED);
  await visit(stage, '/topics/import.sheet', async (view) => {
    const { page } = view;
    const dialog = page.getByRole('dialog');
    await page.getByRole('button', { name: 'Import' }).click();
    await choose(page, 'id;price;zip\r\n007;12,5;53111\r\n', 'prices.csv');
    await dialog.getByText('the record has no key').waitFor();
    await dialog.getByLabel('Key column').selectOption('id');
    await dialog.getByText(/The column price is stored as text.*set “Numbers”/).waitFor();
    await dialog.getByLabel(/^Numbers/).selectOption(',');
    await dialog.getByText('Stored as numbers: price (12,5 becomes 12.5), zip.').waitFor();
    await dialog.getByText('Types of the columns').click();
    await dialog.getByLabel('zip').selectOption('text');
    await dialog.getByRole('button', { name: 'Send 1 record' }).click();
    await dialog.waitFor({ state: 'hidden' });
    assert.deepEqual(await recordsIn(stage, 'import.sheet'), [['007', '{"id":"007","price":12.5,"zip":"53111"}']]);
    expectFailedRequests(view);
  });
}

async function cancelled(stage: Stage): Promise<void> {
  // Each record needs a batch of its own, so that the import lasts.
  await createTopic(stage, 'import.long', { 'max.message.bytes': '100' });
  const storedCount = async (): Promise<number> =>
    ((await ask(stage, 'GET', '/_api/topics/import.long/records?limit=1')).records[0]?.offset ?? -1) + 1;
  await visit(stage, '/topics/import.long', async (view) => {
    const { page } = view;
    const dialog = page.getByRole('dialog');
    await page.getByRole('button', { name: 'Import' }).click();
    await choose(page, [{ value: 'v', timestamp: 1 }]);
    await dialog.getByText('1 record is older than the retention').waitFor();

    await choose(page, Array(20_000).fill({ value: 'v' }));
    await dialog.getByRole('button', { name: 'Send 20,000 records' }).click();
    while ((await storedCount()) < 2) await page.waitForTimeout(20);
    await dialog.getByRole('button', { name: 'Cancel' }).click();
    const message = await dialog.getByText(/cancelled\. It has stored/).textContent();
    assert.match(message!, new RegExp(`stored ${(await storedCount()).toLocaleString('en-US')} of its 20,000 records`));
    expectFailedRequests(view);
  });
}
