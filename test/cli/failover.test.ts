import assert from 'node:assert/strict';
import { test } from 'node:test';
import { jsonOf, runInProcess } from '../support/run-command.ts';
import { startCluster } from './support/cluster.ts';

test('commands work while a member stops, and find Raft ports through the brokers', async (t) => {
  const cluster = await startCluster();
  t.after(() => cluster.stop());
  const environment = { CHRONIK_BOOTSTRAP_SERVERS: cluster.bootstrap };
  const chronik = async (line: string): Promise<void> => {
    const { code, stderr } = await runInProcess(line.split(' '), { environment });
    assert.equal(code, 0, `${line}: ${stderr}`);
  };
  await chronik('topic create orders --partitions 6 --replication-factor 3');
  const groups = ['a', 'b', 'c', 'd', 'e', 'f'];
  for (const group of groups) await chronik(`group reset-offsets ${group} --topic orders --to-latest`);
  const { members } = await jsonOf<{ members: unknown[] }>(['cluster', 'status'], { environment });
  assert.equal(members.length, 3);

  // Some of the partitions and groups are with the member that stops, whichever it is.
  const stopped = cluster.servers[0]!.stop();
  for (const group of groups) {
    await chronik(`group describe ${group}`);
    await chronik(`group reset-offsets ${group} --topic orders --to-earliest`);
  }
  await chronik('topic create payments --partitions 2');
  await chronik('topic describe orders payments');
  await chronik('group list');
  await chronik(`group delete ${groups.join(' ')}`);
  await stopped;
});
