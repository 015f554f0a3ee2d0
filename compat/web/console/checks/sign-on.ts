import assert from 'node:assert/strict';
import { ADMIN_PASSWORD, Site } from '../../../../test/support/sign-on/site.ts';
import { View } from '../browser.ts';
import { type Check, PATIENCE_MS, type Stage, savePicture } from '../check.ts';

const DAY_MS = 86_400_000;
const SCREENS = [
  [390, 'dark'],
  [1_280, 'light'],
] as const;

async function openLoginPage({ browser }: Stage, site: Site): Promise<View> {
  const view = await View.open(browser, site.url);
  view.page.setDefaultTimeout(PATIENCE_MS);
  await view.page.goto(`${site.url}#/topics/orders`);
  await view.page.getByRole('heading', { name: 'Sign in to Chronik' }).waitFor();
  return view;
}

async function signOn({ page }: View, account: string): Promise<void> {
  await page.getByRole('link', { name: 'Sign in with Example ID' }).click();
  await page.getByLabel('Account').fill(account);
  await page.getByRole('button', { name: 'Continue' }).click();
}

async function looks({ pictures }: Stage, view: View): Promise<void> {
  for (const [width, colorScheme] of SCREENS) {
    await view.page.setViewportSize({ width, height: 844 });
    await view.page.emulateMedia({ colorScheme });
    assert.deepEqual([...view.complaints, ...(await view.accessibility())], []);
    assert.ok(await view.page.evaluate('document.documentElement.scrollWidth <= innerWidth'));
    if (pictures !== undefined) await savePicture(view, pictures, `login-${colorScheme}`, width);
  }
}

async function withPassword(stage: Stage, site: Site): Promise<void> {
  const view = await openLoginPage(stage, site);
  const { page } = view;
  const signIn = async (password: string): Promise<void> => {
    await page.getByLabel('User name').fill('admin');
    await page.getByLabel('Password').fill(password);
    await page.getByRole('button', { name: 'Sign in' }).click();
  };
  await looks(stage, view);
  await signIn('wrong');
  await page.getByText('The name or the password is wrong.').waitFor();
  await signIn(ADMIN_PASSWORD);
  await page.getByRole('heading', { name: 'orders' }).waitFor();
  const [cookie] = await page.context().cookies();
  assert.deepEqual([cookie!.path, cookie!.httpOnly, cookie!.sameSite], ['/kafka', true, 'Strict']);
  await page.evaluate("for (const key of ['filters', 'sql.history']) localStorage['chronik.' + key] = '[]'");
  await page.getByRole('button', { name: 'Sign out' }).click();
  await page.getByLabel('User name').waitFor();
  assert.deepEqual(await page.evaluate('Object.keys(localStorage).sort()'), ['chronik.theme', 'chronik.time-zone']);
  assert.deepEqual(await page.context().cookies(), []);
  await page.context().addCookies([cookie!]);
  await page.reload();
  await page.getByText('Your session has ended.').waitFor();
  await view.close();
}

async function withProvider(stage: Stage, site: Site): Promise<void> {
  const view = await openLoginPage(stage, site);
  const { page } = view;
  const { provider } = site;
  await page.getByRole('link', { name: 'Sign in with Example ID' }).click();
  await page.getByLabel('Account').waitFor();
  await page.goto(`${site.url}_session/callback?code=x&state=wrong`);
  await page.getByText(/wrong state/).waitFor();

  provider.forge = (claims) => provider.sign({ ...claims, groups: ['operators'] }, 'other');
  await signOn(view, 'ada');
  await page.getByText(/Single sign-on failed: .*signature/).waitFor();
  provider.forge = undefined;
  if (stage.pictures !== undefined) await savePicture(view, stage.pictures, 'login-failed', 1_280);

  // The provider remembers the user from here on.
  await page.getByRole('link', { name: 'Sign in with Example ID' }).click();
  await page.getByRole('heading', { name: 'orders' }).waitFor();
  await page.getByRole('region', { name: 'Signed in as' }).getByText('Ada Lovelace').waitFor();
  await view.settled();
  if (stage.pictures !== undefined) await savePicture(view, stage.pictures, 'signed-in', 1_280);
  const complaints = view.complaints.filter(
    (each) => !each.startsWith(`a request to another host: ${provider.issuer}`),
  );
  assert.deepEqual([...complaints, ...(await view.accessibility())], []);

  site.aheadMs = DAY_MS;
  await page.evaluate("location.hash = '#/topics'");
  await page.getByText('Your session has ended.').waitFor();
  site.aheadMs = 0;
  await view.close();
}

export const signOnCheck: Check = {
  name: 'users sign in with a password or a provider, behind a proxy, until they sign out or the session expires',
  async run(stage) {
    await using site = await Site.start(1);
    await site.acl('Group:billing', 'Read', 'orders');
    await withPassword(stage, site);
    await withProvider(stage, site);
  },
};
