import assert from 'node:assert/strict';
import { type Check, visit } from '../check.ts';

async function lagOf(url: string, group: string): Promise<number> {
  const response = await fetch(`${url}/_api/groups?filter=${group}`);
  const { groups } = (await response.json()) as { groups: { lag: number }[] };
  return groups[0]!.lag;
}

export const offsets: Check = {
  name: 'a group goes back to the first record, and skips records only after a confirmation',
  async run(stage) {
    const before = await lagOf(stage.url, 'billing');
    await visit(stage, '/groups/billing', async ({ page }) => {
      await page.getByRole('button', { name: 'Change offsets' }).click();
      const submit = page.getByRole('dialog').locator('button[type="submit"]');
      await page.getByRole('dialog').locator('.effects li').first().waitFor();
      const dialog = page.getByRole('dialog');
      await dialog.getByLabel('Continue at').selectOption('latest');
      await dialog.getByText(/moves forward, and will never read/).waitFor();
      assert.ok(await submit.isDisabled());
      await dialog.getByLabel('Continue at').selectOption('back');
      await dialog.getByText('--back-by 600s').first().waitFor();
      await dialog.getByLabel('Continue at').selectOption('earliest');
      await dialog.getByText('--to-earliest').first().waitFor();
      await submit.click();
      await page.getByRole('dialog').waitFor({ state: 'detached' });
    });
    const after = await lagOf(stage.url, 'billing');
    assert.ok(after > before, `the lag was ${before} and is ${after}`);
  },
};
