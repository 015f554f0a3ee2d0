import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { freePort } from '../support/free-port.ts';
import { run, startServerProcess, withFolder } from '../support/process.ts';

test('three containers with the same seed and KAFKA_CREATE_TOPICS apply them once, with all replicas', async (t) => {
  await withFolder(async (folder) => {
    const seed = join(folder, 'seed.yaml');
    await writeFile(seed, 'topics: [{name: seeded, records: [{value: one}]}]');
    const ports: number[] = [];
    while (ports.length < 6) ports.push(await freePort());
    const peers = [0, 2, 4].map((at) => `127.0.0.1:${ports[at]}:${ports[at + 1]}`).join(',');
    const environment = {
      CHRONIK_CONTAINER: 'true',
      CHRONIK_SEED_FILE: seed,
      KAFKA_CREATE_TOPICS: 'listed:2:3:compact',
    };
    const common = ['--cluster-peers', peers, '--bind-addr', '127.0.0.1', '--metrics-port=-1', '--search-port=-1'];
    const start = (id: string) =>
      startServerProcess(t, [...common, '--node-id', id, '--data-dir', join(folder, id), 'raft-cluster'], environment);
    const nodes = await Promise.all(['1', '2', '3'].map(start));
    const chronik = async (...args: string[]) =>
      (await run('chronik', ['-b', `127.0.0.1:${ports[4]}`, ...args])).stdout;
    assert.equal(await chronik('consume', 'seeded'), 'one\n');
    assert.match(await chronik('topic', 'list'), /listed\s+2\s+3.*\nseeded\s+1\s+3/);
    assert.match(nodes[0]!.log(), /Transitioning from RECOVERY to RUNNING/);
    await Promise.all(nodes.map((node) => node.end('SIGKILL')));
  });
});
