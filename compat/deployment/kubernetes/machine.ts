import { execFileSync, spawnSync } from 'node:child_process';
import { lookup } from 'node:dns/promises';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pause, until } from '../../../test/support/system/expect.ts';
import { cacheRoot } from '../../../test/support/system/paths.ts';
import { ApiServer, program } from '../chart/api-server.ts';
import { IMAGE_ARCHIVES, SANDBOX_IMAGE } from './images.ts';
import { BRIDGE, MACHINE_ADDRESS, POD_NETWORK, prepareMachine } from './isolation.ts';

const TOOLS = join(cacheRoot, 'kubelet');
const START_MS = 240_000;
/** Each is used once, so that a new claim gets an empty one. */
const VOLUMES = 12;
/** The default of kubeadm's clusters. */
const DNS_CACHE_SECONDS = 30;

/** Starts a Kubernetes of one machine, with the images in `work`. Must run inside of `runIsolated`. */
export async function startKubernetes(work: string): Promise<ApiServer> {
  const folder = join(work, 'machine');
  process.env['PATH'] = [
    `${TOOLS}/bin`,
    `${TOOLS}/usr/bin`,
    `${TOOLS}/usr/sbin`,
    process.env['PATH'],
    '/usr/sbin',
  ].join(':');
  prepareMachine(folder);
  const api = await ApiServer.start(folder, MACHINE_ADDRESS);
  const { kubeconfig } = api;
  api.launch(program('kube-controller-manager'), {
    kubeconfig,
    'leader-elect': 'false',
    'root-ca-file': join(folder, 'apiserver.crt'),
  });
  api.launch(program('kube-scheduler'), { kubeconfig, 'leader-elect': 'false' });
  await startContainerd(api, work);
  startKubelet(api);
  const isReady = (): boolean => /\sReady\s/.test(api.run('kubectl', ['get', 'nodes']));
  await until(START_MS, 'the kubelet is ready', () => pause(1_000).then(isReady));
  // Without a limit of 0, it would resize the connection table of the real machine.
  const proxy = { 'cluster-cidr': POD_NETWORK, 'conntrack-max-per-core': '0', 'oom-score-adj': '0' };
  api.launch('kube-proxy', { kubeconfig, ...proxy });
  await startDns(api);
  createVolumes(api);
  return api;
}

function write({ folder }: ApiServer, name: string, content: string | object): string {
  writeFileSync(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content));
  return join(folder, name);
}

async function startContainerd(api: ApiServer, work: string): Promise<void> {
  const ipam = { type: 'host-local', subnet: POD_NETWORK };
  const bridge = { type: 'bridge', bridge: BRIDGE, isDefaultGateway: true, hairpinMode: true, ipam };
  mkdirSync(join(api.folder, 'networks'));
  write(api, 'networks/pods.conflist', { cniVersion: '1.0.0', name: 'pods', plugins: [bridge] });
  const settings = [
    'version = 2',
    // That plug-in creates /opt/containerd.
    'disabled_plugins = ["io.containerd.internal.v1.opt"]',
    '[plugins."io.containerd.grpc.v1.cri"]',
    `sandbox_image = "${SANDBOX_IMAGE}"`,
    'disable_apparmor = true',
    'restrict_oom_score_adj = true',
    `cni.bin_dir = "${TOOLS}/usr/lib/cni"`,
    `cni.conf_dir = "${api.folder}/networks"`,
  ];
  api.launch('containerd', { config: write(api, 'containerd.toml', settings.join('\n')) });
  await until(START_MS, 'containerd answers', async () => spawnSync('ctr', ['version']).status === 0);
  for (const name of IMAGE_ARCHIVES) execFileSync('ctr', ['-n', 'k8s.io', 'images', 'import', join(work, name)]);
}

function startKubelet(api: ApiServer): void {
  const config = write(api, 'kubelet.json', {
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    kind: 'KubeletConfiguration',
    // Only this check can reach its port.
    authentication: { anonymous: { enabled: true }, webhook: { enabled: false } },
    authorization: { mode: 'AlwaysAllow' },
    cgroupDriver: 'cgroupfs',
    clusterDNS: [MACHINE_ADDRESS],
    clusterDomain: 'cluster.local',
    resolvConf: '',
    // The real machine stays as it is, and the state of its disk does not matter.
    protectKernelDefaults: true,
    oomScoreAdj: 0,
    failSwapOn: false,
    volumePluginDir: join(api.folder, 'plugins'),
    imageGCHighThresholdPercent: 100,
    evictionHard: { 'memory.available': '100Mi' },
  });
  api.launch('kubelet', { config, kubeconfig: api.kubeconfig, 'node-ip': MACHINE_ADDRESS });
}

async function startDns(api: ApiServer): Promise<void> {
  const zone = (name: string, ...lines: string[]): string =>
    [`${name} {`, `bind ${MACHINE_ADDRESS}`, ...lines, '}', ''].join('\n');
  const services = ['kubernetes {', `kubeconfig ${api.kubeconfig} check`, `ttl ${DNS_CACHE_SECONDS}`, '}'];
  const zones = [
    zone('cluster.local', ...services, `cache ${DNS_CACHE_SECONDS}`),
    zone('.', 'template ANY ANY {', 'rcode NXDOMAIN', '}'),
  ];
  api.launch('coredns', { conf: write(api, 'Corefile', zones.join('')) });
  await until(START_MS, 'names resolve', () => lookup('kubernetes.default.svc').then(Boolean, () => false));
}

function createVolumes(api: ApiServer): void {
  const annotations = { 'storageclass.kubernetes.io/is-default-class': 'true' };
  const storageClass = {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: 'local', annotations },
    provisioner: 'kubernetes.io/no-provisioner',
  };
  const anyMachine = { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'Exists' }] };
  const volumes = Array.from({ length: VOLUMES }, (_, number) => {
    const path = join(api.folder, `volume-${number}`);
    mkdirSync(path);
    const spec = {
      storageClassName: 'local',
      capacity: { storage: '100Gi' },
      accessModes: ['ReadWriteOnce'],
      local: { path },
      nodeAffinity: { required: { nodeSelectorTerms: [anyMachine] } },
    };
    return { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: `volume-${number}` }, spec };
  });
  api.apply({ kind: 'List', items: [storageClass, ...volumes] });
}
