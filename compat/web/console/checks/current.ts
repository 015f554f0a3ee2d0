import assert from 'node:assert/strict';
import { ask, createTopic, expectFailedRequests } from '../api.ts';
import { type Check, recordsOf, type Stage, visit } from '../check.ts';

export const current: Check = {
  name: 'a page shows the effect of a change at once, and says when its answer is old',
  async run(stage) {
    for (const part of [deleted, unanswered]) await part(stage);
  },
};

async function deleted(stage: Stage): Promise<void> {
  await createTopic(stage, 'fleeting');
  await ask(stage, 'POST', '/_api/topics/fleeting/records', [{ value: 'older' }, { value: 'newer' }]);
  await ask(stage, 'POST', '/subjects/fleeting-value/versions', { schema: '"string"' });
  await visit(stage, '/topics/fleeting', async (view) => {
    const { page } = view;
    const begin = async (item: string): Promise<void> => {
      await page.getByRole('button', { name: 'Change', exact: true }).click();
      await page.getByRole('menuitem', { name: item }).click();
    };
    const confirm = async (action: string): Promise<void> => {
      await page.getByLabel('Type "fleeting" to confirm').fill('fleeting');
      await page.getByRole('dialog').getByRole('button', { name: action }).click();
    };
    await recordsOf(page).getByText('older').waitFor();
    await begin('Delete records…');
    await page.getByLabel('Which records').selectOption('offset');
    await page.getByLabel('Before offset').fill('1');
    await confirm('Delete records');
    await recordsOf(page).getByText('older').waitFor({ state: 'detached' });
    await recordsOf(page).getByText('newer').waitFor();
    await begin('Delete records…');
    await page.getByLabel('Which records').selectOption('all');
    await confirm('Delete records');
    // The server may have removed the file already.
    await page.locator('.stats div', { hasText: /^On disk(?:0 B|.*, deleted)/ }).waitFor();

    const links = async (): Promise<number> => {
      await view.show('/schemas?filter=fleeting');
      await page.getByRole('link', { name: 'fleeting-value' }).waitFor();
      return page.getByRole('link', { name: 'fleeting', exact: true }).count();
    };
    assert.equal(await links(), 1);
    await view.show('/topics/fleeting');
    await begin('Delete topic…');
    await confirm('Delete topic');
    await page.getByRole('heading', { name: 'Topics', level: 1 }).waitFor();
    assert.equal(await links(), 0, 'links to the deleted topic');
  });
}

function unanswered(stage: Stage): Promise<void> {
  return visit(stage, '/', async (view) => {
    const { page } = view;
    const notice = page.getByText('This page is not current');
    await page.route(/_api/, (route) => route.abort());
    await notice.waitFor();
    await page.getByText('The state is unknown').waitFor();
    assert.deepEqual(await view.accessibility(), []);
    await page.unroute(/_api/);
    await notice.waitFor({ state: 'detached' });
    expectFailedRequests(view);
  });
}
