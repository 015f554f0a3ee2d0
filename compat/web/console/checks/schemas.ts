import assert from 'node:assert/strict';
import { type Check, visit } from '../check.ts';

export const schemas: Check = {
  name: 'a schema gets a new version, after an incompatible one was refused',
  async run(stage) {
    await visit(stage, '/schemas?filter=invoices', async ({ page }) => {
      await page.getByRole('link', { name: 'invoices-value' }).click();
      await page.getByRole('button', { name: 'New version' }).click();
      const dialog = page.getByRole('dialog');
      const schema = dialog.getByLabel('Schema', { exact: true });
      const latest = await schema.inputValue();
      await schema.fill(latest.replace('"fields": [', '"fields": [{ "name": "needed", "type": "int" },'));
      await dialog.getByText("The field 'needed'").waitFor();
      const submit = dialog.locator('button[type="submit"]');
      assert.equal(await submit.isDisabled(), true, 'an incompatible schema cannot be registered');
      await schema.fill(latest.replace('"fields": [', '"fields": [{ "name": "more", "type": "int", "default": 0 },'));
      await dialog.getByText('Registers version 3').waitFor();
      await submit.click();
      await page.getByRole('link', { name: /Version 3/ }).waitFor();
      await page.getByLabel('Compare with').selectOption('2');
      await page.locator('.difference .added').first().waitFor();
    });
  },
};
