import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { KafkaClient, sendRecords } from '../../../../src/client/index.ts';
import { Chronik } from '../../../../src/server/index.ts';
import { temporaryDirectory } from '../../../../test/support/system/temporary.ts';
import { type Check, visit } from '../check.ts';

export const iceberg: Check = {
  name: 'the Iceberg page shows the rows of a table, a catalog URL that works, and the lag and error when the store fails',
  async run(stage) {
    using cleanUp = new DisposableStack();
    const folder = cleanUp.adopt(temporaryDirectory('iceberg'), (each) => each.remove());
    await using chronik = await Chronik.start({
      topics: [{ name: 'orders', configs: { 'iceberg.enable': true, 'iceberg.commit.interval.ms': 1_000 } }],
      consolePort: 0,
      settings: { 'object.store.url': folder.path, 'remote.log.storage.system.enable': true },
    });
    const kafka = cleanUp.adopt(new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]), (each) => each.close());
    const send = (...values: string[]) => {
      const records = values.map((value) => ({ value: Buffer.from(value), timestamp: Date.now() }));
      return sendRecords(kafka, { topic: 'orders', partition: 0 }, records);
    };
    await send('{"id":1}', '{"id":2}', 'no JSON');
    const own = { ...stage, url: chronik.consoleUrl! };

    await visit(own, '/', async ({ page }) => {
      await page.getByRole('navigation').getByRole('link', { name: 'Iceberg' }).click();
      const row = page.getByRole('row', { name: /^orders/ });
      await row.getByRole('cell', { name: '3', exact: true }).waitFor();
      const url = await page.getByText(/^http.*\/iceberg$/).textContent();
      assert.equal((await fetch(`${url}/v1/namespaces/chronik/tables/orders`)).status, 200);

      // A file in place of the store's folder.
      const obstacle = join(folder.path, 'iceberg');
      rmSync(obstacle, { recursive: true, maxRetries: 3 });
      writeFileSync(obstacle, '');
      await send('{"id":4}', '{"id":5}');
      await row.getByText('failing').waitFor();
      await row.getByRole('cell', { name: /^2 \(.+\)$/ }).waitFor();
      await page
        .getByRole('alert')
        .filter({ hasText: /^orders: Cannot write .*is a file/ })
        .waitFor();
      const age = row.locator('time');
      // After its first minute, the age changes only once a minute.
      await age.filter({ hasNotText: (await age.textContent())! }).waitFor({ timeout: 80_000 });
    });

    const phone = { width: 390, height: 844, theme: 'dark' } as const;
    await visit(own, '/iceberg', ({ page }) => page.getByRole('alert').waitFor(), phone);
  },
};
