import { type ChildProcess, execFile, execFileSync, spawn, spawnSync } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { cacheRoot } from '../../../test/support/system/paths.ts';

export const NAMESPACE = 'kafka';
export const API_PORT = 6443;
export const SERVICE_NETWORK = '10.96.0.0/16';
const START_MS = 120_000;
export const program = (name: string): string => join(cacheRoot, 'kubernetes', 'bin', name);

// biome-ignore lint/suspicious/noExplicitAny: objects of Kubernetes are only looked into
export type Resource = any;

/** A real API server of Kubernetes with its etcd, in this process's network namespace. It runs no pods by itself. */
export class ApiServer {
  readonly #children: ChildProcess[] = [];
  readonly #environment: NodeJS.ProcessEnv;
  /** Has the certificate, the keys and the logs. */
  readonly folder: string;
  /** Gives its user all rights. */
  readonly kubeconfig: string;

  private constructor(folder: string) {
    this.folder = folder;
    this.kubeconfig = join(folder, 'config');
    this.#environment = { PATH: process.env['PATH'], HOME: folder, KUBECONFIG: this.kubeconfig };
  }

  static async start(folder: string, address: string): Promise<ApiServer> {
    const server = new ApiServer(folder);
    const at = (name: string): string => join(folder, name);
    mkdirSync(folder, { recursive: true });
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    writeFileSync(at('accounts.key'), privateKey.export({ type: 'pkcs1', format: 'pem' }));
    writeFileSync(at('tokens'), 'check,admin,1,system:masters\n');
    server.launch(program('etcd'), { 'data-dir': at('etcd'), 'unsafe-no-fsync': 'true' });
    server.launch(program('kube-apiserver'), {
      'etcd-servers': 'http://127.0.0.1:2379',
      'cert-dir': folder,
      'advertise-address': address,
      'secure-port': String(API_PORT),
      'token-auth-file': at('tokens'),
      'authorization-mode': 'RBAC',
      'service-cluster-ip-range': SERVICE_NETWORK,
      'kubelet-preferred-address-types': 'InternalIP',
      'service-account-issuer': 'https://kubernetes.default.svc',
      'service-account-key-file': at('accounts.key'),
      'service-account-signing-key-file': at('accounts.key'),
    });
    const config = {
      'current-context': 'check',
      contexts: [{ name: 'check', context: { cluster: 'check', user: 'admin', namespace: NAMESPACE } }],
      clusters: [
        {
          name: 'check',
          cluster: { server: `https://${address}:${API_PORT}`, 'certificate-authority': at('apiserver.crt') },
        },
      ],
      users: [{ name: 'admin', user: { token: 'check' } }],
    };
    writeFileSync(at('config'), JSON.stringify(config), { mode: 0o600 });
    for (const endMs = Date.now() + START_MS; ; await sleep(1_000)) {
      if (spawnSync(program('kubectl'), ['get', '--raw', '/readyz'], { env: server.#environment }).status === 0) break;
      if (Date.now() < endMs) continue;
      await server.stop();
      throw new Error(
        `the API server has not started:\n${readFileSync(at('kube-apiserver.log'), 'utf8').slice(-2_000)}`,
      );
    }
    const strict = { 'pod-security.kubernetes.io/enforce': 'restricted' };
    server.apply({ kind: 'Namespace', metadata: { name: NAMESPACE, labels: strict } });
    // A controller would do this.
    const data = { 'ca.crt': readFileSync(at('apiserver.crt'), 'utf8') };
    server.apply({ kind: 'ConfigMap', metadata: { name: 'kube-root-ca.crt' }, data });
    server.apply({ kind: 'ServiceAccount', metadata: { name: 'default' } });
    return server;
  }

  /** Starts a daemon that ends with this server. */
  launch(path: string, flags: Readonly<Record<string, string>>): void {
    const args = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
    const log = openSync(join(this.folder, `${basename(path)}.log`), 'w');
    this.#children.push(spawn(path, args, { env: this.#environment, stdio: ['ignore', log, log] }));
  }

  /** Like `run`, for commands that wait while this process must go on. */
  async runAside(name: string, args: readonly string[], input = ''): Promise<string> {
    const running = promisify(execFile)(program(name), args, { env: this.#environment, maxBuffer: 1 << 26 });
    running.child.stdin!.on('error', () => {}).end(input);
    return (await running).stdout;
  }

  /** Runs helm or kubectl, and returns its output. Throws with its error output. */
  run(name: string, args: readonly string[], input = ''): string {
    return execFileSync(program(name), args, { env: this.#environment, input, encoding: 'utf8', stdio: 'pipe' });
  }

  apply(resource: object, ...flags: string[]): Resource {
    const text = JSON.stringify({ apiVersion: 'v1', ...resource });
    return JSON.parse(this.run('kubectl', ['apply', '--server-side', '-o', 'json', '-f', '-', ...flags], text));
  }

  get(kind: string, name: string): Resource {
    return JSON.parse(this.run('kubectl', ['get', kind, name, '-o', 'json']));
  }

  /** The content of a secret, as texts. */
  secret(name: string): Record<string, string> {
    const entries = Object.entries(this.get('secret', name).data as Record<string, string>);
    return Object.fromEntries(entries.map(([key, value]) => [key, Buffer.from(value, 'base64').toString()]));
  }

  async stop(): Promise<void> {
    for (const child of this.#children) if (child.kill('SIGKILL')) await once(child, 'exit');
  }
}
