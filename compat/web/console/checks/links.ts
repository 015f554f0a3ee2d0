import assert from 'node:assert/strict';
import type { Page } from 'playwright-core';
import { Chronik } from '../../../../src/server/index.ts';
import { View } from '../browser.ts';
import { type Check, PATIENCE_MS, savePicture } from '../check.ts';
import { command, withLogins } from '../logins.ts';

async function choose(page: Page, item: string): Promise<void> {
  await page.getByRole('button', { name: 'Change', exact: true }).click();
  await page.getByRole('menuitem', { name: item }).click();
  await page.getByRole('dialog').locator('.effects > *').first().waitFor();
}

async function submit(page: Page, typed?: string): Promise<void> {
  if (typed !== undefined) await page.getByLabel(`Type "${typed}" to confirm`).fill(typed);
  await page.getByRole('dialog').locator('button[type="submit"]').click();
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

export const links: Check = {
  name: 'a link is paused, repaired, promoted and deleted, and users see only what they may use',
  async run({ browser, pictures }) {
    await using source = await Chronik.start({ topics: ['shop.orders', { name: 'shop.payments', partitions: 3 }] });
    await using here = await Chronik.start({
      consolePort: 0,
      settings: await withLogins(['admin', 'viewer', 'alice']),
    });
    await command(source, 'produce shop.orders', 'one\ntwo\n');
    await command(here, 'acl add --principal User:viewer --operation Describe --cluster');
    await command(here, 'acl add --principal User:alice --operation Read --topic shop.orders');
    await command(here, `link create move --from ${source.bootstrapServers} --topics shop.*,stock.* --no-quotas`);
    await command(here, 'link verify move');

    await using views = new AsyncDisposableStack();
    const open = async (username: string, place: string, width = 1_280): Promise<View> => {
      const screen = width < 600 ? ({ width, height: 844, theme: 'dark' } as const) : {};
      const view = await View.open(browser, here.consoleUrl!, { login: { username, password: username }, ...screen });
      views.defer(() => view.close());
      view.page.setDefaultTimeout(PATIENCE_MS);
      await view.show(place);
      return view;
    };
    const inspect = async (view: View, name: string): Promise<void> => {
      if (pictures !== undefined) await savePicture(view, pictures, name, view.page.viewportSize()!.width);
      assert.deepEqual([...view.complaints, ...(await view.accessibility())], [], name);
      assert.ok(await view.page.evaluate('document.documentElement.scrollWidth <= innerWidth'), `${name} is too wide`);
    };
    const shows = (view: View, state: string) =>
      view.page.getByRole('heading', { level: 1 }).getByText(state, { exact: true }).waitFor();
    const writing = (view: View) => view.page.getByRole('button', { name: /^(Send a record|Import)$/ });

    const admin = await open('admin', '/topics/shop.orders?partition=0&offset=0');
    const { page } = admin;
    await shows(admin, 'copy');
    await page.getByRole('button', { name: 'Actions' }).click();
    await page.getByRole('menuitem', { name: 'Copy value' }).waitFor();
    assert.equal(await page.getByRole('menuitem', { name: 'Edit and send' }).count(), 0);
    await page.keyboard.press('Escape');
    assert.equal(await writing(admin).count(), 0);
    await page.getByRole('button', { name: 'Change', exact: true }).click();
    assert.deepEqual(await page.getByRole('menuitem').allTextContents(), [
      'Make it searchable…',
      'Create one like it…',
      'Delete topic…',
    ]);
    await inspect(admin, 'links-copy');
    await page.keyboard.press('Escape');
    await page.getByRole('link', { name: 'Show the link move' }).click();

    await shows(admin, 'copying');
    await choose(page, 'Pause…');
    await submit(page);
    await shows(admin, 'paused');
    await command(source, 'produce shop.orders', 'three\nfour\nfive\n');
    await command(source, 'topic delete-records shop.orders --before-offset 4 --yes');
    await choose(page, 'Resume…');
    await submit(page);
    await page.getByText('shop.orders-0 at offset 2').waitFor();
    await inspect(admin, 'links-stopped');

    const narrow = await open('admin', '/links', 390);
    await inspect(narrow, 'links-list');
    await narrow.page.getByRole('link', { name: 'move' }).click();
    await shows(narrow, '1 stopped');
    await inspect(narrow, 'links-stopped');
    await choose(narrow.page, 'Fail over…');
    await narrow.page.getByText('the copies lack 3 records').waitFor();
    await inspect(narrow, 'links-failover');
    await narrow.page.goto('about:blank');

    const viewer = await open('viewer', '/links/move');
    await shows(viewer, '1 stopped');
    assert.doesNotMatch((await viewer.page.getByRole('main').textContent())!, /shop|Change/);
    await inspect(viewer, 'links-viewer');
    await viewer.page.goto('about:blank');
    const alice = await open('alice', '/topics/shop.orders');
    await shows(alice, 'copy');
    assert.equal(await alice.page.locator('a[href^="#/links"]').count(), 0);
    assert.deepEqual(alice.complaints, []);

    await choose(page, 'Resume…');
    await page.getByLabel('Accept gaps').check();
    await page.getByText('Continues 1 stopped partition').waitFor();
    await submit(page);
    await page.getByRole('heading', { name: 'Stopped partitions' }).waitFor({ state: 'detached' });
    await choose(page, 'Promote…');
    await inspect(admin, 'links-promote');
    await submit(page, 'move');
    await shows(admin, 'promoted');
    await inspect(admin, 'links-promoted');
    await admin.show('/links');
    await inspect(admin, 'links-list');
    await admin.show('/links/move');
    await choose(page, 'Delete link…');
    await submit(page);
    await page.getByText('There are no links.').waitFor();
    await admin.show('/topics/shop.orders');
    await page.getByRole('button', { name: 'Send a record' }).waitFor();
  },
};
