import assert from 'node:assert/strict';
import { type Check, visit } from '../check.ts';

export const hitTable: Check = {
  name: 'Search shows hits in chosen columns, and the frequent values of a field narrow them with a click',
  async run(stage) {
    await visit(stage, '/search?topics=payments', async (view) => {
      const { page } = view;
      const table = page.getByRole('region', { name: 'Matches' });
      const headings = (): Promise<string[]> => table.getByRole('columnheader').allTextContents();
      await page.getByLabel('Column card.brand').check();
      await page.getByLabel('Column order', { exact: true }).uncheck();
      await table.getByRole('columnheader', { name: 'order', exact: true }).waitFor({ state: 'detached' });
      const chosen = await headings();
      assert.ok(chosen.includes('card.brand') && chosen.includes('currency'), `${chosen}`);

      await page.getByRole('button', { name: 'currency', exact: true }).click();
      const values = page.getByRole('list', { name: 'Most frequent values of currency' }).getByRole('listitem');
      await values.nth(2).waitFor();
      const [first, second] = (await values.locator('.only').allTextContents()).map((text) => text.split(' '));
      await page.getByRole('button', { name: `Without ${first![0]}` }).click();
      await values.nth(2).waitFor({ state: 'detached' });
      await page.getByRole('button', { name: second!.join(' '), exact: true }).click();
      await page.getByText(`${second![1]} matches`, { exact: true }).waitFor();
      assert.equal(
        await page.getByLabel('Search text').inputValue(),
        `currency != "${first![0]}" currency == "${second![0]}"`,
      );
      assert.deepEqual([...new Set(await table.locator('td[data-name="currency"]').allTextContents())], [second![0]]);
      assert.deepEqual(await view.accessibility(), []);

      await page.getByRole('button', { name: 'Reset the columns' }).click();
      await table.getByRole('columnheader', { name: 'order', exact: true }).waitFor();
      await page.getByLabel('Column card.brand').check();
      await view.show('/topics');
      await view.show('/search?topics=payments');
      await table.waitFor();
      assert.ok(!(await headings()).includes('card.brand'), 'a link shows the same to everybody');
    });
  },
};
