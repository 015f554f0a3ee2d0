import assert from 'node:assert/strict';
import { Chronik } from '../../../../src/server/index.ts';
import { View } from '../browser.ts';
import { type Check, PATIENCE_MS, type Stage, savePicture } from '../check.ts';
import { command, withLogins } from '../logins.ts';
import { Visitor } from '../visitor.ts';

/** Views that the navigation does not list. */
const DETAILS = ['/topics/orders?partition=0&offset=1', '/groups/billing', '/schemas/orders-value', '/nodes/1'];
/** The ACLs of each user, and the pages that must be offered at least, the first one at the beginning. */
const USERS = {
  reader: { acls: ['Read --topic orders'], pages: ['/topics', '/search', '/sql', '/queries'] },
  watcher: {
    acls: ['Describe --cluster', 'Describe --topic orders', 'Describe --group billing', 'Read --topic _schemas'],
    pages: ['/overview', '/groups', '/schemas', '/nodes', '/access'],
  },
  nobody: { acls: [], pages: ['/topics'] },
} as const;
/** The administrator has most buttons, and each is followed by a wait. */
const ADMIN_WINDOWS = 3;
const SCREENS = [
  [1_280, 'light'],
  [1_280, 'dark'],
  [390, 'light'],
  [390, 'dark'],
] as const;

async function fill(chronik: Chronik): Promise<void> {
  const acls = Object.entries(USERS).flatMap(([user, { acls: own }]) =>
    own.map((acl) => `acl add --principal User:${user} --operation ${acl}`),
  );
  await Promise.all([
    ...acls.map((words) => command(chronik, words)),
    ...['orders', 'payroll'].map(async (topic) => {
      await command(chronik, `produce ${topic}`, '{"id":1}\n{"id":2}\n{"id":3}\n{"id":4}\n');
      await command(chronik, `group reset-offsets billing --topic ${topic} --to-offset 1`);
    }),
  ]);
  const registered = await fetch(`${chronik.consoleUrl}/subjects/orders-value/versions`, {
    method: 'POST',
    headers: { authorization: `Basic ${btoa('admin:admin')}`, 'content-type': 'application/json' },
    body: JSON.stringify({ schema: '"string"' }),
  });
  assert.ok(registered.ok);
}

async function savePictures({ pictures }: Stage, view: View, name: string): Promise<void> {
  if (pictures === undefined) return;
  for (const [width, colorScheme] of [...SCREENS].reverse()) {
    await view.page.setViewportSize({ width, height: 844 });
    await view.page.emulateMedia({ colorScheme });
    await savePicture(view, pictures, `${name}-${colorScheme}`, width);
  }
}

export const roles: Check = {
  name: 'every page and button works for an administrator, and others are offered and told only what their ACLs allow',
  async run(stage) {
    await using chronik = await Chronik.start({
      topics: ['orders', 'payroll'],
      consolePort: 0,
      settings: await withLogins(['admin', ...Object.keys(USERS)]),
    });
    await fill(chronik);
    await using views = new AsyncDisposableStack();
    const arrive = async (username: string): Promise<Visitor> => {
      const view = await View.open(stage.browser, chronik.consoleUrl!, { login: { username, password: username } });
      views.defer(() => view.close());
      view.page.setDefaultTimeout(PATIENCE_MS);
      const visitor = new Visitor(view, username === 'admin' ? undefined : 'payroll');
      await view.show('/');
      return visitor;
    };
    const admin = await arrive('admin');
    const pages = await admin.offeredPages();
    assert.ok(pages.length > 10, `the navigation has only ${pages}`);
    const places = [...pages, ...DETAILS];

    const tour = async (name: string, visitor: Visitor, route = places): Promise<string[]> => {
      const offered = await visitor.offeredPages();
      const failures: string[] = [];
      for (const place of route) {
        const isRefused = await visitor.open(place);
        if (name !== 'admin') await savePictures(stage, visitor.view, `roles-${name}${place}`);
        // Every user begins somewhere, so the list of topics is offered also if it is refused.
        const mayBeRefused = name !== 'admin' && (!offered.includes(place) || offered.length === 1);
        if (isRefused && !mayBeRefused) failures.push(`${name}: ${place} is offered, but refused`);
        if (!isRefused && pages.includes(place) && !offered.includes(place))
          failures.push(`${name}: ${place} works, but is not offered`);
        if (!isRefused) await visitor.tryEverything(offered);
        failures.push(...(await visitor.findings()).map((finding) => `${name} at ${place}: ${finding}`));
      }
      // An open page would keep asking the server while the others are on their tours.
      await visitor.view.page.goto('about:blank');
      return failures;
    };
    const others = Object.entries(USERS).map(async ([name, { pages: expected }]) => {
      const visitor = await arrive(name);
      const { page } = visitor.view;
      assert.equal(await page.locator('header nav [aria-current]').getAttribute('href'), `#${expected[0]}`, name);
      const offered = await visitor.offeredPages();
      assert.deepEqual(
        expected.filter((place) => !offered.includes(place)),
        [],
        `pages that ${name} lacks`,
      );
      await page.keyboard.press('Control+k');
      await visitor.view.settled();
      const jumps = await page.locator('[role="option"]:has(small:empty)').count();
      assert.equal(jumps, offered.length, `pages in the palette of ${name}`);
      assert.deepEqual(await visitor.findings(), []);
      await page.keyboard.press('Escape');
      return [visitor, await tour(name, visitor)] as const;
    });
    const shares = Array.from({ length: ADMIN_WINDOWS }, async (_, share) => {
      const route = places.filter((_place, at) => at % ADMIN_WINDOWS === share);
      return tour('admin', share === 0 ? admin : await arrive('admin'), route);
    });
    const [ofAdmin, ofOthers] = await Promise.all([Promise.all(shares), Promise.all(others)]);
    assert.deepEqual([...ofAdmin.flat(), ...ofOthers.flatMap(([, failures]) => failures)], []);

    const { view } = ofOthers.at(-1)![0];
    await view.show('/topics/orders');
    assert.deepEqual(await view.accessibility(), []);
    const grant = (await view.page.locator('.refusal code').textContent())!;
    // The administrator of this check uses the listener without logins.
    await command(chronik, grant.replace(/^chronik | -b \S+/g, ''));
    await view.page.reload();
    await view.page.getByRole('tab', { name: 'Partitions', selected: true }).waitFor();
  },
};
