import assert from 'node:assert/strict';
import { Chronik } from '../../../../src/server/index.ts';
import { temporaryDirectory } from '../../../../test/support/system/temporary.ts';
import { ask, createTopic, expectFailedRequests } from '../api.ts';
import { type Check, type Stage, visit } from '../check.ts';

export const findable: Check = {
  name: 'the index of a topic, its current records, parts of words and the addresses for other programs can be found',
  async run(shared) {
    const folder = temporaryDirectory('console');
    using _ = { [Symbol.dispose]: folder.remove };
    await using chronik = await Chronik.start({
      storage: { folder: folder.path },
      consolePort: 0,
      settings: { 'postgres.port': '0' },
    });
    const stage = { ...shared, url: chronik.consoleUrl! };
    await createTopic(stage, 'people', { 'cleanup.policy': 'compact' });
    await createTopic(stage, 'visits');
    await ask(stage, 'POST', '/_api/topics/people/records', { key: '1', value: { city: 'Oslo' } });
    const value = { person: { city: 'Bern' }, error: 'SocketTimeoutException' };
    await ask(stage, 'POST', '/_api/topics/visits/records', { value });
    for (const part of [index, completion, compacted]) await part(stage);
  },
};

function index(stage: Stage): Promise<void> {
  return visit(stage, '/topics/visits', async (view) => {
    const { page } = view;
    await page.getByRole('button', { name: 'Create a search index' }).click();
    await page.getByText('An index is built in the background').waitFor();
    await page.getByRole('button', { name: 'Make it searchable', exact: true }).click();
    await page.getByRole('link', { name: 'complete' }).click({ timeout: 60_000 });
    await page.getByLabel('Search text').fill('timeout');
    await page.getByRole('button', { name: 'Search', exact: true }).click();
    await page.getByRole('button', { name: 'Look within words too' }).click();
    await page.getByText('1 match', { exact: true }).waitFor();
    await view.show('/topics');
    assert.deepEqual(await page.getByRole('row', { name: 'searchable' }).getByRole('link').allTextContents(), [
      'visits',
    ]);
    await view.show('/');
    await page.getByText(`${stage.url}/v1/logs`).waitFor();
    await page.getByText(/^psql -h \S+ -p [1-9]\d+$/).waitFor();
  });
}

function completion(stage: Stage): Promise<void> {
  return visit(stage, '/sql', async ({ page }) => {
    const listed = await page.getByRole('complementary', { name: 'Tables' }).locator('summary').allTextContents();
    assert.deepEqual(listed.slice(0, 3), ['people', 'people__current', 'visits']);
    const field = page.getByLabel('Query', { exact: true });
    let query = 'from visits v join ';
    for (const [typed, completed] of [
      ['people_', 'people__current'],
      [' p on v.person.ci', ' p on v.person.city'],
      [' <> p.ci', ' <> p.city'],
    ]) {
      await field.fill(query + typed);
      await page.getByRole('option').first().waitFor();
      await field.press('Tab');
      query += completed;
      assert.equal(await field.inputValue(), query);
    }
    await field.press('Control+Enter');
    await page.getByText(/^1 row in/).waitFor();
  });
}

function compacted(stage: Stage): Promise<void> {
  return visit(stage, '/topics/people', async (view) => {
    const { page } = view;
    const begin = async (item: string): Promise<void> => {
      await page.getByRole('button', { name: 'Change', exact: true }).click();
      await page.getByRole('menuitem', { name: item }).click();
    };
    await begin('Delete records…');
    await page.getByLabel('Which records').selectOption('all');
    await page.getByRole('alert').getByText('people is only compacted').waitFor();
    await page.getByRole('button', { name: 'Cancel' }).click();
    await begin('Create one like it…');
    await page.getByLabel('Name', { exact: true }).fill('others');
    await page.getByLabel('Retention').fill('3 d');
    await page.getByText('retention.ms has no effect on a topic that is only compacted').waitFor();
    await page.getByRole('dialog').getByLabel('Partitions').fill('1.5');
    await page.getByText('The value for "partitions" must be a whole number.').waitFor();
    expectFailedRequests(view);
  });
}
