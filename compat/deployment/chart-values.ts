// Renders the Helm chart with values in unusual forms: each has its effect or is refused. Needs `compat/setup.sh kubernetes`.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { cacheRoot, repositoryRoot } from '../../test/support/system/paths.ts';
import type { Resource } from './chart/api-server.ts';

const MANAGED = { certManager: { secret: 'tls', adminSecret: 'admin' } };

function render(values: object, kind: string, name = ''): Resource {
  const args = ['template', 'events', join(repositoryRoot, 'deploy/helm/chronik'), '--values', '-'];
  const input = JSON.stringify({ security: { secret: 'own' }, ...values });
  const text = execFileSync(join(cacheRoot, 'kubernetes/bin/helm'), args, { input, encoding: 'utf8', stdio: 'pipe' });
  const resources = parseAllDocuments(text, { version: '1.1' }).map((each) => each.toJS());
  return resources.find((each) => each.kind === kind && each.metadata.name.endsWith(name));
}

const container = (values: object): Resource => render(values, 'StatefulSet').spec.template.spec.containers[0];
const variable = (values: object, wanted: string): string | undefined =>
  container(values).env.find(({ name }: Resource) => name === `CHRONIK_${wanted}`)?.value;

test('a setting overrides the default in every spelling, and two spellings must agree', () => {
  const inSync = (values: object) => variable(values, 'MIN_INSYNC_REPLICAS');
  assert.equal(inSync({}), '2');
  for (const settings of [{ min_insync_replicas: 3 }, { min: { insync: { replicas: 3 } } }])
    assert.equal(inSync({ settings }), '3');
  assert.throws(
    () => inSync({ settings: { 'num.partitions': 2, num: { partitions: 3 } } }),
    /num.partitions is set twice/,
  );
});

test('numbers, lists and false arrive as written', () => {
  assert.equal(variable({ settings: { some: [10_000_000, 'a'] } }, 'SOME'), '10000000,a');
  assert.equal(variable({ settings: { some: false } }, 'SOME'), 'false');
  assert.equal(variable({ settings: { some: '' } }, 'SOME'), '');
  assert.equal(container({ image: { tag: 20_240_131 } }).image, 'chronik:20240131');
  assert.match(JSON.stringify(render({ settings: { CORES: 2 } }, 'NetworkPolicy')), /12092/);
});

test('an image is pulled only from a repository that the user has named', () => {
  assert.equal(container({}).imagePullPolicy, 'Never');
  assert.equal(container({ image: { repository: 'registry.example/chronik' } }).imagePullPolicy, 'IfNotPresent');
  assert.equal(container({ image: { pullPolicy: 'Always' } }).imagePullPolicy, 'Always');
});

test('values of the wrong type or without an effect are refused', () => {
  assert.throws(() => container({ image: { tag: 1.1 } }), /tag/);
  assert.throws(() => container({ zones: { enabled: 'false' } }), /enabled/);
  assert.throws(() => container({ resources: { limit: {} } }), /limit/);
  assert.throws(() => container({ security: { secret: 'own', certManager: { adminSecret: 'a' } } }), /no effect/);
});

test('settings do not replace the security of the chart', () => {
  const managed = (settings: object) => ({ security: MANAGED, settings });
  assert.equal(
    variable(managed({ 'super.users': 'User:ann' }), 'SUPER_USERS'),
    'User:admin;User:CN=chronik-node;User:ann',
  );
  assert.equal(variable(managed({ 'sasl.enabled.mechanisms': 'PLAIN' }), 'SASL_ENABLED_MECHANISMS'), 'PLAIN');
  for (const name of ['listener.security.protocol.map', 'sasl.jaas.config', 'authorizer.class.name'])
    assert.throws(() => container(managed({ [name]: '' })), /cannot be set/);
});

test('the pods do not depend on the number of replicas', () => {
  const pods = (replicas: number): Resource => render({ replicas }, 'StatefulSet').spec.template;
  for (const replicas of [1, 4]) assert.deepEqual(pods(replicas), pods(3));
  assert.throws(() => container({ removedNodes: [2] }), /removedNodes lists node 2/);
});

test('the job for users runs on the machines of the nodes', () => {
  const placement = { nodeSelector: { pool: 'kafka' }, tolerations: [{ key: 'kafka' }] };
  const { nodeSelector, tolerations } = render(
    { ...placement, security: { secret: 'own', users: 'apps' } },
    'Job',
    '-users',
  ).spec.template.spec;
  assert.deepEqual({ nodeSelector, tolerations }, placement);
});

test('the user of all pods can be chosen, or left to the platform', () => {
  const ids = (userId: unknown, kind: string): unknown[] => {
    const { spec } = render({ userId, security: { secret: 'own', users: 'apps' } }, kind).spec.template;
    return ['runAsUser', 'runAsGroup', 'fsGroup'].map((name) => spec.securityContext[name]);
  };
  for (const kind of ['StatefulSet', 'Job']) {
    assert.deepEqual(ids(undefined, kind), [1000, 1000, 1000]);
    assert.deepEqual(ids(1_000_650_000, kind), [1_000_650_000, 1_000_650_000, 1_000_650_000]);
    assert.deepEqual(ids('auto', kind), [undefined, undefined, undefined]);
  }
  assert.throws(() => ids(0, 'Job'), /userId/);
});

test('further volumes are mounted in the nodes', () => {
  const volume = { name: 'links', secret: { secretName: 'link-logins' } };
  const mount = { name: 'links', mountPath: '/etc/chronik/links' };
  const { spec } = render({ extraVolumes: [volume], extraVolumeMounts: [mount] }, 'StatefulSet').spec.template;
  assert.deepEqual([spec.volumes.at(-1), spec.containers[0].volumeMounts.at(-1)], [volume, mount]);
});

test('a pod is ready when its replicas are in sync, and outside clients reach it before', () => {
  assert.equal(container({}).readinessProbe.httpGet.path, '/health/ready?replicas&next=lower');
  const { spec } = render({ replicas: 1, external: { addresses: ['a.example:9094'] } }, 'Service', '-external');
  assert.deepEqual([spec.type, spec.publishNotReadyAddresses], ['LoadBalancer', true]);
});

test('pods get the label that asks for a workload identity on AKS, as text', () => {
  const { labels } = render({ podLabels: { 'azure.workload.identity/use': true } }, 'StatefulSet').spec.template
    .metadata;
  assert.deepEqual([labels['azure.workload.identity/use'], labels['app.kubernetes.io/managed-by']], ['true', 'Helm']);
});

test('the write-ahead log can have a claim of its own', () => {
  const claims = (persistence: object): string[] =>
    render({ persistence }, 'StatefulSet').spec.volumeClaimTemplates.map(
      ({ metadata, spec }: Resource) => `${metadata.name} ${spec.resources.requests.storage} ${spec.storageClassName}`,
    );
  const wal = { size: '2Gi' };
  assert.deepEqual(claims({ storageClass: 'a' }), ['data 100Gi a']);
  assert.deepEqual(claims({ storageClass: 'a', wal }), ['data 100Gi a', 'wal 2Gi a']);
  assert.deepEqual(claims({ wal: { ...wal, storageClass: 'b' } }), ['data 100Gi undefined', 'wal 2Gi b']);
  assert.equal(variable({}, 'WAL_DIR'), undefined);
  assert.equal(variable({ persistence: { wal } }, 'WAL_DIR'), '/wal');
  assert.throws(() => claims({ wal: { storageClass: 'b' } }), /no effect/);
  assert.throws(() => container({ persistence: { wal }, settings: { 'wal.dir': '/x' } }), /cannot be set/);
});
