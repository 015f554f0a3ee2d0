// Installs and upgrades the Helm chart on a real API server, and runs its pods from the built image, in network namespaces. Needs root and
// `compat/setup.sh kubernetes java`. `node compat/run.ts deployment/chart [FOLDER]` keeps the image in FOLDER, and uses it again.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseAllDocuments } from 'yaml';
import { createAuthority, issueCertificate } from '../../src/security/setup/certificates.ts';
import { kafkaJars, repositoryRoot } from '../../test/support/system/paths.ts';
import { ApiServer, NAMESPACE, type Resource } from './chart/api-server.ts';
import { connectPods, HOST_ADDRESS, Pod, podAddress } from './chart/pod.ts';
import type { Container } from './image/container.ts';
import { withImage } from './image/with-image.ts';

const CHART = join(repositoryRoot, 'deploy/helm/chronik');
const NODES = [0, 1, 2];
const ADMIN = '/etc/chronik/bin/admin';
const timeout = 240_000;

withImage(import.meta.filename, (work) => {
  let api: ApiServer;
  before(async () => {
    connectPods(NODES.length + 1);
    const names = (release: string, id: number): string =>
      `${release}-${id}.${NAMESPACE}.svc ${release}-${id}.${release}-nodes.${NAMESPACE}.svc`;
    const hosts = NODES.map(
      (id) =>
        `${podAddress(id)} ${names('events', id)} ${names('managed', id)} ${names('small', id)} out-${id}.example`,
    );
    const services = `${podAddress(1)} events.kafka.svc events.kafka.svc.cluster.local managed.kafka.svc\n${podAddress(0)} small.kafka.svc`;
    writeFileSync(join(work, 'hosts'), ['127.0.0.1 localhost', ...hosts, services, ''].join('\n'));
    execFileSync('mount', ['--bind', join(work, 'hosts'), '/etc/hosts']);
    api = await ApiServer.start(join(work, 'volumes', 'kubernetes'), HOST_ADDRESS);
    for (const id of NODES)
      api.apply({
        kind: 'Node',
        metadata: { name: `machine-${id}`, labels: { 'topology.kubernetes.io/zone': `zone-${id}` } },
      });
  });
  after(() => api?.stop());

  const helm = (words: string, values: object = {}): string =>
    api.run('helm', [...words.split(' '), CHART, '--values', '-'], JSON.stringify(values));
  const secret = (name: string, stringData: object): void =>
    api.apply({ kind: 'Secret', metadata: { name }, stringData });
  const podOf = (release: string, id: number): Pod => {
    const { template, volumeClaimTemplates } = api.get('statefulset', release).spec;
    return new Pod(api, work, `${release}-${id}`, id, template, volumeClaimTemplates);
  };
  const admin = (pod: Pod, words: string, input?: string): string => pod.run([ADMIN, ...words.split(' ')], input);
  const resourcesOf = (text: string): Resource[] =>
    parseAllDocuments(text, { version: '1.1' }).map((each) => each.toJS());
  const kafkaTopics = (bootstrap: string, properties: string): string => {
    writeFileSync(join(work, 'client.properties'), properties);
    const args = ['--bootstrap-server', bootstrap, '--command-config', join(work, 'client.properties'), '--list'];
    const java = ['-XX:TieredStopAtLevel=1', '-cp', `${kafkaJars}/*`, 'org.apache.kafka.tools.TopicCommand'];
    return execFileSync('java', [...java, ...args], { encoding: 'utf8', stdio: 'pipe' });
  };
  /** Readiness follows the start by the time that replicas take to catch up. */
  const eventuallyReady = async (pod: Pod): Promise<void> => {
    for (let attempt = 0; attempt < 60 && pod.probes()[1] !== '200'; attempt++) await sleep(500);
    assert.deepEqual(pod.probes(), ['200', '200']);
  };
  const hookOf = (release: string, name: string): Resource =>
    resourcesOf(api.run('helm', ['get', 'hooks', release])).find(
      ({ metadata }) => metadata.name === `${release}-${name}`,
    );
  /** No controller runs here that would count the ready pods. */
  const markReady = (release: string): void => {
    const patch = JSON.stringify({ status: { replicas: 3, readyReplicas: 3 } });
    api.run('kubectl', ['patch', 'statefulset', release, '--subresource=status', '--type=merge', '-p', patch]);
  };
  /** A hook of the chart would wait for a kubelet, so it is run from here. */
  const runHook = (release: string, name: string): void => {
    const job = hookOf(release, name);
    api.apply(job, '--dry-run=server');
    new Pod(api, work, job.metadata.name, NODES.length, job.spec.template).run();
  };

  test('without a cluster, rendering is repeatable or refused', () => {
    assert.throws(() => helm('template events'), /Set security.secret or security.certManager/);
    const own = { security: { secret: 'own' } };
    assert.equal(helm('template events', own), helm('template events', own));
    assert.throws(() => helm('template events', { ...own, zone: { enabled: true } }), /zone/);
    assert.throws(
      () => helm('template events', { ...own, settings: { 'node.id': 7 } }),
      /settings.node.id cannot be set/,
    );
    assert.throws(
      () => helm('template events', { ...own, external: { addresses: ['a:1'] } }),
      /each of the 3 replicas/,
    );
    helm('install open --dry-run=server', { security: { enabled: false }, settings: { cores: 2 } });
  });

  test('a cluster is installed, and upgraded to zones and outside clients with the same secrets', {
    timeout,
  }, async () => {
    const rule = 'RULE:^CN=(.*?),OU="a&b"\\d$(POD_NAME)$/$1/,DEFAULT';
    secret('more', { CHRONIK_NUM_PARTITIONS: '3' });
    secret('apps', { alice: 'a secret' });
    const values = {
      settings: { 'ssl.principal.mapping.rules': rule, log: { retention: { ms: 604_800_000 } } },
      envFrom: [{ secretRef: { name: 'more' } }],
      serviceAccount: { annotations: { 'eks.amazonaws.com/role-arn': 'role' } },
      security: { users: 'apps' },
    };
    helm('install events --no-hooks', values);
    const first = api.secret('events-security');
    helm('upgrade events --no-hooks', values);
    assert.deepEqual(api.secret('events-security'), first);
    assert.equal(api.get('serviceaccount', 'events').metadata.annotations['eks.amazonaws.com/role-arn'], 'role');

    await using running = new AsyncDisposableStack();
    const pods = NODES.map((id) => podOf('events', id));
    const nodes: Container[] = pods.map((pod) => running.use(pod.start()));
    await Promise.all(nodes.map(({ started }) => started));
    assert.equal(pods[0]!.environment['CHRONIK_SSL_PRINCIPAL_MAPPING_RULES'], rule);
    assert.equal(pods[0]!.environment['CHRONIK_LOG_RETENTION_MS'], '604800000');
    await eventuallyReady(pods[0]!);
    runHook('events', 'users');
    assert.match(admin(pods[0]!, 'user list'), /alice/);
    admin(pods[0]!, 'topic create kept');
    assert.match(admin(pods[0]!, 'topic list'), /^kept +3 /m);
    admin(pods[0]!, 'produce kept', 'before\n');
    assert.match(kafkaTopics('events.kafka.svc.cluster.local:9092', first['admin.properties']!), /^kept$/m);

    markReady('events');
    const addresses = NODES.map((id) => `out-${id}.example:9094`);
    helm('upgrade events --no-hooks', { ...values, zones: { enabled: true }, external: { addresses } });
    assert.equal(
      api.get('service', 'events-2-external').spec.selector['statefulset.kubernetes.io/pod-name'],
      'events-2',
    );
    runHook('events', 'check');
    for (const id of NODES.toReversed()) {
      assert.equal(await nodes[id]!.stop(), 0);
      pods[id] = podOf('events', id);
      await running.use(pods[id].start()).started;
    }
    assert.equal(admin(pods[0]!, 'consume kept'), 'before\n');
    assert.match(admin(pods[0]!, 'cluster status'), /events-2/);
    const outside = admin(pods[0]!, `--bootstrap ${addresses[0]} cluster info`);
    for (const id of NODES) assert.match(outside, new RegExp(`out-${id}.example.*zone-${id}`));
    assert.match(kafkaTopics(addresses[2]!, first['admin.properties']!), /^kept$/m);
  });

  test('a single node with a claim for its WAL restarts, and is joined by two more, one of them twice', {
    timeout,
  }, async () => {
    await using running = new AsyncDisposableStack();
    const persistence = { wal: { size: '1Gi' } };
    helm('install small', { replicas: 1, persistence });
    const pod = podOf('small', 0);
    const first = running.use(pod.start());
    await first.started;
    admin(pod, 'produce kept', 'before\n');
    assert.match(admin(pod, 'cluster status'), /small-0/);
    assert.equal(await first.stop(), 0);
    await running.use(pod.start()).started;
    helm('upgrade small', { replicas: 3, persistence });
    const joined = [1, 2].map((id) => running.use(podOf('small', id).start()));
    await Promise.all(joined.map(({ started }) => started));
    assert.equal(admin(pod, 'consume kept'), 'before\n');
    assert.match(admin(pod, 'cluster status'), /small-2/);
    assert.match(pod.run(['sh', '-c', 'echo /wal/*']), /\/data-folder\b/);

    admin(pod, 'cluster remove-node 2');
    await joined[1]!.stop();
    const again = podOf('small', 2);
    await assert.rejects(running.use(again.start()).started, /no longer a member/);
    await running.use(again.start()).started;
    assert.match(again.run(['sh', '-c', 'echo /data/removed.*.kept/wal.dir/*']), /\/data-folder\b/);
    assert.match(admin(pod, 'cluster status'), /small-2/);
  });

  test('fewer replicas are refused until their nodes are named as removed', () => {
    helm('install large', { replicas: 5 });
    assert.throws(() => helm('upgrade large', { replicas: 3, removedNodes: [3] }), /would stop node 4/);
    helm('upgrade large --no-hooks', { replicas: 3, removedNodes: [3, 4] });
    assert.equal(api.get('statefulset', 'large').spec.replicas, 3);
  });

  test('an upgrade of a serving cluster begins with a check, unless it is skipped or the size changes', () => {
    const isChecked = (values: object): boolean => {
      helm('upgrade gated --no-hooks --reset-values', values);
      return hookOf('gated', 'check') !== undefined;
    };
    helm('install gated');
    assert.equal(isChecked({}), false);
    markReady('gated');
    assert.deepEqual([{}, { skipUpgradeCheck: true }, { replicas: 4 }].map(isChecked), [true, false, false]);
  });

  test('a secret of the first chart keeps its authority and password, and gets what it lacked', () => {
    helm('install old');
    const before = api.secret('old-security');
    api.run('kubectl', ['annotate', 'secret', 'old-security', 'chronik.io/hosts-', 'chronik.io/renew-at-']);
    helm('upgrade old');
    const now = api.secret('old-security');
    const password = (files: Record<string, string>) => /password="\w+"/.exec(files['admin.properties']!)![0];
    assert.deepEqual([now['authority.pem'], password(now)], [before['authority.pem'], password(before)]);
    assert.notEqual(now['server.pem'], before['server.pem']);
    assert.ok(new X509Certificate(now['server.pem']!).checkIssued(new X509Certificate(now['authority.pem']!)));
  });

  test('a cluster runs with a secret in the form of cert-manager', { timeout }, async () => {
    const certManager = { issuerRef: { name: 'internal' }, adminSecret: 'admin' };
    const { spec } = resourcesOf(helm('template managed', { security: { certManager } })).find(
      ({ kind }) => kind === 'Certificate',
    );
    const authority = await createAuthority('Company');
    const { key, certificate } = await issueCertificate(authority, spec.commonName, [
      ...spec.dnsNames,
      ...spec.ipAddresses,
    ]);
    secret(spec.secretName, { 'tls.key': key, 'tls.crt': certificate, 'ca.crt': authority.certificate });
    secret('admin', { password: 'a$b&c d' });
    secret('more-apps', { bob: 'another' });
    helm('install managed --no-hooks', {
      security: { users: 'more-apps', certManager: { secret: spec.secretName, adminSecret: 'admin' } },
    });
    await using running = new AsyncDisposableStack();
    const pods = NODES.map((id) => podOf('managed', id));
    const nodes = pods.map((pod) => running.use(pod.start()));
    await Promise.all(nodes.map(({ started }) => started));
    await eventuallyReady(pods[2]!);
    runHook('managed', 'users');
    assert.match(admin(pods[0]!, 'user list'), /bob/);
    assert.match(admin(pods[0]!, 'cluster status'), /managed-2/);
  });
});
