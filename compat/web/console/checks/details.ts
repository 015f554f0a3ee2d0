import assert from 'node:assert/strict';
import { KafkaClient } from '../../../../src/client/index.ts';
import { ask, createTopic, expectFailedRequests, recordsIn } from '../api.ts';
import { type Check, recordsOf, type Stage, visit } from '../check.ts';
import { commit } from '../example-data.ts';

const ADDRESS = 'Long Street 1, Oslo, which is in the south of Norway';

export const details: Check = {
  name: 'columns, values, charts, forms and odd names behave as they look',
  async run(stage) {
    await createTopic(stage, 'details');
    const values = [
      { code: 7, city: 'Oslo', note: ADDRESS },
      { code: '7', city: 'Bern' },
      { code: 8, city: 'Oslo' },
    ];
    await ask(
      stage,
      'POST',
      '/_api/topics/details/records',
      values.map((value) => ({ key: 'k', value })),
    );
    for (const part of [fields, phone, group, forms]) await part(stage);
  },
};

function fields(stage: Stage): Promise<void> {
  return visit(stage, '/search?topics=details&columns=city&field=code', async (view) => {
    const { page } = view;
    assert.deepEqual(await page.locator('.frequent-values .only').allTextContents(), ['7 2', '8 1']);
    await page.getByLabel('Column city').click();
    await page.getByRole('columnheader', { name: 'Fields' }).waitFor();
    assert.equal(await page.locator('.field-line :checked').count(), 0);

    await view.show('/topics/details?search=osl&partition=0&offset=0');
    await page.getByText('2 matches in').waitFor();
    await page.locator('.message .content').getByText('7', { exact: true }).click();
    await page.getByText('1 match in').waitFor();
    assert.equal(await page.locator('#record-filter').inputValue(), '*osl* code == 7');

    await view.show(`/sql?q=${encodeURIComponent("select 'c' || i as name, i * 2 as size from range(109) t(i)")}`);
    await page.getByText('size by name, the first 30 of 109 rows').waitFor();
  });
}

function phone(stage: Stage): Promise<void> {
  return visit(
    stage,
    '/topics/details?tab=keys&key=k',
    async ({ page }) => {
      const cell = recordsOf(page).locator('td.value', { hasText: ADDRESS });
      assert.equal(await cell.evaluate((each) => each.scrollWidth - each.clientWidth), 0, 'pixels that are cut off');
    },
    { width: 390 },
  );
}

/** A group named `..`, whose offsets move by a duration. */
async function group(stage: Stage): Promise<void> {
  const kafka = new KafkaClient([{ host: '127.0.0.1', port: stage.cluster.nodes[0]!.address.kafkaPort }]);
  await commit(kafka, '..', 'details', 1, 3).finally(() => kafka.close());
  await visit(stage, '/groups?filter=..', async ({ page }) => {
    await page.getByRole('link', { name: '..', exact: true }).click();
    await page.getByRole('button', { name: 'Change offsets' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('Continue at').selectOption('shift');
    await dialog.getByLabel('Shift by').fill('-10m');
    await dialog.getByText('For a duration, choose').waitFor();
    await dialog.getByLabel('Continue at').selectOption('ago');
    await dialog.getByLabel('How long before').fill('1 h');
    await dialog.getByRole('button', { name: 'Change offsets' }).click();
    await page.getByText('3 records wait').waitFor();
  });
  await ask(stage, 'DELETE', '/_api/groups/~..');
}

async function forms(stage: Stage): Promise<void> {
  const schemaWith = (name: string): string =>
    JSON.stringify({ type: 'record', name: 'R', fields: [{ name, type: 'int', default: 0 }] });
  for (const name of ['kept', 'dropped'])
    await ask(stage, 'POST', '/subjects/details-x/versions', { schema: schemaWith(name) });
  await ask(stage, 'DELETE', '/subjects/details-x/versions/2');
  await visit(stage, '/schemas/details-x', async (view) => {
    const { page } = view;
    const dialog = page.getByRole('dialog');
    await page.getByRole('button', { name: 'New version' }).click();
    assert.match(await dialog.locator('textarea').first().inputValue(), /"kept"/);

    await view.show('/access?tab=quotas');
    await page.getByRole('button', { name: 'Create quota' }).click();
    await dialog.getByLabel('User', { exact: true }).fill('spaced ');
    await dialog.getByLabel('Bytes written a second').fill('1 MB');
    await dialog.getByRole('button', { name: 'Create quota' }).click();
    await page.getByRole('button', { name: /^Change the quota for .*spaced/ }).click();
    assert.ok(
      (await ask(stage, 'GET', '/_api/access/quotas')).quotas.some(
        ({ entity }: { entity: { user?: string } }) => entity.user === 'spaced',
      ),
    );
    await dialog.getByLabel('Bytes written a second').fill('');
    await dialog.getByRole('button', { name: 'Change quota' }).click();
    await page.getByText('The quota is removed').waitFor();

    await view.show('/topics/details');
    await page.getByRole('button', { name: 'Import' }).click();
    const buffer = Buffer.from('[{"partition":5,"key":"far","value":"away"}]');
    await page
      .getByLabel('File with JSON or CSV')
      .setInputFiles({ name: 'a.json', mimeType: 'application/json', buffer });
    await dialog.getByText('details has no partition 5').waitFor();
    await dialog.getByLabel('Repartition').check();
    await dialog.getByRole('button', { name: 'Send 1 record' }).click();
    await dialog.waitFor({ state: 'hidden' });
    assert.deepEqual((await recordsIn(stage, 'details')).at(-1), ['far', 'away']);

    await view.show('/topics/details?partitions=9');
    await page.getByRole('button', { name: 'Export' }).click();
    await dialog.getByRole('button', { name: 'Download' }).click();
    await dialog.getByRole('alert').getByText('partition 9').waitFor();
    expectFailedRequests(view);
  });
}
