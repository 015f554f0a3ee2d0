import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Check, visit } from '../check.ts';

/** Nodes sample every 30 s, and the chart leaves out the last ten seconds. The other checks take longer. */
const SAMPLED_MS = 60_000;

export const lagHistory: Check = {
  name: 'the first look at a group shows its lag from before',
  async run(stage) {
    await sleep(Math.max(0, SAMPLED_MS - performance.now()));
    const answer = await fetch(`${stage.url}/_api/groups/reports/lag`);
    const { lag, partitions } = (await answer.json()) as { lag: number[]; partitions: { lag: (number | null)[] }[] };
    assert.equal(
      partitions[0]!.lag[0],
      null,
      'the first sample is one of the nodes, which record no single partitions',
    );
    assert.ok(lag[0]! >= 1_920 && lag[0]! <= lag.at(-1)!, `the lag is ${lag.join()}`);
    await visit(stage, '/groups/reports', async ({ page }) => {
      await page.getByRole('list', { name: 'Lag', exact: true }).waitFor();
      assert.equal(await page.getByText('measuring…').count(), 0);
    });
  },
};
