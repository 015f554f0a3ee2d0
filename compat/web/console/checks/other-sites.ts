import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Page } from 'playwright-core';
import { type Check, PATIENCE_MS, visit } from '../check.ts';

const SQL = `/sql?q=${encodeURIComponent("select _key from payments where _key = 'payment-7'")}`;
/** Each link finds the eighth payment once its button is pressed. */
const LINKS = [
  [SQL, 'Run'],
  ['/search?topics=payments&q=order:7', 'Search'],
  [`/topics/payments?filter=${encodeURIComponent('value.order == 7')}`, 'Find'],
] as const;

const held = (page: Page): Promise<void> => page.getByText('its query has not run').waitFor();
const found = (page: Page): Promise<void> => page.getByText('payment-7', { exact: true }).first().waitFor();

export const otherSites: Check = {
  name: 'a link from another site fills in its query, and waits for the user',
  async run(stage) {
    const links = LINKS.map(([place, button]) => `<a rel="noreferrer" href="${stage.url}/#${place}">${button}</a>`);
    await using site = createServer((_, response) => {
      response.writeHead(200, { 'content-type': 'text/html', connection: 'close' }).end(links.join(' '));
    }).listen(0, '127.0.0.1');
    await once(site, 'listening');
    await using context = await stage.browser.newContext();
    context.setDefaultTimeout(PATIENCE_MS);
    for (const [, name] of LINKS) {
      const page = await context.newPage();
      const queries: string[] = [];
      page.on('request', (request) => {
        if (/payment-7|order/.test(`${request.url().split('#')[0]}${request.postData()}`)) queries.push(request.url());
      });
      await page.goto(`http://127.0.0.1:${(site.address() as AddressInfo).port}`);
      await page.getByRole('link', { name }).click();
      await held(page);
      await page.reload();
      await held(page);
      assert.deepEqual(queries, []);
      await page.getByRole('main').getByRole('button', { name, exact: true }).click();
      await found(page);
      await page.reload();
      await found(page);
    }
    // An address that the user enters runs at once.
    await visit(stage, SQL, ({ page }) => found(page));
  },
};
