import assert from 'node:assert/strict';
import type { Page } from 'playwright-core';
import { ask, createTopic } from '../api.ts';
import { type Check, recordsOf, type Stage, visit } from '../check.ts';

const [COUNT, START_MS] = [300, Date.now() - 3_600_000];

export const places: Check = {
  name: 'every list leads on to the records beside it, and neither typed text nor the place in a list is lost',
  async run(stage) {
    await createTopic(stage, 'places');
    const records = Array.from({ length: COUNT }, (_, id) => ({
      key: `k${id}`,
      timestamp: START_MS + 1_000 * id,
      value: id === COUNT - 1 ? null : { id, shop: `shop${id % 10}`, kind: id % 2 === 0 ? 'even' : 'odd' },
    }));
    await ask(stage, 'POST', '/_api/topics/places/records', records);
    for (const part of [fromHit, refinements, filtered, narrowBar, deletedVersion, live]) await part(stage);
  },
};

const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();

async function act(page: Page, name: string): Promise<void> {
  await press(page, 'Actions');
  await page.getByRole('menuitem', { name }).click();
}

/** Waits until the row of this record is within the visible part of its list. */
async function sees(page: Page, id: number): Promise<void> {
  const row = recordsOf(page).getByRole('cell', { name: `k${id}`, exact: true });
  const [cell, list] = [(await row.boundingBox())!, (await recordsOf(page).boundingBox())!];
  assert.ok(cell.y > list.y && cell.y < list.y + list.height, `record ${id} is out of sight`);
}

function fromHit(stage: Stage): Promise<void> {
  return visit(stage, '/search?topics=places', async (view) => {
    const { page } = view;
    await page
      .getByRole('row', { name: `k${COUNT - 1}` })
      .getByText('tombstone')
      .waitFor();
    for (const last of [240, 210, 180]) {
      await press(page, 'Show more');
      await page.getByRole('link', { name: `places 0:${last}` }).waitFor();
    }
    const hit = page.getByRole('link', { name: 'places 0:199' });
    await hit.scrollIntoViewIfNeeded();
    await view.settled();
    const { y } = (await hit.boundingBox())!;
    await hit.click();
    await sees(page, 199);
    await press(page, 'Show earlier ones');
    await sees(page, 198);
    await act(page, 'Show the records around it');
    await page.getByLabel('With the same').selectOption('shop');
    await page.getByRole('dialog').getByRole('link', { name: 'places 0:99' }).waitFor();
    await page.keyboard.press('Escape');
    await page.goBack();
    await view.settled();
    assert.ok(Math.abs((await hit.boundingBox())!.y - y) < 5, 'Back returns to the hit');
  });
}

function refinements(stage: Stage): Promise<void> {
  return visit(stage, '/search', async (view) => {
    const { page } = view;
    await press(page, 'Search');
    await page.getByRole('region', { name: 'Matches' }).waitFor();

    await view.show('/search?topics=places&q=even&field=shop&columns=total');
    await page.getByRole('row', { name: 'places 0:298' }).getByText('shop8').waitFor();
    await view.show('/search?topics=places&field=shop');
    await press(page, 'More values');
    await page.getByLabel('Search text').fill('id < 100');
    await page.getByRole('button', { name: /^shop9 / }).click();
    await page.getByText('10 matches', { exact: true }).waitFor();
    assert.equal(await page.getByLabel('Search text').inputValue(), 'id < 100 shop == "shop9"');
  });
}

function filtered(stage: Stage): Promise<void> {
  return visit(stage, '/topics/places?q=shop:shop3&partition=0&offset=203', async ({ page }) => {
    await act(page, 'List from this time');
    await page.getByText('10 matches in').waitFor();
    await press(page, 'Show earlier ones');
    await sees(page, 193);
    await page.getByRole('button', { name: 'No earlier ones' }).waitFor();
    assert.equal(await recordsOf(page).getByRole('status').textContent(), '30 records');

    await page.locator('#record-filter').fill('id > 280');
    await page.getByRole('article').getByText('odd').click();
    await page.getByText('9 matches in').waitFor();

    await act(page, 'Edit and send');
    const value = page.getByRole('dialog').getByLabel('Value', { exact: true });
    await value.fill('typed');
    await page.keyboard.press('Escape');
    await page.getByText('Press Escape again').waitFor();
    assert.equal(await value.inputValue(), 'typed');
    await page.keyboard.press('Escape');
    await value.waitFor({ state: 'detached' });
  });
}

async function narrowBar(stage: Stage): Promise<void> {
  for (const width of [390, 1_280])
    await visit(
      stage,
      `/topics/places?start=${new Date(START_MS).toJSON()}`,
      async ({ page }) => {
        const partitions = page.getByLabel('Partitions', { exact: true }).and(page.locator('input'));
        const [time, next] = [
          (await page.getByLabel('Time', { exact: true }).boundingBox())!,
          (await partitions.boundingBox())!,
        ];
        assert.ok(time.x + time.width <= (time.y === next.y ? next.x : width), `Time is covered at ${width} pixels`);
        await partitions.fill('1-');
        await page.getByText('Enter numbers such as').waitFor();
        await partitions.fill('0');
        await recordsOf(page).waitFor();
      },
      { width },
    );
}

async function deletedVersion(stage: Stage): Promise<void> {
  for (const type of ['int', 'long']) await ask(stage, 'POST', '/subjects/places/versions', { schema: `"${type}"` });
  await ask(stage, 'DELETE', '/subjects/places/versions/2');
  await visit(stage, '/schemas/places', ({ page }) =>
    page.locator('a[aria-current]', { hasText: 'Version 1' }).waitFor(),
  );
}

function live(stage: Stage): Promise<void> {
  return visit(stage, '/topics/places', async ({ page }) => {
    const show = (kind: string) => page.getByLabel('Show', { exact: true }).selectOption(kind);
    const follows = async (key: string): Promise<void> => {
      const connected = page.waitForResponse(/\/tail\?/);
      await show('live');
      await connected;
      await ask(stage, 'POST', '/_api/topics/places/records', { key, value: 'new' });
      await recordsOf(page).getByText(key).waitFor();
    };
    await recordsOf(page).evaluate((list) => list.scrollTo(0, 300));
    await page.waitForTimeout(100);
    await follows('after-scrolling');
    await press(page, 'Pause');
    await show('newest');
    await follows('after-pausing');
  });
}
