import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Chronik } from '../../../src/server/index.ts';
import { payload } from '../../broker/telemetry/otlp-payload.ts';
import { freePort } from '../../support/free-port.ts';
import { jsonOf, type Outcome, runInProcess } from '../../support/run-command.ts';
import { WireClient } from '../../support/wire-client.ts';

const [GET_SUBSCRIPTIONS, PUSH] = [71, 72] as const;

let server: Chronik;
let environment: Record<string, string>;
before(async () => {
  server = await Chronik.start({ metricsPort: await freePort() });
  environment = { CHRONIK_BOOTSTRAP_SERVERS: server.bootstrapServers };
});
after(() => server.stop());

const chronik = (...args: string[]): Promise<Outcome> => runInProcess(args, { environment });

test('client list and describe show what a client has sent about itself', async () => {
  const { stderr } = await chronik('client', 'list');
  assert.match(stderr, /no client sends metrics/);
  assert.match((await chronik('config', 'get', 'client-metrics:all')).stderr, /there is no such subscription/);
  assert.equal((await chronik('config', 'set', 'client-metrics:all', 'metrics=*')).code, 0);

  const wire = await WireClient.connect(Number(server.bootstrapServers.split(':').at(-1)));
  const { clientInstanceId, subscriptionId } = await wire.request<{ clientInstanceId: string; subscriptionId: number }>(
    GET_SUBSCRIPTIONS,
    0,
    { clientInstanceId: 'AAAAAAAAAAAAAAAAAAAAAA' },
  );
  const metrics = payload([{ name: 'rate', kind: 'gauge', points: [{ value: 2.5, labels: { topic: 't' } }] }]);
  const report = { clientInstanceId, subscriptionId, terminating: false, compressionType: 0, metrics };
  assert.deepEqual(await wire.request(PUSH, 0, report), { throttleTimeMs: 0, errorCode: 0 });
  wire.close();

  const listed = await jsonOf<readonly Record<string, unknown>[]>(['client', 'list'], { environment });
  assert.deepEqual(
    listed.map(({ instanceId, node, metrics }) => [instanceId, node, metrics]),
    [[clientInstanceId, 1, 1]],
  );
  const described = await jsonOf<Record<string, unknown>>(['client', 'describe', clientInstanceId], { environment });
  assert.deepEqual(described['metrics'], [{ name: 'rate', type: 'gauge', labels: { topic: 't' }, value: 2.5 }]);
  assert.match((await chronik('client', 'describe', clientInstanceId)).stdout, /rate +topic=t +2\.5/);

  const unknown = await chronik('client', 'describe', 'nobody');
  assert.deepEqual([unknown.code, unknown.stderr], [1, 'chronik: no client nobody sends metrics\n']);
});
