import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { Chronik } from '../../../../src/server/index.ts';
import { freePort } from '../../../../test/support/free-port.ts';
import { temporaryDirectory } from '../../../../test/support/system/temporary.ts';
import { View } from '../browser.ts';
import { type Check, PATIENCE_MS, savePicture } from '../check.ts';
import { startConnectWorker } from '../connect-worker.ts';
import { withLogins } from '../logins.ts';

const CONNECTORS = '/_api/connect/main/connectors';
/** Every secret of this check contains it. */
const SECRET = 's3cr3t';
const MIRROR = 'copy of ü? #1';

async function submit(page: Page, typed?: string): Promise<void> {
  if (typed !== undefined) await page.getByLabel(`Type "${typed}" to confirm`).fill(typed);
  await page.getByRole('dialog').locator('button[type="submit"]').click();
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

async function change(page: Page, item: string, typed?: string): Promise<void> {
  await page.getByRole('button', { name: 'Change', exact: true }).click();
  await page.getByRole('menuitem', { name: item }).click();
  await submit(page, typed);
}

async function addSetting(page: Page, name: string, value: string): Promise<void> {
  await page.getByLabel('Another setting').fill(name);
  await page.getByRole('button', { name: 'Add', exact: true }).click();
  await page.getByLabel(name, { exact: true }).fill(value);
}

const shows = (page: Page, state: string) =>
  page.getByRole('heading', { level: 1 }).getByText(state, { exact: true }).waitFor();
const review = (page: Page) => page.getByRole('button', { name: 'Validate and review' }).click();
const showsLag = (page: Page, lag: number) =>
  page.getByRole('region', { name: 'Tasks' }).locator('td.number').getByText(String(lag), { exact: true }).waitFor();

export const connect: Check = {
  name: 'connectors of a real worker are created, repaired, paused and deleted, and no secret reaches the browser',
  async run({ browser, pictures }) {
    await using stack = new AsyncDisposableStack();
    const folder = stack.adopt(temporaryDirectory('connect'), (each) => each.remove()).path;
    const port = await freePort();
    const chronik = stack.use(
      await Chronik.start({
        topics: [{ name: 'orders', partitions: 1 }],
        consolePort: 0,
        settings: {
          ...(await withLogins(['admin', 'viewer', 'alice'])),
          'group.initial.rebalance.delay.ms': 0,
          'connect.workers': `main=http://127.0.0.1:${port}`,
        },
      }),
    );
    const worker = stack.use(startConnectWorker(chronik.bootstrapServers, port, folder));
    const ask = async (path: string, body?: object): Promise<string> => {
      const response = await fetch(`${chronik.consoleUrl}${path}`, {
        headers: { authorization: `Basic ${btoa('admin:admin')}`, 'content-type': 'application/json' },
        ...(body && { method: 'POST', body: JSON.stringify(body) }),
      });
      const text = await response.text();
      assert.ok(response.ok && !text.includes(SECRET), text);
      return text;
    };
    const produce = (...values: string[]) =>
      ask('/_api/topics/orders/records', { records: values.map((value) => ({ value })) });
    const leaks: string[] = [];
    const open = async (username: string, place: string, screen = {}): Promise<View> => {
      const view = await View.open(browser, chronik.consoleUrl!, {
        login: { username, password: username },
        ...screen,
      });
      stack.defer(() => view.close());
      view.page.setDefaultTimeout(PATIENCE_MS);
      view.page.on('response', async (response) => {
        if ((await response.text().catch(() => '')).includes(SECRET)) leaks.push(response.url());
      });
      await view.show(place);
      return view;
    };
    const inspect = async (view: View, name: string): Promise<void> => {
      assert.deepEqual([...view.complaints, ...(await view.accessibility()), ...leaks], [], name);
      for (const width of [390, 1_280]) {
        await view.page.setViewportSize({ width, height: 900 });
        assert.ok(
          await view.page.evaluate('document.documentElement.scrollWidth <= innerWidth'),
          `${name} is too wide`,
        );
        for (const colorScheme of pictures === undefined ? [] : (['dark', 'light'] as const)) {
          await view.page.emulateMedia({ colorScheme });
          await savePicture(view, pictures!, `connect-${name}-${colorScheme}`, width);
        }
      }
    };
    await produce('one', 'two');
    await ask('/_api/access/acls', {
      principal: 'viewer',
      operation: 'DescribeConfigs',
      resourceType: 'Cluster',
      resourceName: 'kafka-cluster',
    });
    await ask('/_api/access/acls', {
      principal: 'alice',
      operation: 'Read',
      resourceType: 'Topic',
      resourceName: 'orders',
    });
    const alice = await open('alice', '/topics');
    assert.equal(await alice.page.locator('a[href^="#/connect"]').count(), 0);
    await alice.show('/connect');
    await alice.page.getByText('DescribeConfigs').first().waitFor();
    assert.deepEqual(alice.complaints, []);
    await alice.page.goto('about:blank');
    await worker.ready();

    // Only its type marks the first setting as a secret. A worker resolves the reference when it validates.
    const bootstrap = chronik.bootstrapServers;
    const mirror = {
      'connector.class': 'MirrorSourceConnector',
      'ssl.truststore.certificates': SECRET,
      'source.cluster.alias': 'origin',
      'source.cluster.bootstrap.servers': bootstrap,
      'target.cluster.bootstrap.servers': bootstrap,
      'offset-syncs.topic.replication.factor': '1',
      topics: 'none',
    };
    writeFileSync(join(folder, 'secrets'), `number=provided-${SECRET}`);
    const provided = { ...mirror, 'tasks.max': `$\{file:${folder}/secrets:number}` };
    assert.match(
      await ask(`${CONNECTORS}?dryRun=true`, { name: MIRROR, config: provided }),
      /tasks\.max: .*the value resolved from the config provider/,
    );
    await ask(CONNECTORS, { name: MIRROR, config: mirror });
    assert.match(
      await ask(`${CONNECTORS}/${encodeURIComponent(MIRROR)}`),
      /"source.cluster.alias":"origin".*certificates":"\[hidden\]"/,
    );

    const admin = await open('admin', '/topics');
    const { page } = admin;
    await page.getByRole('link', { name: 'Connect', exact: true }).click();
    await page.getByRole('link', { name: 'Create connector' }).click();
    await page.getByLabel('Name', { exact: true }).fill('archive');
    await page.getByLabel('Plugin', { exact: true }).selectOption({ label: 'FileStreamSinkConnector (sink)' });
    await page.getByLabel('topics', { exact: true }).fill('orders');
    await page.getByLabel('tasks.max', { exact: true }).fill('many');
    await addSetting(page, 'file', `${folder}/password=file-${SECRET}/missing`);
    await addSetting(page, 'db.password', `db-${SECRET}`);
    await review(page);
    await page.getByText(/^The worker refuses 1 setting.*Not a number of type INT$/).waitFor();
    await inspect(admin, 'invalid');
    await page.getByLabel('tasks.max', { exact: true }).fill('1');
    await review(page);
    await submit(page);
    await shows(page, '1 task failed');
    await page.getByText(/^Task 0: NoSuchFileException: \[hidden\]/).waitFor();
    await inspect(admin, 'failed');
    await change(page, 'Restart failed…');

    const viewer = await open('viewer', '/connect');
    await viewer.page.getByText('NoSuchFileException').waitFor();
    assert.equal(await viewer.page.getByRole('link', { name: 'Create connector' }).count(), 0);
    await inspect(viewer, 'list');
    await viewer.page.getByRole('link', { name: 'archive' }).click();
    await viewer.page.getByText('The lag needs Describe on the group connect-archive').waitFor();
    assert.doesNotMatch((await viewer.page.getByRole('main').textContent())!, /Edit settings|Change|Restart…/);
    assert.deepEqual(viewer.complaints, []);
    await viewer.page.goto('about:blank');

    const file = join(folder, 'archive.txt');
    await page.getByRole('link', { name: 'Edit settings' }).click();
    await page.getByRole('button', { name: 'Edit as JSON' }).click();
    const json = page.getByLabel('Settings as JSON');
    await json.fill(JSON.stringify({ ...JSON.parse(await json.inputValue()), file }, null, 2));
    await review(page);
    await page.getByText('The stored secret db.password will be used with the changed file').waitFor();
    await inspect(admin, 'confirm');
    await submit(page, 'archive');
    await shows(page, 'running');
    await showsLag(page, 0);
    const stored = (await (await fetch(`${worker.url}/connectors/archive/config`)).json()) as Record<string, string>;
    assert.equal(stored['db.password'], `db-${SECRET}`);

    await change(page, 'Pause…');
    await page.getByRole('region', { name: 'Tasks' }).getByText('paused').waitFor();
    await produce('three', 'four', 'five');
    await showsLag(page, 3);
    await change(page, 'Resume…');
    await showsLag(page, 0);
    assert.equal(readFileSync(file, 'utf8'), 'one\ntwo\nthree\nfour\nfive\n');
    await page.getByRole('region', { name: 'Tasks' }).getByRole('button', { name: 'Restart…' }).click();
    await submit(page);
    await change(page, 'Delete connector…', 'archive');
    await page.getByRole('link', { name: MIRROR }).waitFor();
    assert.deepEqual(await (await fetch(`${worker.url}/connectors`)).json(), [MIRROR]);
    assert.deepEqual([...admin.complaints, ...leaks], []);

    await worker[Symbol.asyncDispose]();
    await page.getByText('refuses the connection: check that the worker runs').waitFor();
  },
};
