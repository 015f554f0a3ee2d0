import assert from 'node:assert/strict';
import { ask, createTopic, expectFailedRequests, recordsIn } from '../api.ts';
import { type Check, type Stage, visit } from '../check.ts';

export const harm: Check = {
  name: 'a change does no more than its dialog says',
  async run(stage) {
    for (const part of [deletedTwice, defaults, createdLike, editedRecord, twoTabs, existingUser]) await part(stage);
  },
};

async function deletedTwice(stage: Stage): Promise<void> {
  const { id } = await ask(stage, 'POST', '/subjects/twice/versions', {
    schema: '{"type":"fixed","name":"T","size":2}',
  });
  await visit(stage, '/schemas/twice', async (view) => {
    const { page } = view;
    const dialog = page.getByRole('dialog');
    const open = async (): Promise<void> => {
      await page.getByRole('button', { name: 'More' }).click();
      await page.getByRole('menuitem', { name: 'Delete subject' }).click();
    };
    await open();
    await dialog.getByText('Consumers can still read').waitFor();
    await ask(stage, 'DELETE', '/_api/schemas/subjects/twice');
    await dialog.getByRole('button', { name: 'Delete subject' }).click();
    await dialog.getByText(/soft deleted/).waitFor();
    await ask(stage, 'GET', `/schemas/ids/${id}`);

    await page.reload();
    await open();
    await dialog.getByLabel('Type "twice" to confirm').fill('twice');
    await dialog.getByRole('button', { name: 'Delete subject' }).click();
    await page.getByRole('heading', { name: 'Schemas', level: 1 }).waitFor();
    assert.equal((await fetch(`${stage.url}/schemas/ids/${id}`)).status, 404);
    expectFailedRequests(view);
  });
}

function defaults(stage: Stage): Promise<void> {
  return visit(stage, '/settings?type=broker&filter=log.retention.ms', async ({ page }) => {
    const dialog = page.getByRole('dialog');
    await page.getByRole('button', { name: 'Change log.retention.ms', exact: true }).click();
    await dialog.getByLabel('Value', { exact: true }).fill('7');
    await dialog
      .getByText(/records are older than 7 ms and will be deleted/)
      .first()
      .waitFor();
    await dialog.getByLabel('Type "log.retention.ms" to confirm').waitFor();
    assert.ok(await dialog.getByRole('button', { name: 'Change', exact: true }).isDisabled());
  });
}

async function createdLike(stage: Stage): Promise<void> {
  await createTopic(stage, 'pattern', { 'retention.ms': '259200000' });
  await visit(stage, '/topics/pattern', async ({ page }) => {
    const dialog = page.getByRole('dialog');
    await page.getByRole('button', { name: 'Change', exact: true }).click();
    await page.getByRole('menuitem', { name: 'Create one like it' }).click();
    assert.equal(await dialog.getByLabel('Retention').inputValue(), '3 d');
    await dialog.getByLabel('Name', { exact: true }).fill('patterned');
    await dialog.getByLabel('Retention').fill('30 d');
    await dialog.getByText('retention.ms=2592000000').waitFor();
    await dialog.getByText('More settings').click();
    await dialog.getByLabel('One setting per line').fill('retention.ms=1 d');
    await dialog.getByText('retention.ms has a field above').waitFor();
    assert.ok(await dialog.getByRole('button', { name: 'Create topic' }).isDisabled());
  });
}

async function editedRecord(stage: Stage): Promise<void> {
  await createTopic(stage, 'edited');
  await ask(stage, 'POST', '/_api/topics/edited/records', { key: '42', value: { a: 1 } });
  await visit(stage, '/topics/edited?partition=0&offset=0', async (view) => {
    const { page } = view;
    const dialog = page.getByRole('dialog');
    const send = dialog.getByRole('button', { name: 'Send', exact: true });
    await page.getByRole('button', { name: 'Actions' }).click();
    await page.getByRole('menuitem', { name: 'Edit and send' }).click();
    await dialog.getByLabel('Key', { exact: true }).press('Enter');
    await dialog.getByLabel('Value', { exact: true }).fill('{"a":');
    await dialog.getByText('This is no JSON').waitFor();
    assert.ok(await send.isDisabled());
    await dialog.getByLabel('Send it as text').check();

    await page.route('**/records?id=*', async (route) => {
      await route.fetch();
      await route.abort();
    });
    await send.click();
    await dialog.getByText('may have been stored').waitFor();
    assert.equal(await send.count(), 0);
    await dialog.getByRole('button', { name: 'Show the records' }).click();
    await page.getByRole('button', { name: 'Open it again' }).click();
    assert.equal(await dialog.getByLabel('Value', { exact: true }).inputValue(), '{"a":');
    assert.deepEqual(await recordsIn(stage, 'edited'), [
      ['42', '{"a":1}'],
      ['42', '{"a":'],
    ]);
    expectFailedRequests(view);
  });
}

function twoTabs(stage: Stage): Promise<void> {
  return visit(stage, '/sql?q=select 1', async ({ page }) => {
    const other = await page.context().newPage();
    await other.goto(page.url());
    await other.getByRole('button', { name: 'Queries' }).waitFor();
    for (const [tab, name] of [
      [page, 'first'],
      [other, 'second'],
    ] as const) {
      await tab.getByRole('button', { name: 'Save' }).click();
      await tab.getByRole('dialog').getByLabel('Name').fill(name);
      await tab.keyboard.press('Enter');
      await tab.getByRole('dialog').waitFor({ state: 'hidden' });
    }
    await other.close();
    await page.reload();
    for (const name of ['first', 'second']) await page.getByRole('link', { name }).waitFor();
  });
}

async function existingUser(stage: Stage): Promise<void> {
  await ask(stage, 'PUT', '/_api/access/users/taken', { password: 'old' });
  await visit(stage, '/access?tab=users', async (view) => {
    const dialog = view.page.getByRole('dialog');
    await view.page.getByRole('button', { name: 'Create user' }).click();
    await dialog.getByLabel('Name').fill('taken');
    await dialog.getByLabel('Password').fill('new');
    await dialog.getByText('taken exists already').waitFor();
    assert.ok(await dialog.getByRole('button', { name: 'Create user' }).isDisabled());
    expectFailedRequests(view);
  });
  await ask(stage, 'DELETE', '/_api/access/users/taken');
}
