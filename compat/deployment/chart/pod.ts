import { execFileSync } from 'node:child_process';
import { chmodSync, chownSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Container, type RunOptions } from '../image/container.ts';
import { API_PORT, type ApiServer, type Resource } from './api-server.ts';

/** Of the bridge between the pods, where the API server is. */
export const HOST_ADDRESS = '192.0.2.1';
export const podAddress = (index: number): string => `192.0.2.${10 + index}`;

/** Gives each of these pods a network namespace on one bridge. */
export function connectPods(count: number): void {
  const ip = (words: string): void => void execFileSync('ip', words.split(' '));
  execFileSync('mount', ['-t', 'tmpfs', 'none', '/run']);
  for (const words of [
    'link set lo up',
    'link add pods type bridge',
    `address add ${HOST_ADDRESS}/24 dev pods`,
    'link set pods up',
  ])
    ip(words);
  for (let index = 0; index < count; index++) {
    ip(`netns add pod${index}`);
    ip(`link add pod${index} master pods up type veth peer name eth0 netns pod${index}`);
    for (const words of [`address add ${podAddress(index)}/24 dev eth0`, 'link set eth0 up', 'link set lo up'])
      ip(`-n pod${index} ${words}`);
  }
}

/** Runs a pod template in the built image, with its volumes, variables and commands, as a kubelet would. */
export class Pod {
  readonly #api: ApiServer;
  readonly #work: string;
  readonly #name: string;
  readonly #index: number;
  readonly #spec: Resource;
  readonly #volumes = new Map<string, string>();

  constructor(
    api: ApiServer,
    work: string,
    name: string,
    index: number,
    { spec: template }: Resource,
    claims: readonly Resource[] = [],
  ) {
    const claimed = claims.map(({ metadata }) => ({
      name: metadata.name,
      persistentVolumeClaim: { claimName: metadata.name },
    }));
    const spec = { ...template, volumes: [...template.volumes, ...claimed] };
    this.#api = api;
    this.#work = work;
    this.#name = name;
    this.#index = index;
    // The API server checks it against the restricted standard for pods, and fills in defaults.
    this.#spec = api.apply({ kind: 'Pod', metadata: { name }, spec }, '--dry-run=server').spec;
    for (const volume of this.#spec.volumes) this.#makeVolume(volume);
  }

  /** Runs the init containers, and starts the main one. */
  start(): Container {
    for (const each of this.#spec.initContainers ?? [])
      Container.run(this.#work, each.command, '', this.#options(each));
    const [main] = this.#spec.containers;
    return new Container(this.#work, this.#options(main), main.args);
  }

  /** As kubectl exec; without a command, runs that of the container to its end. */
  run(command?: readonly string[], input = ''): string {
    const [main] = this.#spec.containers;
    return Container.run(this.#work, command ?? [...main.command, ...main.args], input, this.#options(main));
  }

  /** The variables of the main container. */
  get environment(): Readonly<Record<string, string>> {
    return this.#options(this.#spec.containers[0]).environment!;
  }

  /** The status of its probes. */
  probes(): string[] {
    const [{ ports, livenessProbe, readinessProbe }] = this.#spec.containers;
    return [livenessProbe, readinessProbe].map(({ httpGet: { scheme, port, path } }) => {
      const url = `${scheme}://${podAddress(this.#index)}:${ports.find(({ name }: Resource) => name === port).containerPort}${path}`;
      return execFileSync('curl', ['-sk', '--noproxy', '*', '-o', '/dev/null', '-w', '%{http_code}', url], {
        encoding: 'utf8',
      });
    });
  }

  #makeVolume({ name, secret, configMap, projected, persistentVolumeClaim }: Resource): void {
    const volume = `${this.#name}-${name}`;
    const folder = join(this.#work, 'volumes', volume);
    const { fsGroup } = this.#spec.securityContext;
    if (persistentVolumeClaim === undefined) rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder, { recursive: true });
    const files: Record<string, string> = {};
    for (const source of projected?.sources ?? [{ configMap }]) {
      if (source.configMap !== undefined) Object.assign(files, this.#api.get('configmap', source.configMap.name).data);
      if (source.serviceAccountToken !== undefined)
        files[source.serviceAccountToken.path] = this.#api
          .run('kubectl', ['create', 'token', this.#spec.serviceAccountName])
          .trim();
    }
    if (secret !== undefined) Object.assign(files, this.#api.secret(secret.secretName));
    const source = secret ?? configMap ?? projected;
    for (const [file, text] of Object.entries(files)) {
      writeFileSync(join(folder, file), text, { mode: source.defaultMode });
      chownSync(join(folder, file), 0, fsGroup);
    }
    chownSync(folder, 0, fsGroup);
    chmodSync(folder, source === undefined ? 0o2770 : 0o750);
    this.#volumes.set(name, volume);
  }

  #options({ env = [], envFrom = [], volumeMounts }: Resource): RunOptions {
    const fields: Record<string, string> = {
      'metadata.name': this.#name,
      "metadata.labels['apps.kubernetes.io/pod-index']": String(this.#index),
      'spec.nodeName': `machine-${this.#index}`,
    };
    const environment: Record<string, string> = {
      KUBERNETES_SERVICE_HOST: HOST_ADDRESS,
      KUBERNETES_SERVICE_PORT: String(API_PORT),
      KUBERNETES_PORT: `tcp://${HOST_ADDRESS}:${API_PORT}`,
    };
    for (const { secretRef } of envFrom) Object.assign(environment, this.#api.secret(secretRef.name));
    for (const { name, value = '', valueFrom: { fieldRef, secretKeyRef, configMapKeyRef } = {} as Resource } of env) {
      if (fieldRef !== undefined) environment[name] = fields[fieldRef.fieldPath]!;
      else if (secretKeyRef !== undefined) environment[name] = this.#api.secret(secretKeyRef.name)[secretKeyRef.key]!;
      else if (configMapKeyRef !== undefined) {
        const { name: map, key, optional = false } = configMapKeyRef;
        const found = this.#api.run('kubectl', [
          'get',
          'configmap',
          map,
          '-o',
          'json',
          `--ignore-not-found=${optional}`,
        ]);
        if (found !== '') environment[name] = JSON.parse(found).data[key];
      } else
        environment[name] = value.replaceAll(/\$\$|\$\((\w+)\)/g, (all: string, other?: string) =>
          other === undefined ? '$' : (environment[other] ?? all),
        );
    }
    const { runAsUser, runAsGroup } = this.#spec.securityContext;
    const volumes = Object.fromEntries(
      volumeMounts.map(({ name, mountPath }: Resource) => [mountPath, this.#volumes.get(name)]),
    );
    return { name: this.#name, user: `${runAsUser}:${runAsGroup}`, environment, volumes, network: `pod${this.#index}` };
  }
}
