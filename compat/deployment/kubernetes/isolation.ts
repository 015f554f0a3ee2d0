import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SERVICE_NETWORK } from '../chart/api-server.ts';

export const POD_NETWORK = '10.244.0.0/16';
export const BRIDGE = 'pods';
/** Of the bridge, where the API server, the kubelet and DNS listen. */
export const MACHINE_ADDRESS = '10.244.0.1';

const CGROUPS = '/sys/fs/cgroup';
const CONTROLLERS = ['blkio', 'cpu', 'cpuacct', 'cpuset', 'devices', 'freezer', 'memory', 'pids', 'systemd'];
/** What a kubelet demands of the whole machine, and would otherwise change. */
const KERNEL_SETTINGS = {
  'vm/overcommit_memory': 1,
  'vm/panic_on_oom': 0,
  'kernel/panic': 10,
  'kernel/panic_on_oops': 1,
  'kernel/keys/root_maxkeys': 1_000_000,
  'kernel/keys/root_maxbytes': 25_000_000,
};

/**
 * Runs a command in namespaces without a route to the outside, below cgroups of its own. Returns its exit code. No process
 * outlives it.
 */
export function runIsolated(command: readonly string[]): number {
  if (!existsSync(join(CGROUPS, 'memory'))) throw new Error('this check needs cgroups v1: pass --without kubernetes');
  const groups = CONTROLLERS.map(createCgroup);
  const enter = groups.map((group) => `echo 0 > '${group}/cgroup.procs'`).join(' && ');
  const namespaces = '--cgroup --net --mount --uts --ipc --pid --fork --mount-proc --kill-child';
  // Process 1 stays a shell, which collects the orphans that containerd leaves.
  const script = `${enter} && exec unshare ${namespaces} bash -c '"$@"; exit' init "$@"`;
  try {
    return spawnSync('bash', ['-c', script, 'outside', ...command], { stdio: 'inherit' }).status ?? 1;
  } finally {
    spawnSync('find', [...groups, '-depth', '-type', 'd', '-delete'], { stdio: 'inherit' });
  }
}

function createCgroup(controller: string): string {
  const own = new RegExp(`^\\d+:(?:name=)?${controller}:(.*)$`, 'm').exec(readFileSync('/proc/self/cgroup', 'utf8'));
  const parent = join(CGROUPS, controller, own?.[1] ?? '');
  const group = join(parent, `chronik-check-${process.pid}`);
  mkdirSync(group);
  // A new cpuset takes no process until it has processors and memory.
  for (const file of controller === 'cpuset' ? ['cpuset.cpus', 'cpuset.mems'] : [])
    writeFileSync(join(group, file), readFileSync(join(parent, file)));
  return group;
}

/** Inside of `runIsolated`: gives this process a machine of its own, whose files are in `folder`. */
export function prepareMachine(folder: string): void {
  const run = (line: string): void => void execFileSync(line.split(' ')[0]!, line.split(' ').slice(1));
  const bind = (source: string, target: string): void => void execFileSync('mount', ['--bind', source, target]);
  const replace = (target: string, content: string): void => {
    const source = join('/run', target.replaceAll('/', '-'));
    writeFileSync(source, content);
    bind(source, target);
  };
  for (const line of [
    'hostname machine',
    'mount -t sysfs none /sys',
    `mount -t tmpfs none ${CGROUPS}`,
    'mount -t tmpfs none /run',
  ])
    run(line);
  for (const controller of CONTROLLERS) {
    mkdirSync(join(CGROUPS, controller));
    const options = controller === 'systemd' ? 'none,name=systemd' : controller;
    run(`mount -t cgroup -o ${options} none ${CGROUPS}/${controller}`);
  }
  for (const name of ['lib', 'log']) {
    mkdirSync(join(folder, name), { recursive: true });
    bind(join(folder, name), `/var/${name}`);
  }
  replace('/etc/resolv.conf', `nameserver ${MACHINE_ADDRESS}\nsearch cluster.local\noptions ndots:5\n`);
  for (const [name, value] of Object.entries(KERNEL_SETTINGS)) replace(`/proc/sys/${name}`, `${value}\n`);
  run('mount --make-rshared /');
  for (const words of [
    'link set lo up',
    // Without a fixed address, the bridge takes that of a pod, and changes it when the pod ends.
    `link add ${BRIDGE} address 02:00:0a:f4:00:01 type bridge`,
    `address add ${MACHINE_ADDRESS}/16 dev ${BRIDGE}`,
    `link set ${BRIDGE} up`,
    `route add ${SERVICE_NETWORK} dev ${BRIDGE}`,
  ])
    run(`ip ${words}`);
  // These two belong to the network namespace.
  for (const name of ['ipv4/ip_forward', 'bridge/bridge-nf-call-iptables']) writeFileSync(`/proc/sys/net/${name}`, '1');
}
