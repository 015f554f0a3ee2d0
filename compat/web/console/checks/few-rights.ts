import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Chronik } from '../../../../src/server/index.ts';
import { repositoryRoot } from '../../../../test/support/system/paths.ts';
import { temporaryDirectory } from '../../../../test/support/system/temporary.ts';
import { View } from '../browser.ts';
import { type Check, PATIENCE_MS, savePicture } from '../check.ts';

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
const SCHEMA = 'syntax = "proto3"; message Order { string secret_field = 1; }';

export const fewRights: Check = {
  name: 'a user who may only read one topic sees its page, and a record for a topic with a schema begins with a sample',
  async run({ browser, pictures }) {
    await using chronik = await Chronik.start({
      topics: ['orders'],
      consolePort: 0,
      settings: {
        listeners: 'SASL_PLAINTEXT://127.0.0.1:0',
        'sasl.enabled.mechanisms': 'PLAIN',
        'sasl.jaas.config': `${PLAIN} user_admin="admin" user_alice="alice";`,
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:admin',
      },
    });
    using cleanUp = new DisposableStack();
    const folder = cleanUp.adopt(temporaryDirectory('rights'), (each) => each.remove());
    const command = (user: string, words: string) => {
      const file = join(folder.path, user);
      const login = `sasl.mechanism=PLAIN\nsasl.jaas.config=${PLAIN} username="${user}" password="${user}";\n`;
      writeFileSync(file, `security.protocol=SASL_PLAINTEXT\n${login}`);
      const args = ['-b', chronik.bootstrapServers, '--command-config', file, ...words.split(' ')];
      return promisify(execFile)(join(repositoryRoot, 'bin/chronik'), args);
    };
    const open = async (username: string): Promise<View> => {
      const view = await View.open(browser, chronik.consoleUrl!, { login: { username, password: username } });
      view.page.setDefaultTimeout(PATIENCE_MS);
      return view;
    };
    const ask = (user: string, path: string, body?: object): Promise<Response> =>
      fetch(new URL(path, chronik.consoleUrl), {
        headers: { authorization: `Basic ${btoa(`${user}:${user}`)}`, 'content-type': 'application/json' },
        ...(body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) }),
      });
    await command('admin', 'acl add --principal User:alice --operation Read --topic orders');
    assert.ok((await ask('admin', '/subjects/orders-value/versions', { schemaType: 'PROTOBUF', schema: SCHEMA })).ok);

    const admin = await open('admin');
    await admin.show('/topics/orders');
    await admin.page.getByRole('button', { name: 'Send a record' }).click();
    const dialog = admin.page.getByRole('dialog');
    assert.match(await dialog.getByLabel('Value', { exact: true }).inputValue(), /"secret_field": ""/);
    await dialog.getByRole('button', { name: 'Send' }).click();
    await admin.page.getByText('protobuf', { exact: true }).waitFor();
    assert.deepEqual(admin.complaints, []);
    await admin.close();

    const alice = await open('alice');
    await alice.show('/topics/orders');
    await alice.page.getByText('Largest lag').waitFor();
    if (pictures !== undefined) await savePicture(alice, pictures, '/few-rights', 1_280);
    assert.equal(await alice.page.getByRole('heading', { level: 1 }).count(), 1);
    assert.equal(await alice.page.getByText('0 B', { exact: true }).count(), 0);
    assert.deepEqual(alice.complaints, []);
    await alice.close();
    assert.equal((await ask('alice', '/_api/topics/orders/samples')).status, 403);
    const { stdout, stderr } = await command('alice', 'topic describe orders');
    assert.match(stdout, /^1 record$/m);
    assert.match(stderr, /needs DescribeConfigs/);
  },
};
