import assert from 'node:assert/strict';
import { Chronik } from '../../../../src/server/index.ts';
import { ask } from '../../../../test/web/vectors/support/requests.ts';
import { type Check, visit } from '../check.ts';

const line = (level: string, service: string, message: string) => ({
  value: { level, service, message },
  timestamp: Date.now() - 90_000,
});

export const savedQueries: Check = {
  name: 'a search is followed, shows the lines around a hit, and becomes an alert that fires and is muted',
  async run(stage) {
    await using chronik = await Chronik.start({ topics: [{ name: 'logs' }], consolePort: 0 });
    const url = chronik.consoleUrl!;
    const send = (...records: object[]) => ask(`${url}/_api/topics/logs/records`, { records });
    await send(line('info', 'pay', 'charging'), line('info', 'web', 'unrelated'), line('error', 'pay', 'timed out'));

    await visit({ ...stage, url }, '/search?topics=logs&q=level:error', async ({ page }) => {
      const dialog = page.getByRole('dialog');
      const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
      await press('Show the records around it');
      await dialog.getByText('unrelated').waitFor();
      await dialog.getByLabel('With the same').selectOption('service');
      await dialog.getByText('unrelated').waitFor({ state: 'hidden' });
      await dialog.getByText('charging').waitFor();
      await press('Close');

      await press('Follow');
      await page.getByText('Following:').waitFor();
      await page.getByText('timed out').waitFor();
      await send(line('error', 'pay', 'refused again'));
      await page.getByText('refused again').waitFor();

      await press('Alert on this');
      await dialog.getByLabel('Name').fill('errors');
      await dialog.getByLabel('For each').fill('service');
      await dialog.getByText('service=pay').waitFor();
      await dialog.getByRole('button', { name: 'Save' }).click();
      const row = page.getByRole('row').filter({ hasText: 'errors' });
      await row.getByText('firing').waitFor();
      await press('Mute');
      await page.getByRole('menuitem', { name: 'For an hour' }).click();
      await row.getByText('muted').waitFor();

      await press('Edit');
      assert.equal(await dialog.getByLabel('For each').inputValue(), 'service');
      await dialog.getByLabel('Threshold').fill('2');
      await dialog.getByRole('button', { name: 'Save' }).click();
      await row.getByText('ok', { exact: true }).waitFor();
      await press('Delete');
      await dialog.getByRole('button', { name: 'Delete' }).click();
      await row.waitFor({ state: 'hidden' });
    });
  },
};
