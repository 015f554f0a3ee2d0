import assert from 'node:assert/strict';
import type { Locator, Page } from 'playwright-core';
import { ask, createTopic, expectFailedRequests } from '../api.ts';
import { type Check, type Stage, visit } from '../check.ts';

interface Form {
  readonly place: string;
  readonly field: (page: Page) => Locator;
  readonly button: string;
  /** What to type for the records with this key. */
  readonly textFor: (key: string) => string;
}

const FORMS: readonly Form[] = [
  {
    place: '/search?topics=steps',
    field: (page) => page.getByLabel('Search text'),
    button: 'Search',
    textFor: (key) => `key:${key}`,
  },
  {
    place: '/topics/steps',
    field: (page) => page.locator('#record-filter'),
    button: 'Find',
    textFor: (key) => `key:${key}`,
  },
  {
    place: '/topics/steps?tab=keys',
    field: (page) => page.getByLabel('Key', { exact: true }),
    button: 'Look up',
    textFor: (key) => key,
  },
  {
    place: '/sql',
    field: (page) => page.getByLabel('Query', { exact: true }),
    button: 'Run',
    textFor: (key) => `select city from steps where _key = '${key}'`,
  },
];

export const steps: Check = {
  name: 'each form runs again when it is sent again, Back undoes one step, and typed text survives it',
  async run(stage) {
    await createTopic(stage, 'steps');
    await send(stage, 'ada', 'Oslo');
    await send(stage, 'bob', 'Bern');
    for (const [at, form] of FORMS.entries()) await through(stage, form, `Rome${at}`);
    await controls(stage);
  },
};

function send(stage: Stage, key: string, city: string): Promise<unknown> {
  return ask(stage, 'POST', '/_api/topics/steps/records', { key, value: { city } });
}

const row = (page: Page, text: string): Locator => page.locator('tbody tr', { hasText: text });

function through(stage: Stage, { place, field, button, textFor }: Form, newCity: string): Promise<void> {
  return visit(stage, place, async (view) => {
    const { page } = view;
    const press = () => page.getByRole('button', { name: button, exact: true }).click();
    const shows = async (city: string, notCity: string): Promise<void> => {
      await row(page, notCity).waitFor({ state: 'detached' });
      await row(page, city).waitFor();
    };
    await field(page).fill(textFor('ada'));
    await press();
    await shows('Oslo', 'Bern');
    await field(page).fill(textFor('bob'));
    await press();
    await shows('Bern', 'Oslo');
    await send(stage, 'bob', newCity);
    await press();
    await shows(newCity, 'Oslo');

    await field(page).fill('not sent');
    await page.goBack();
    await shows('Oslo', 'Bern');
    assert.equal(await field(page).inputValue(), textFor('ada'), `${place} after Back`);
    await page.goForward();
    await shows('Bern', 'Oslo');
    await page.getByRole('link', { name: 'Nodes' }).click();
    await page.getByRole('heading', { name: 'Nodes', level: 1 }).waitFor();
    await page.goBack();
    assert.equal(await field(page).inputValue(), 'not sent', `${place} after another page`);
    await view.settled();
  });
}

/** The other controls of a form apply its typed text too, and a search that fails or is stopped says so. */
function controls(stage: Stage): Promise<void> {
  return visit(stage, '/search?topics=steps&q=oslo', async (view) => {
    const { page } = view;
    await page.getByLabel('Search text').fill('bern');
    await page.getByText('for the search before your changes').waitFor();
    await page.getByLabel('Period').selectOption('now-1h');
    await row(page, 'Bern').waitFor();
    assert.match(page.url(), /q=bern.*from=now-1h/);

    await view.show('/topics/steps');
    await page.locator('#record-filter').fill('oslo');
    await page.getByLabel('Show', { exact: true }).selectOption('oldest');
    await page.getByText('1 match in').waitFor();
    await page.getByRole('tab', { name: 'Partitions' }).click();
    await page.goBack();
    await page.getByText('1 match in').waitFor();

    await view.show('/search?topics=orders');
    await page.route(/_search/, (route) => route.abort());
    await page.getByRole('button', { name: 'Show more' }).click();
    await page.getByRole('alert').getByText('The server does not respond').waitFor();
    await page.route(/_search/, () => {});
    await page.getByRole('button', { name: 'Search', exact: true }).click();
    await page.getByRole('button', { name: 'Stop', exact: true }).click();
    await page.getByRole('status').getByText('Stopped').waitFor();
    expectFailedRequests(view);
  });
}
