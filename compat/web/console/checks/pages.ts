import assert from 'node:assert/strict';
import { View } from '../browser.ts';
import { type Check, PATIENCE_MS, savePicture } from '../check.ts';

const MORE = ['/topics/orders', '/topics/orders?tab=partitions', '/topics/orders?tab=consumers', '/groups/shipping'];
const SCREENS = [
  { width: 1_280, height: 900, theme: 'light' },
  { width: 390, height: 844, theme: 'dark' },
] as const;

/** The addresses of the navigation. */
async function navigation({ page }: View): Promise<string[]> {
  const links = page.locator('header nav a');
  await links.first().waitFor({ state: 'attached' });
  return links.evaluateAll((all) => all.map((each) => (each.getAttribute('href') ?? '').slice(1)));
}

export const pages: Check = {
  name: 'every page opens, on wide and narrow screens',
  async run({ browser, url, pictures }) {
    const failures: string[] = [];
    for (const screen of SCREENS) {
      const view = await View.open(browser, url, screen);
      view.page.setDefaultTimeout(PATIENCE_MS);
      await view.show('/');
      const places = await navigation(view);
      assert.ok(places.length > 3, `the navigation has ${places.length} pages`);
      for (const place of [...places, ...MORE]) {
        await view.show(place);
        const alerts = await view.page.getByRole('alert').allTextContents();
        const found = [...alerts, ...view.complaints.splice(0), ...(await view.accessibility())];
        failures.push(...found.map((each) => `${place} at ${screen.width}: ${each}`));
        if (pictures !== undefined) await savePicture(view, pictures, place, screen.width);
      }
      await view.close();
    }
    assert.deepEqual(failures, []);
  },
};
