import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BrokerConnection, KafkaClient, type KafkaConnection } from '../../src/client/index.ts';
import { checkLink, scopeOf } from '../../src/links/index.ts';
import {
  batchHeader,
  type DescribeConfigsResponse,
  type DescribeLogDirsResponse,
  type FetchResponse,
} from '../../src/protocol/index.ts';
import { withFolder } from '../support/process.ts';
import { changeResponses, linkedPair } from './linked-pair.ts';

/** Makes the answers of a server those of an old, large cluster of another make. */
function changed(api: string, response: unknown): void {
  if (api === 'Fetch') (response as FetchResponse).responses[0]!.partitions[0]!.records![batchHeader.MAGIC_AT] = 1;
  if (api === 'DescribeConfigs')
    Object.assign((response as DescribeConfigsResponse).results[0]!.configs[0]!, {
      name: 'vendor.feature',
      value: 'on',
      configSource: 1,
    });
  if (api === 'DescribeLogDirs')
    Object.assign((response as DescribeLogDirsResponse).results[0]!.topics[0]!.partitions[0]!, { partitionSize: 1e15 });
}

test('check reports old message formats, unknown settings, and disks that are too small', () =>
  withFolder(async (folder) => {
    await using pair = await linkedPair({}, { storage: { folder } });
    await pair.source.topic('orders', 2);
    const open: typeof BrokerConnection.open = async (...args) => {
      const connection = await BrokerConnection.open(...args);
      const plain = connection.ask.bind(connection);
      const ask: KafkaConnection['ask'] = async (api, body, version) => {
        const response = await plain(api, body, version);
        changed(api.name, response);
        return response;
      };
      return Object.assign(connection, { ask });
    };
    const source = new KafkaClient([{ host: '127.0.0.1', port: pair.sourceServer.port }], 'test', {}, { open });
    const scope = scopeOf({ topicPatterns: ['*'], options: { schemasTopic: '' } });
    const options = {
      source,
      here: pair.here.client,
      scope,
      acceptsGaps: false,
      usesPlain: false,
      replicationFactor: 3,
    };
    const { findings, neededBytes } = await checkLink({ ...options, onProgress: () => {} }).finally(() =>
      source.close(),
    );
    assert.deepEqual(
      findings.map(({ level, kind, subject }) => `${level} ${kind} ${subject}`),
      ['error format orders-0', 'error disk free space', 'warning setting orders'],
    );
    assert.match(findings[2]!.message, /^vendor\.feature=on is not copied/);
    assert.equal(neededBytes, 3e15);
  }));

test('check warns of tiered sizes, topics without ACLs, and groups that also read other topics', async (t) => {
  const settings = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  };
  await using pair = await linkedPair({ settings }, { settings });
  const { source, here } = pair;
  for (const topic of ['shop.open', 'shop.orders', 'other']) await source.topic(topic, 1);
  for (const topic of ['shop.orders', 'other']) await source.commit('billing', topic, 1);
  await source.done('acl add --principal User:ann --operation Read --topic shop.or --prefixed');
  changeResponses(t, source, (api, _, response) => {
    if (api !== 'DescribeConfigs') return;
    const { configs } = (response as DescribeConfigsResponse).results.find(
      (each) => each.resourceName === 'shop.orders',
    )!;
    Object.assign(configs.find(({ name }) => name === 'remote.storage.enable')!, { value: 'true' });
  });
  const { stdout } = await here.done(`link check --from ${source.bootstrap} --topics shop.* --no-schemas`);
  assert.match(stdout, /Disk space for all replicas: unknown/);
  assert.match(
    stdout,
    /warning +disk +shop\.orders +the source does not tell the size of the records in its object store/,
  );
  assert.match(stdout, /warning +acl +shop\.open +no ACL covers them/);
  assert.match(stdout, /warning +group +billing +it also has offsets in other, which the link leaves out/);
});
