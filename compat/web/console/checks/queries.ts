import assert from 'node:assert/strict';
import type { View } from '../browser.ts';
import { type Check, recordsOf, visit } from '../check.ts';

/** Each finds the eighth payment, and no other. */
const QUERIES = ['order:7', 'order > 6.5 order < 7.5', '"order": 7,', 'value.order = 7'];
const BY_DAY = 'select _timestamp::date as day, count(*) as payments, sum(amount) as total from payments group by 1';
const BY_CURRENCY = 'select currency, sum(amount) as total from payments group by 1';

export const queries: Check = {
  name: 'Find and Search take the same queries and give hints, and SQL results get charts that suit them',
  async run(stage) {
    await visit(stage, '/topics/payments', async (view) => {
      const { page } = view;
      const submit = async (selector: string, text: string): Promise<void> => {
        await page.locator(selector).fill(text);
        await page.keyboard.press('Enter');
        await view.settled();
      };
      for (const query of QUERIES) {
        await submit('#record-filter', query);
        assert.deepEqual(await recordsOf(page).locator('td.key').allTextContents(), ['payment-7'], query);
      }
      await page.getByText('= is read as a comparison').waitFor();
      await submit('#record-filter', 'visa AND OR paid');
      // The browser reports the refusal of the server.
      assert.match(view.complaints.splice(0).join('\n'), /^error: .* status of 400 .*$/);
      await page.getByRole('alert').getByRole('button', { name: 'Find it as text' }).click();
      await page.getByText('No record matches').waitFor();
      await submit('#record-filter', 'brand:visa');
      await page.getByRole('button', { name: 'Use card.brand' }).click();
      await recordsOf(page).waitFor();

      await view.show(`/topics/payments?filter=${encodeURIComponent('value.order = 7')}`);
      await page.getByRole('button', { name: 'Compare with ==' }).click();
      await page.getByText('1 match in').waitFor();

      await view.show('/search?topics=payments');
      for (const query of QUERIES) {
        await submit('[aria-label="Search text"]', query);
        assert.deepEqual(await page.locator('.hits .key').allTextContents(), ['payment-7'], query);
      }
      assert.equal(await page.locator('.time-histogram').count(), 0, 'one match needs no chart');
      await view.show('/search?topics=web-logs&q=404');
      const hit = page.locator('.hits tbody tr').first();
      assert.equal((await hit.textContent())?.match(/GET/g)?.length, 1, 'a text is shown once');
      assert.equal(await hit.locator('mark').first().textContent(), '404');

      await view.show(`/sql?q=${encodeURIComponent(BY_DAY)}`);
      for (const name of ['payments', 'total']) await page.getByText(`${name} over time`, { exact: true }).waitFor();
      const light = await page.locator('.chart canvas').first().elementHandle();
      await page.emulateMedia({ colorScheme: 'dark' });
      // The chart is drawn anew, in the other colours.
      await light!.waitForElementState('hidden');
      await view.show(`/sql?q=${encodeURIComponent(BY_CURRENCY)}`);
      await page.getByText('total by currency').waitFor();
      assert.equal(await page.locator('.bars li').count(), 3);
      for (const sum of await page.locator('td.number').allTextContents()) assert.match(sum, /^(≈ )?\d+(\.\d\d?)?$/);
    });
    await visit(stage, '/search?topics=payments&q=order:7', findsShownTime, { zone: 'America/New_York' });
  },
};

/** Search, Find and SQL find a record by the time that the console shows for it. */
async function findsShownTime(view: View): Promise<void> {
  const { page } = view;
  const time = await page.locator('.hits time').first().textContent();
  const query = encodeURIComponent(`timestamp == "${time}" order:7`);
  for (const place of [`/search?topics=payments&q=${query}`, `/topics/payments?q=${query}`]) {
    await view.show(place);
    await page.getByText('times in America/New_York').waitFor();
    await page.getByText('payment-7', { exact: true }).waitFor();
  }
  const sql = `select _key, _timestamp from payments where _timestamp = '${time}' and _key = 'payment-7'`;
  await view.show(`/sql?q=${encodeURIComponent(sql)}`);
  await page.getByRole('cell', { name: time! }).waitFor();
}
