import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import type { Browser, Locator, Page } from 'playwright-core';
import type { Cluster } from '../../../test/support/system/cluster.ts';
import { pictureOf, View } from './browser.ts';

/** How long a check waits for something that must appear. */
export const PATIENCE_MS = 20_000;

export interface Stage {
  readonly browser: Browser;
  readonly cluster: Cluster;
  /** Of the console of node 1. */
  readonly url: string;
  /** Folder for pictures of what was checked; undefined: none are made. */
  readonly pictures: string | undefined;
}

/** What a user does on a page. */
export interface Check {
  readonly name: string;
  run(stage: Stage): Promise<void>;
}

/** The list of records of a topic. */
export function recordsOf(page: Page): Locator {
  return page.getByRole('region', { name: 'Records', exact: true });
}

/** Named after the place, such as `topics-orders-1280.webp`. */
export async function savePicture({ page }: View, folder: string, place: string, width: number): Promise<void> {
  const name = place.replaceAll(/[^\w.-]+/g, '-').replaceAll(/^-|-$/g, '') || 'overview';
  writeFileSync(`${folder}/${name}-${width}.webp`, await pictureOf(page));
}

/** Opens a page at `place`, and fails afterwards if the browser or axe complained. */
export async function visit(
  { browser, url, pictures }: Stage,
  place: string,
  work: (view: View) => Promise<void> = () => Promise.resolve(),
  options: Parameters<typeof View.open>[2] = {},
): Promise<void> {
  const view = await View.open(browser, url, options);
  view.page.setDefaultTimeout(PATIENCE_MS);
  try {
    await view.show(place);
    await work(view);
    if (pictures !== undefined) await savePicture(view, pictures, place, options.width ?? 1_280);
    assert.deepEqual([...view.complaints, ...(await view.accessibility())], [], `complaints about ${place}`);
  } finally {
    await view.close();
  }
}
