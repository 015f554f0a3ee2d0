import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parse } from 'yaml';
import { parseServerOptions } from '../../src/config/index.ts';

const text = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

test('the chart installs this release, with settings that exist', () => {
  const chart = parse(text('deploy/helm/chronik/Chart.yaml'));
  assert.equal(chart.appVersion, JSON.parse(text('package.json')).version);
  const { replicas, security } = parse(text('deploy/helm/chronik/values.yaml'));
  assert.ok(security.enabled);
  const peers = Array.from({ length: replicas }, (_, id) => `${id}@events-${id}.events-nodes.kafka.svc:9092:9093`);
  const environment = {
    CHRONIK_NODE_ID: '0',
    CHRONIK_CLUSTER_ENABLED: 'true',
    CHRONIK_CLUSTER_PEERS: peers.join(','),
    CHRONIK_ADVERTISED_ADDR: 'events-0.events-nodes.kafka.svc',
    CHRONIK_MIN_INSYNC_REPLICAS: '2',
  };
  const command = parseServerOptions(['standalone'], environment, () => '');
  assert.ok(command.kind === 'run');
  assert.deepEqual(command.options.warnings, []);
  assert.deepEqual([command.options.nodeId, command.options.mode], [0, 'cluster']);
  assert.deepEqual([command.options.metricsPort, command.options.searchPort], [10_092, 11_092]);
});
