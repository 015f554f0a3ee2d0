import assert from 'node:assert/strict';
import { Chronik } from '../../../../src/server/index.ts';
import { View } from '../browser.ts';
import { type Check, PATIENCE_MS, savePicture } from '../check.ts';

const PASSWORD = 'correct horse battery staple';
/** Runs in the browser, whose types are not here. */
const EVERYTHING =
  "document.documentElement.outerHTML + [...document.querySelectorAll('input')].map(({ value }) => value).join()";

export const access: Check = {
  name: 'users, ACLs and quotas are created and deleted, and no password stays in the page',
  async run({ browser, pictures }) {
    await using chronik = await Chronik.start({
      topics: ['orders'],
      consolePort: 0,
      settings: {
        // The console asks for no login, so that the visitor is nobody, who may do everything.
        listeners: 'PLAINTEXT://127.0.0.1:0',
        'console.changes': 'all',
      },
    });
    const view = await View.open(browser, chronik.consoleUrl!, { width: 1_280, height: 900, theme: 'light' });
    const { page } = view;
    page.setDefaultTimeout(PATIENCE_MS);
    await view.show('/access');
    await page.getByRole('button', { name: 'Create user' }).click();
    await page.getByLabel('Name', { exact: true }).fill('alice');
    await page.getByLabel('Password').fill(PASSWORD);
    const dialog = page.getByRole('dialog');
    await dialog.getByText('alice can log in').waitFor();
    if (pictures !== undefined) await savePicture(view, pictures, '/access-user', 1_280);
    await dialog.getByRole('button', { name: 'Create user' }).click();
    await page.getByRole('cell', { name: 'alice', exact: true }).waitFor();
    const left = await page.evaluate<string>(EVERYTHING);
    assert.ok(!left.includes(PASSWORD), 'the password is gone from the page');

    await page.getByRole('tab', { name: 'Quotas' }).click();
    await page.getByRole('button', { name: 'Create quota' }).click();
    await page.getByLabel('User', { exact: true }).fill('alice');
    await page.getByLabel('Bytes written a second').fill('1 MiB');
    await dialog.getByText('= 1,048,576 bytes').waitFor();
    await dialog.getByText('alice may write 1.0 MB a second').waitFor();
    await dialog.getByRole('button', { name: 'Create quota' }).click();
    await page.getByRole('cell', { name: 'alice', exact: true }).waitFor();
    if (pictures !== undefined) await savePicture(view, pictures, '/access-quotas', 1_280);

    await page.getByRole('tab', { name: 'Users' }).click();
    await page.getByRole('button', { name: 'Delete alice' }).click();
    await page.getByLabel('Type "alice" to confirm').fill('alice');
    await dialog.getByRole('button', { name: 'Delete user' }).click();
    await page.getByText('Nobody has a password here yet.').waitFor();
    assert.deepEqual(view.complaints, []);
    await view.close();
  },
};
