import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { silentLogger } from '../../../src/base/index.ts';
import { parseServerOptions } from '../../../src/config/index.ts';
import { startServer } from '../../../src/server/index.ts';
import { freePort } from '../../support/free-port.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';

test("a shipper's topic uses all nodes, which have the same parts, and each node knows the ids of the others", () =>
  withFolder(async (folder) => {
    const nodes: { id: number; kafka: number; raft: number; web: number }[] = [];
    for (const id of [1, 2, 3])
      nodes.push({ id, kafka: await freePort(), raft: await freePort(), web: await freePort() });
    const servers = await Promise.all(
      nodes.map(({ id, web }) => {
        const peers = nodes.map(({ kafka, raft }) => `127.0.0.1:${kafka}:${raft}`).join(',');
        const environment = { CHRONIK_CLUSTER_ENABLED: 'true', CHRONIK_NODE_ID: `${id}`, CHRONIK_CLUSTER_PEERS: peers };
        const args = `--bind-addr 127.0.0.1 --metrics-port -1 --search-port ${web} --data-dir`.split(' ');
        const command = parseServerOptions([...args, join(folder, `${id}`), 'standalone'], environment, () => '');
        assert.ok(command.kind === 'run');
        return startServer(command.options, { logger: silentLogger, onFatal: assert.fail });
      }),
    );
    const ask = async (node: number, path: string, body?: string) => {
      const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: body! };
      const response = await fetch(`http://127.0.0.1:${nodes[node]!.web}${path}`, body === undefined ? {} : init);
      return JSON.parse(await response.text());
    };
    const send = async (node: number, from: number, to: number): Promise<number[]> => {
      const lines = Array.from(
        { length: to - from },
        (_, at) => `{"create":{"_id":"${from + at}"}}\n{"n":${from + at}}\n`,
      );
      const { items } = await eventually(async () => {
        const answer = await ask(node, '/logs/_bulk', lines.join(''));
        return answer.items && answer;
      }, 'the lines');
      return items.map(({ create }: { create: { status: number } }) => create.status);
    };
    try {
      await send(0, 0, 300);
      const partsOf = (id: number) =>
        globSync(join(folder, `${id}`, 'search/*/*.parquet'))
          .sort()
          .map((path) => readFileSync(path));
      await eventually(() => nodes.every(({ id }) => partsOf(id).length === 3), 'three parts on each node');
      for (const id of [2, 3]) assert.deepEqual(partsOf(id), partsOf(1));
      assert.deepEqual(await send(1, 298, 302), [409, 409, 201, 201]);
      for (const node of nodes.keys()) assert.equal((await ask(node, '/logs/_count?q=n:>=0')).count, 302);
    } finally {
      await Promise.all(servers.map((server) => server.stop()));
    }
  }));
