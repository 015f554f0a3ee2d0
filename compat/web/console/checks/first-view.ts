import assert from 'node:assert/strict';
import type { Browser } from 'playwright-core';
import { expectWithin } from '../../../../test/support/system/machine.ts';
import { View } from '../browser.ts';
import { type Check, PATIENCE_MS } from '../check.ts';

/** The first view may take 300 ms: this much processor time of the page's thread, and the rest for the server and the network. */
const WORK_MS_MAX = 200;
/** The median counts. */
const VIEWS = 5;

/** Runs in the browser. A locator would load Playwright's own script into the page, whose time would count too. */
const UNTIL_SHOWN = `new Promise((resolve, reject) => {
  const look = () => document.querySelector('main .stats') && requestAnimationFrame(() => setTimeout(resolve));
  new MutationObserver(look).observe(document, { childList: true, subtree: true });
  look();
  setTimeout(() => reject(new Error('the overview does not appear')), ${PATIENCE_MS});
})`;

/** Processor time until the overview is painted, in a browser context of its own. */
async function workMsOfView(browser: Browser, url: string): Promise<number> {
  const view = await View.open(browser, url);
  try {
    const inspector = await view.page.context().newCDPSession(view.page);
    await inspector.send('Performance.enable', { timeDomain: 'threadTicks' });
    await view.page.goto(url);
    const { exceptionDetails } = await inspector.send('Runtime.evaluate', {
      expression: UNTIL_SHOWN,
      awaitPromise: true,
    });
    assert.equal(exceptionDetails?.exception?.description, undefined);
    const { metrics } = await inspector.send('Performance.getMetrics');
    return Math.round(metrics.find(({ name }) => name === 'TaskDuration')!.value * 1_000);
  } finally {
    await view.close();
  }
}

export const firstView: Check = {
  name: `the first view needs at most ${WORK_MS_MAX} ms of a browser that has nothing in its cache`,
  async run({ browser, url }) {
    const times: number[] = [];
    for (let view = 0; view < VIEWS; view++) times.push(await workMsOfView(browser, url));
    process.stdout.write(`  first views: ${times.join(', ')} ms\n`);
    const workMs = times.toSorted((a, b) => a - b)[VIEWS >> 1]!;
    assert.ok(workMs > 0, 'the browser measures no processor time');
    expectWithin(workMs, WORK_MS_MAX, `it took ${workMs} ms`);
  },
};
