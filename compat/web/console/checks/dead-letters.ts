import assert from 'node:assert/strict';
import { changeSettings, KafkaClient, ResourceType, sendRecords } from '../../../../src/client/index.ts';
import { Chronik } from '../../../../src/server/index.ts';
import { WireClient } from '../../../../test/support/wire-client.ts';
import { joinShareGroup } from '../../../../test/web/console/support/groups.ts';
import { type Check, savePicture, visit } from '../check.ts';

const REJECT = 3;

export const deadLetters: Check = {
  name: 'a share group shows the dead letters that wait, until they are sent back',
  async run(stage) {
    await using chronik = await Chronik.start({
      topics: ['email-jobs', { name: 'dlq.email-jobs', configs: { 'errors.deadletterqueue.group.enable': true } }],
      consolePort: 0,
    });
    using cleanUp = new DisposableStack();
    const kafka = cleanUp.adopt(new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]), (each) => each.close());
    const wire = cleanUp.adopt(await WireClient.connect(chronik.port), (each) => each.close());
    const settings = { 'share.auto.offset.reset': 'earliest', 'errors.deadletterqueue.topic.name': 'dlq.email-jobs' };
    const resource = { resourceType: ResourceType.Group, resourceName: 'mailers' };
    await changeSettings(kafka, resource, Object.entries(settings), []);
    const job = { value: Buffer.from('job'), timestamp: Date.now() };
    await sendRecords(kafka, { topic: 'email-jobs', partition: 0 }, Array(12).fill(job));
    const consumer = await joinShareGroup(wire, 'mailers', 'email-jobs');
    await consumer.fetch({ maxWaitMs: 5_000 });
    assert.equal(await consumer.acknowledge([[0, 11, REJECT]]), 0);

    await visit({ ...stage, url: chronik.consoleUrl! }, '/groups', async (view) => {
      const { page } = view;
      const topic = page.getByRole('link', { name: 'email-jobs' });
      assert.equal(await topic.evaluate((link) => link.getClientRects().length), 1, 'a short name has one line');
      await view.show('/groups/mailers');
      const finding = page.getByText('12 dead letters wait in dlq.email-jobs');
      await finding.waitFor();
      assert.equal(await page.getByText('No lag.', { exact: true }).count(), 0);
      if (stage.pictures !== undefined) await savePicture(view, stage.pictures, '/dead-letters', 1_280);
      await page.getByRole('button', { name: 'Send dead letters back' }).click();
      await page.getByLabel('Also send unchecked copies').check();
      await page.getByText('redrive mailers --unchecked').waitFor();
      await page.getByRole('button', { name: 'Send back' }).click();
      await finding.waitFor({ state: 'detached' });
    });
  },
};
