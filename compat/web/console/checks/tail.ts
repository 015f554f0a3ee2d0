import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { KafkaClient, sendRecords } from '../../../../src/client/index.ts';
import { type Check, recordsOf, visit } from '../check.ts';

const PER_SECOND = 5_000;
const BATCHES_PER_SECOND = 10;
const WATCHED_MS = 5_000;
/** A page that answers later feels frozen. */
const ANSWER_MS_MAX = 1_500;

async function produce(port: number, signal: AbortSignal): Promise<number> {
  const kafka = new KafkaClient([{ host: '127.0.0.1', port }], 'console-check');
  const startMs = performance.now();
  let sent = 0;
  while (!signal.aborted) {
    const records = Array.from({ length: PER_SECOND / BATCHES_PER_SECOND }, (_, at) => ({
      value: Buffer.from(JSON.stringify({ number: sent + at, text: 'a record of a live topic' })),
      timestamp: Date.now(),
    }));
    await sendRecords(kafka, { topic: 'web-logs', partition: 0 }, records);
    sent += records.length;
    await sleep(Math.max(0, (sent * 1_000) / PER_SECOND - (performance.now() - startMs)));
  }
  kafka.close();
  return (sent * 1_000) / (performance.now() - startMs);
}

export const tail: Check = {
  name: `a topic with ${PER_SECOND} records a second is followed live, and the page says how many are left out`,
  async run(stage) {
    const ending = new AbortController();
    const load = produce(stage.cluster.nodes[0]!.address.kafkaPort, ending.signal);
    try {
      await visit(stage, '/topics/web-logs?start=live', async ({ page }) => {
        const records = recordsOf(page);
        await records.getByRole('row').nth(1).waitFor();
        const texts = new Set<string>();
        let slowestMs = 0;
        for (const endMs = performance.now() + WATCHED_MS; performance.now() < endMs;) {
          const askedMs = performance.now();
          texts.add((await records.textContent()) ?? '');
          slowestMs = Math.max(slowestMs, performance.now() - askedMs);
          await page.waitForTimeout(250);
        }
        await page.getByText(/^[\d,]+ not shown$/).waitFor();
        assert.ok(texts.size > 3, `the list changed ${texts.size} times`);
        assert.ok(slowestMs < ANSWER_MS_MAX, `the page did not answer for ${Math.round(slowestMs)} ms`);
      });
    } finally {
      ending.abort();
    }
    const perSecond = await load;
    assert.ok(perSecond > PER_SECOND * 0.8, `only ${Math.round(perSecond)} records a second were sent`);
  },
};
