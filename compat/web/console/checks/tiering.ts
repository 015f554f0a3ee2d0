import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { changeSettings, KafkaClient, ResourceType, sendRecords } from '../../../../src/client/index.ts';
import { Chronik } from '../../../../src/server/index.ts';
import { temporaryDirectory } from '../../../../test/support/system/temporary.ts';
import { type Check, savePicture, visit } from '../check.ts';

export const tiering: Check = {
  name: 'a tiered topic shows its recovery point, that it has caught up, and the error of a store that fails',
  async run(stage) {
    using cleanUp = new DisposableStack();
    const folder = cleanUp.adopt(temporaryDirectory('tiering'), (each) => each.remove());
    await using chronik = await Chronik.start({
      topics: [
        { name: 'archive', partitions: 2, configs: { 'remote.storage.enable': true, 'remote.copy.interval.ms': -1 } },
      ],
      consolePort: 0,
      settings: {
        'object.store.url': folder.path,
        'remote.log.storage.system.enable': true,
        'remote.log.manager.task.interval.ms': 100,
      },
    });
    const kafka = cleanUp.adopt(new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]), (each) => each.close());
    const record = { value: Buffer.from('old'), timestamp: Date.now() - 7_500_000 };
    await sendRecords(kafka, { topic: 'archive', partition: 1 }, [record]);

    await visit({ ...stage, url: chronik.consoleUrl! }, '/topics', async (view) => {
      const { page } = view;
      await page.getByText('tiered', { exact: true }).waitFor();
      await view.show('/topics/archive?tab=tiering');
      await page.getByRole('cell', { name: '2 h ago' }).waitFor();

      const resource = { resourceType: ResourceType.Topic, resourceName: 'archive' };
      await changeSettings(kafka, resource, [['remote.copy.interval.ms', '1000']], []);
      await page.getByRole('definition').getByText('up to date').waitFor();

      // A file in place of the store's folder.
      const obstacle = join(folder.path, 'topics');
      rmSync(obstacle, { recursive: true });
      writeFileSync(obstacle, '');
      await sendRecords(kafka, { topic: 'archive', partition: 0 }, [record]);
      await page.getByRole('alert').getByText('Last error').waitFor();
      if (stage.pictures !== undefined) await savePicture(view, stage.pictures, '/tiering-failing', 1_280);

      await view.show('/topics/archive?tab=partitions');
      const table = page.getByRole('region', { name: 'Partitions' });
      await table.getByText('On disk from').waitFor();
      assert.ok(await table.evaluate((box) => box.scrollWidth <= box.clientWidth), 'all columns are in sight');
    });
  },
};
