import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { freePort } from '../../support/free-port.ts';
import { startServerProcess, withFolder } from '../../support/process.ts';
import { runInProcess } from '../../support/run-command.ts';

test('one flag secures a server, and its administrator can connect', async (t) => {
  await withFolder(async (folder) => {
    const secure = join(folder, 'secure');
    const port = await freePort();
    await startServerProcess(t, [
      ...['--bind-addr', '127.0.0.1', '--kafka-port', `${port}`, '--metrics-port', '-1', '--search-port', '-1'],
      ...['--data-dir', join(folder, 'data'), '--secure', secure, 'standalone'],
    ]);
    const environment = { CHRONIK_BOOTSTRAP_SERVERS: `127.0.0.1:${port}`, XDG_CONFIG_HOME: folder };
    const admin = ['--command-config', join(secure, 'admin.properties')];
    assert.equal((await runInProcess([...admin, 'topic', 'create', 'orders'], { environment })).code, 0);
    assert.match((await runInProcess([...admin, 'topic', 'list'], { environment })).stdout, /orders/);
    assert.notEqual((await runInProcess(['topic', 'list'], { environment })).code, 0);
  });
});

test('the folders for the nodes of a cluster are created once', async () => {
  await withFolder(async (folder) => {
    const environment = { XDG_CONFIG_HOME: folder };
    const dir = join(folder, 'secure');
    const created = await runInProcess(['secure', 'kafka-1', 'kafka-2', '--dir', dir], { environment });
    assert.match(
      created.stderr + created.stdout,
      /created .*kafka-1, .*kafka-2\nadministrators connect with --command-config/,
    );
    const again = await runInProcess(['secure', 'kafka-2', '--dir', dir], { environment });
    assert.deepEqual([again.code, /is there already: delete it/.test(again.stderr)], [1, true]);
    assert.equal(
      (await runInProcess(['secure', 'kafka-3', '--dir', dir, '--also', '*.nodes.svc'], { environment })).code,
      0,
    );
    const certificate = new X509Certificate(readFileSync(join(dir, 'kafka-3', 'server.pem')));
    assert.equal(certificate.checkHost('a.nodes.svc'), '*.nodes.svc');
  });
});
