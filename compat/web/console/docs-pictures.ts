// node compat/web/console/docs-pictures.ts [URL]: takes the pictures of docs/console.md anew, from the console at this address, or from an
// own server after two minutes with some traffic.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { KafkaClient, sendRecords } from '../../../src/client/index.ts';
import { repositoryRoot } from '../../../test/support/system/paths.ts';
import { pictureOf, startBrowser, View } from './browser.ts';
import { startExampleServer } from './example-server.ts';

const TRAFFIC_MS = 120_000;
const RATES_MS = 8_000;
/** Interval at which the lag of a group is sampled while it is shown. */
const LOOK_MS = 10_000;
/** Address and what must be there before the picture is taken. */
const PLACES = {
  overview: ['/', 'Connections'],
  messages: ['/topics/orders?partition=0&offset=470&columns=status,customer.country', 'Actions'],
  group: ['/groups/reports', 'Records per second'],
} as const;

async function produce(port: number, signal: AbortSignal): Promise<void> {
  const kafka = new KafkaClient([{ host: '127.0.0.1', port }], 'shop');
  for (; !signal.aborted; await sleep(250)) {
    const count = 30 + Math.round(20 * Math.sin(performance.now() / 9_000));
    const records = Array.from({ length: count }, (_, at) => ({
      value: Buffer.from(`10.0.0.${at} GET /articles/${at} 200 12ms`),
      timestamp: Date.now(),
    }));
    await sendRecords(kafka, { topic: 'web-logs', partition: count % 4 }, records);
  }
  kafka.close();
}

async function takePictures(url: string): Promise<void> {
  const folder = join(repositoryRoot, 'docs/images');
  mkdirSync(folder, { recursive: true });
  const browser = await startBrowser();
  for (const [name, [place, content]] of Object.entries(PLACES)) {
    const view = await View.open(browser, url, { height: 860 });
    await view.show(place);
    await view.page.getByText(content).first().waitFor();
    // Rates are known at the second look.
    await sleep(RATES_MS);
    await view.settled();
    writeFileSync(join(folder, `${name}.webp`), await pictureOf(view.page));
    await view.close();
  }
  await browser.close();
}

const [url] = process.argv.slice(2);
if (url !== undefined) await takePictures(url);
else {
  const server = await startExampleServer();
  const ending = new AbortController();
  try {
    const traffic = produce(Number(server.bootstrap.split(':')[1]), ending.signal);
    for (const startMs = performance.now(); performance.now() - startMs < TRAFFIC_MS; await sleep(LOOK_MS))
      await fetch(`${server.url}/_api/groups/reports`);
    await takePictures(server.url);
    ending.abort();
    await traffic;
  } finally {
    ending.abort();
    await server.stop();
  }
}
