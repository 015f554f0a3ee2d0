import { Chronik } from '../../../../src/server/index.ts';
import { type Check, savePicture, visit } from '../check.ts';

export const acls: Check = {
  name: 'a preset creates the ACLs of a consumer, and the check names the ACL that decides',
  async run(stage) {
    await using chronik = await Chronik.start({
      topics: ['orders'],
      consolePort: 0,
      settings: {
        listeners: 'SASL_PLAINTEXT://127.0.0.1:0',
        'sasl.enabled.mechanisms': 'PLAIN',
        'sasl.jaas.config': 'org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="admin";',
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:admin',
      },
    });
    await visit(
      { ...stage, url: chronik.consoleUrl! },
      '/access?tab=acls',
      async (view) => {
        const { page } = view;
        const dialog = page.getByRole('dialog');
        await page.getByRole('button', { name: 'Grant access' }).click();
        await dialog.getByLabel('User', { exact: true }).fill('alice');
        await dialog.getByLabel('Topics', { exact: true }).fill('orders');
        await dialog.getByLabel('Groups', { exact: true }).fill('billing');
        await dialog.getByLabel('Also read schemas').check();
        await dialog.getByText('alice may read the topic _schemas').waitFor();
        if (stage.pictures !== undefined) await savePicture(view, stage.pictures, '/access-preset', 1_280);
        await dialog.getByRole('button', { name: 'Create ACLs' }).click();
        await page.getByRole('cell', { name: 'Group billing', exact: true }).waitFor();

        await page.getByRole('button', { name: 'Check access' }).click();
        await dialog.getByLabel('User', { exact: true }).fill('alice');
        await dialog.getByLabel('Name', { exact: true }).fill('orders');
        await dialog.getByLabel('Operation').selectOption('Write');
        await dialog.getByText('alice may not write to the topic orders, because no ACL allows it').waitFor();
        await dialog.getByLabel('Operation').selectOption('Describe');
        await dialog.getByText('Deciding ACL: alice may read the topic orders').waitFor();
      },
      { login: { username: 'admin', password: 'admin' } },
    );
  },
};
