import { until } from '../../../../test/support/system/expect.ts';
import { ask } from '../api.ts';
import { type Check, visit } from '../check.ts';

/** For a process to start, join and catch up, also on a busy machine. */
const RECOVERY_MS = 90_000;

export const failover: Check = {
  name: 'a node fails while its cluster is on the screen',
  async run(stage) {
    // A cluster with stopped groups is not healthy.
    for (const { group } of (await ask(stage, 'GET', '/_api/groups?problems=true&state=EMPTY')).groups)
      await ask(stage, 'DELETE', `/_api/groups/${encodeURIComponent(group)}`);
    const victim = stage.cluster.nodes[2]!;
    await visit(stage, '/', async ({ page }) => {
      await victim.kill();
      await page.getByText(`Node ${victim.id} does not respond`).first().waitFor();
      const settings = `${stage.url}/_api/settings?type=broker&name=${victim.id}`;
      const isDown = async (): Promise<boolean> =>
        (await (await fetch(settings)).text()).includes(`Node ${victim.id} is down`);
      await until(RECOVERY_MS, 'the settings say that the node is down', isDown);
      victim.launch();
      await page.getByText('The cluster is healthy').waitFor({ timeout: RECOVERY_MS });
    });
    await visit(stage, '/nodes', ({ page }) => page.getByRole('heading', { name: 'Balancer' }).waitFor());
  },
};
