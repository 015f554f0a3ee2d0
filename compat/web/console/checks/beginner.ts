import assert from 'node:assert/strict';
import { type Check, recordsOf, visit } from '../check.ts';

/** Beyond what a double can hold. */
const VALUE = '{"id": 9007199254740993, "fruit": "pomegranate"}';

export const beginner: Check = {
  name: 'a new topic gets a record, which is found by search and SQL',
  async run(stage) {
    await visit(stage, '/topics?create=true', async (view) => {
      const { page } = view;
      const dialog = page.getByRole('dialog');
      await dialog.getByLabel('Name', { exact: true }).fill('fruits');
      await dialog.getByRole('status').getByRole('listitem').first().waitFor();
      await dialog.getByRole('button', { name: 'Create topic' }).click();
      await page.getByRole('heading', { name: 'fruits', level: 1 }).waitFor();

      await page.getByRole('button', { name: 'Send a record' }).click();
      await dialog.getByLabel('Value', { exact: true }).fill(VALUE);
      await dialog.getByRole('button', { name: 'Send', exact: true }).click();
      await recordsOf(page).getByText('9007199254740993').waitFor();

      await view.show('/search');
      await page.getByLabel('Search text').fill('pomegranate');
      await page.getByRole('button', { name: 'Search', exact: true }).click();
      await page.getByText('1 match').waitFor();

      await view.show('/sql');
      await page.getByLabel('Query', { exact: true }).fill('select id, fruit from fruits');
      await page.keyboard.press('Control+Enter');
      await page.getByRole('cell', { name: 'pomegranate' }).waitFor();
      assert.equal(await page.getByRole('cell').first().textContent(), '9007199254740993', 'a number keeps its digits');
    });
  },
};
