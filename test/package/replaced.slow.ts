import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { cp, mkdir, readFile, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { AdminClient } from '../../src/admin/index.ts';
import type { ConsumerGroupHeartbeatResponse } from '../../src/protocol/generated/consumer-group-heartbeat.ts';
import type { ProduceResponse } from '../../src/protocol/generated/produce.ts';
import { ApiKey } from '../../src/protocol/index.ts';
import { batchOf } from '../broker/support/batches.ts';
import { freePort } from '../support/free-port.ts';
import { eventually, within } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { WireClient } from '../support/wire-client.ts';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));

/**
 * The libraries that the server loads from node_modules; the others are in the bundle, or only for the command line
 * tool.
 */
const LIBRARIES = ['@node-rs/crc32', 'lz4-napi', 'pino-pretty', 're2js', 'snappy'];

const run = promisify(execFile);

/** Copies the commands, their bundle and the libraries that they need. */
async function copyPackage(to: string): Promise<void> {
  const names = new Set(LIBRARIES);
  for (const name of names) {
    const from = join(ROOT, 'node_modules', name);
    // Native code for other systems is not installed.
    if (!existsSync(from)) continue;
    const folder = dirname(join(to, 'node_modules', name));
    await mkdir(folder, { recursive: true });
    await run('cp', ['-R', from, folder]);
    const manifest = JSON.parse(await readFile(join(from, 'package.json'), 'utf8')) as Record<string, object>;
    const { dependencies = {}, optionalDependencies = {} } = manifest;
    for (const each of Object.keys({ ...dependencies, ...optionalDependencies })) names.add(each);
  }
  for (const name of ['bin', 'bundle', 'package.json']) {
    // Another test may be writing the bundle: new files have the number of its process at the end until they are complete.
    await cp(join(ROOT, name), join(to, name), { recursive: true, filter: (path) => !/\.\d+$/.test(path) });
  }
}

/** Repeats a request while its error is temporary: loading, no coordinator yet, not the leader yet. */
async function settled<Response>(
  ask: () => Promise<Response>,
  errorOf: (response: Response) => number,
): Promise<Response> {
  const attempt = async (): Promise<{ readonly response: Response } | undefined> => {
    const response = await ask();
    return [3, 5, 6, 14, 15, 16].includes(errorOf(response)) ? undefined : { response };
  };
  return (await eventually(attempt, 'the server answers without a temporary error')).response;
}

test('a server continues to work after the files of its package were deleted', async (t) => {
  await withFolder(async (folder) => {
    const root = join(folder, 'package');
    await copyPackage(root);
    const [port, raftPort, httpPort, webPort] = [
      await freePort(),
      await freePort(),
      await freePort(),
      await freePort(),
    ];
    const ports = ['--kafka-port', `${port}`, '--metrics-port', `${httpPort}`, '--search-port', `${webPort}`];
    const member = ['raft-cluster', '--node-id', '1', '--raft-addr', `127.0.0.1:${raftPort}`, '--bootstrap'];
    const common = ['--data-dir', join(folder, 'data'), '--advertised-addr', '127.0.0.1', '--log-level', 'debug'];
    const child = spawn(join(root, 'bin/chronik-server'), [...ports, ...common, ...member], {
      stdio: ['ignore', 'ignore', 'pipe'],
      cwd: folder,
    });
    t.after(() => child.kill('SIGKILL'));
    const closed = once(child, 'close');
    let log = '';
    const loaded = new Promise<void>((resolve, reject) => {
      child.stderr.setEncoding('utf8').on('data', (text: string) => {
        log += text;
        if (log.includes('all libraries are loaded')) resolve();
      });
      void closed.then(() => reject(new Error(`the server ended: ${log}`)));
    });
    await within(loaded, 'all libraries are loaded');
    await rm(root, { recursive: true });

    const client = await WireClient.connect(port);
    for (const codec of ['gzip', 'snappy', 'lz4', 'zstd']) {
      const configs = [{ name: 'compression.type', value: codec }];
      const topic = { name: codec, numPartitions: 1, replicationFactor: 1, assignments: [], configs };
      const created = { topics: [topic], timeoutMs: 30_000, validateOnly: false };
      await client.request(ApiKey.CreateTopics, 4, created);
      // Large enough for a thread, which can no longer start.
      const partitionData = [{ index: 0, records: batchOf('a', 'b'.repeat(100_000)) }];
      const produced = {
        transactionalId: null,
        acks: -1,
        timeoutMs: 30_000,
        topicData: [{ name: codec, partitionData }],
      };
      const { responses } = await settled(
        () => client.request<ProduceResponse>(ApiKey.Produce, 7, produced),
        (response) => response.responses[0]!.partitionResponses[0]!.errorCode,
      );
      assert.equal(responses[0]!.partitionResponses[0]!.errorCode, 0, codec);
    }

    const heartbeat = {
      groupId: 'by-pattern',
      memberId: 'one',
      memberEpoch: 0,
      instanceId: null,
      rackId: null,
      rebalanceTimeoutMs: 10_000,
      subscribedTopicNames: null,
      subscribedTopicRegex: 'z.*',
      serverAssignor: null,
      topicPartitions: [],
    };
    const joined = await settled(
      async () => {
        await client.request(ApiKey.FindCoordinator, 2, { key: 'by-pattern', keyType: 0 });
        return client.request<ConsumerGroupHeartbeatResponse>(ApiKey.ConsumerGroupHeartbeat, 1, heartbeat);
      },
      ({ errorCode }) => errorCode,
    );
    assert.equal(joined.errorCode, 0, joined.errorMessage ?? '');
    client.close();

    assert.equal((await fetch(`http://127.0.0.1:${httpPort}/health`)).status, 200);
    const console = await fetch(`http://127.0.0.1:${webPort}/`);
    assert.equal(console.status, 503);
    assert.match(await console.text(), /files of Chronik are missing/);
    const metrics = await (await fetch(`http://127.0.0.1:${httpPort}/metrics`)).text();
    assert.match(metrics, /^chronik_raft_partition_has_leader\{topic="zstd",partition="0"\} 1$/m);
    const admin = await AdminClient.connect([`127.0.0.1:${raftPort}`]);
    assert.equal((await admin.status()).members.length, 1);
    admin.close();

    child.kill('SIGTERM');
    assert.deepEqual(await within(closed, 'the server ends'), [0, null], log);
    assert.match(log, /a thread for compression has failed/);
    assert.doesNotMatch(log, /Cannot find|ERR_MODULE/);
  });
});
