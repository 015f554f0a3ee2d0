import assert from 'node:assert/strict';
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import type { Locator } from 'playwright-core';
import { KafkaClient, sendRecords } from '../../../../src/client/index.ts';
import { type Check, recordsOf, type Stage, visit } from '../check.ts';

const TOPIC = 'payments.dead-letters';
const OPEN = '/topics/orders?partition=0&offset=400';
/** Of the height of the screen, from the first line of an open record's value on. */
const VALUE_SHARE_MIN = 0.4;

const isCut = (cells: Locator): Promise<boolean> =>
  cells.evaluateAll((all) => all.some((cell) => cell.scrollWidth > cell.clientWidth));

export const messages: Check = {
  name: 'fields become columns, an open record shows its value first, and uncommitted records explain themselves',
  async run(stage) {
    await columns(stage);
    await openRecord(stage, { width: 1_280, height: 800, theme: 'dark' });
    await openRecord(stage, { width: 390, height: 844, theme: 'light' });
    await longValues(stage);
    await uncommitted(stage);
  },
};

function columns(stage: Stage): Promise<void> {
  return visit(stage, '/topics/orders', async (view) => {
    const { page } = view;
    const headings = (): Promise<string[]> => recordsOf(page).locator('th').allTextContents();
    await page.getByRole('button', { name: 'Columns' }).click();
    for (const name of ['id', 'customer.country']) await page.getByRole('checkbox', { name, exact: true }).check();
    await page.getByRole('button', { name: 'Done' }).click();
    await recordsOf(page).getByRole('cell', { name: '9007199254743992', exact: true }).waitFor();
    assert.equal(await isCut(recordsOf(page).locator('td.time, td.cell')), false, 'times and fields are complete');

    await view.show('/topics/payments');
    assert.deepEqual((await headings()).slice(4), ['Value'], 'another topic has its own columns');
    await view.show(OPEN);
    await page.getByRole('article').getByRole('button', { name: '"status"' }).click();
    await recordsOf(page).getByRole('columnheader', { name: 'status' }).waitFor();
    assert.equal(new URLSearchParams(page.url().split('?')[1]).get('columns'), 'id,customer.country,status');
  });
}

function openRecord(stage: Stage, screen: { width: number; height: number; theme: 'light' | 'dark' }): Promise<void> {
  return visit(
    stage,
    OPEN,
    async ({ page }) => {
      const { y } = (await page.getByRole('article').locator('pre.json').boundingBox())!;
      assert.ok(y < screen.height * (1 - VALUE_SHARE_MIN), `the value begins at ${y} of ${screen.height} pixels`);
      assert.equal(await isCut(page.locator('td.time')), false, 'times are complete');
    },
    screen,
  );
}

/** Lists get the far end of a value only while its fields are wanted. */
async function longValues(stage: Stage): Promise<void> {
  const kafka = new KafkaClient(
    [{ host: '127.0.0.1', port: stage.cluster.nodes[0]!.address.kafkaPort }],
    'console-check',
  );
  const send = (field: string) =>
    sendRecords(kafka, { topic: TOPIC, partition: 0 }, [
      { value: Buffer.from(JSON.stringify({ padding: 'x'.repeat(1_000), [field]: 1 })), timestamp: Date.now() },
    ]);
  try {
    await visit(stage, `/topics/${TOPIC}`, async (view) => {
      const { page } = view;
      const choice = (name: string): Locator => page.getByRole('checkbox', { name, exact: true });
      const connected = page.waitForResponse(/\/tail\?.*maxLength=600$/);
      await page.goto(`${page.url()}?start=live`);
      await connected;
      await send('early');
      await recordsOf(page).waitFor();
      const widened = page.waitForResponse(/\/tail\?.*maxLength=10000$/);
      await page.getByRole('button', { name: 'Columns' }).click();
      await widened;
      await send('late');
      await choice('late').waitFor();
      assert.equal(await choice('early').count(), 0);
      await page.keyboard.press('Escape');
      assert.equal(await recordsOf(page).locator('td.value').count(), 2, 'Live keeps its rows, each once');

      await view.show(`/topics/${TOPIC}`);
      await page.getByRole('button', { name: 'Columns' }).click();
      await choice('early').waitFor();
    });
  } finally {
    kafka.close();
  }
}

async function uncommitted(stage: Stage): Promise<void> {
  const brokers = [`127.0.0.1:${stage.cluster.nodes[0]!.address.kafkaPort}`];
  const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING });
  const producer = kafka.producer({ transactionalId: 'checkout', createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  const transaction = await producer.transaction();
  try {
    const [sent] = await transaction.send({ topic: TOPIC, messages: [{ value: 'undecided' }] });
    await visit(stage, `/topics/${TOPIC}?partition=0&offset=${sent!.baseOffset}`, async ({ page }) => {
      await page.getByRole('article').getByText('in or behind an open transaction').waitFor();
      await page.getByText('holds back 1 record (').waitFor();
      const row = recordsOf(page).getByText('undecided');
      assert.equal(await row.count(), 0);
      await page.getByRole('button', { name: 'Show uncommitted records' }).click();
      await row.waitFor();
      assert.equal(await page.locator('tr.held').count(), 1);

      // The note is up to ten seconds older than the list.
      await page.route('**/held', (route) =>
        route.fulfill({ json: { partitions: [{ partition: 0, offset: 0, records: 5 }] } }),
      );
      await page.getByRole('button', { name: 'Refresh' }).click();
      await page.getByText('holds back 5 records').waitFor();
      assert.equal(await page.locator('tr.held').count(), 5);
      await page.getByRole('button', { name: 'Show only committed records' }).click();
      await row.waitFor({ state: 'detached' });
      assert.equal(await page.locator('tr.held').count(), 0, 'records that were read as committed are not marked');
    });
  } finally {
    await transaction.abort();
    await producer.disconnect();
  }
}
