import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { Locator } from 'playwright-core';
import { ask, createTopic, expectFailedRequests } from '../api.ts';
import { type Check, visit } from '../check.ts';

const QUERY = 'select _key, sum(n) as n, min(_timestamp) as first from sums group by 1 order by 1; -- by key';
const TIME = '2099-01-05T12:00:00.5Z';

export const sqlFiles: Check = {
  name: 'a file of SQL has the rows, the order and the zone of the screen, and its link has the typed query',
  async run(stage) {
    await createTopic(stage, 'sums', { 'message.timestamp.after.max.ms': '9223372036854775807' });
    const send = (key: string, n: number) =>
      ask(stage, 'POST', '/_api/topics/sums/records', { key, value: { n }, timestamp: Date.parse(TIME) });
    await send('=a', 1);
    await send('b', 2);
    const place = `/sql?q=${encodeURIComponent(QUERY)}&sort=-n`;
    await visit(
      stage,
      place,
      async (view) => {
        const { page } = view;
        const saved = async (button: Locator): Promise<string> => {
          const [download] = await Promise.all([page.waitForEvent('download'), button.click()]);
          return readFileSync(await download.path(), 'utf8');
        };
        const again = async (): Promise<Locator> => {
          await page.getByRole('button', { name: 'Run again for a file' }).click();
          return page.getByRole('menuitem', { name: 'All rows as CSV' });
        };
        await page.getByText(/^2 rows in/).waitFor();
        await send('b', 40);
        const time = '2099-01-05T07:00:00.5-05:00';
        assert.equal(
          await saved(page.getByRole('button', { name: 'CSV' })),
          `\ufeff_key,n,first\r\nb,2,${time}\r\n'=a,1,${time}\r\n`,
        );
        assert.equal(
          await saved(page.getByRole('button', { name: 'JSON lines' })),
          `{"_key":"b","n":2,"first":"${time}"}\n{"_key":"=a","n":1,"first":"${time}"}\n`,
        );
        assert.match(await saved(await again()), /^_key,n,first\r\nb,42,.*\r\n'=a,1,/);

        await page.getByLabel('Query', { exact: true }).fill('select 1');
        await page.getByText('The result is that of the query before your changes').waitFor();
        await page.getByRole('button', { name: 'Save', exact: true }).click();
        await page.getByRole('button', { name: 'Copy the link' }).click();
        assert.equal(await page.evaluate('navigator.clipboard.readText()'), `${stage.url}/#/sql?q=select+1`);
        await page.getByRole('button', { name: 'Close' }).click();

        await ask(stage, 'DELETE', '/_api/topics/sums');
        await (await again()).click();
        await page
          .getByRole('alert')
          .getByText(/^No file was saved: .*sums/)
          .waitFor();
        expectFailedRequests(view);
      },
      { zone: 'America/New_York' },
    );
  },
};
