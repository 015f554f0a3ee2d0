import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pause, until } from '../../../test/support/system/expect.ts';
import { type ApiServer, NAMESPACE, type Resource } from '../chart/api-server.ts';

const HEALTHY_MS = 420_000;
/** Each look starts programs, which compete with the nodes. */
const POLL_MS = 2_000;
const PODS = 'app.kubernetes.io/name=chronik';
/** The chart asks for a whole core for each pod. */
const VALUES = { resources: { requests: { cpu: '100m' } } };

export interface PodState {
  readonly name: string;
  readonly uid: string;
  readonly restarts: number;
  /** When its container was started; undefined while that does not run. Kubernetes has these times in whole seconds. */
  readonly startedMs: number | undefined;
  readonly readyMs: number | undefined;
}

/** The release `events` of the chart, as its operator handles it. */
export class Release {
  readonly bootstrap = `events.${NAMESPACE}.svc:9092`;
  readonly #api: ApiServer;

  constructor(api: ApiServer) {
    this.#api = api;
  }

  kubectl(words: string, input?: string): Promise<string> {
    return this.#api.runAside('kubectl', words.split(' '), input);
  }

  admin(words: string, input?: string): Promise<string> {
    return this.kubectl(`exec -i events-0 -c chronik -- /etc/chronik/bin/admin ${words}`, input);
  }

  /** Installs or upgrades, with these values alone. */
  async apply(chart: string, values: object = {}): Promise<void> {
    const words = ['upgrade', '--install', 'events', chart, '--reset-values', '--values', '-'];
    await this.#api.runAside('helm', words, JSON.stringify({ ...VALUES, ...values }));
  }

  /** Runs a command of the manual, such as `upgrade events CHART --reuse-values …`. */
  async helm(...words: readonly string[]): Promise<void> {
    await this.#api.runAside('helm', words);
  }

  async pods(): Promise<PodState[]> {
    const { items } = JSON.parse(await this.kubectl(`get pods -l ${PODS} -o json`));
    return items.map(({ metadata, status }: Resource): PodState => {
      const container = status.containerStatuses?.[0];
      const ready = status.conditions?.find(({ type, status: is }: Resource) => type === 'Ready' && is === 'True');
      const timeOf = (text: string | undefined) => (text && !metadata.deletionTimestamp ? Date.parse(text) : undefined);
      return {
        name: metadata.name,
        uid: metadata.uid,
        restarts: container?.restartCount ?? 0,
        startedMs: timeOf(container?.state.running?.startedAt),
        readyMs: timeOf(ready?.lastTransitionTime),
      };
    });
  }

  async deleteAllPods(): Promise<void> {
    await this.kubectl(`delete pods -l ${PODS}`);
  }

  /** Waits until the rollout is complete, and the cluster is healthy with exactly one member for each pod. */
  async healthy(replicas: number): Promise<void> {
    await this.kubectl(`rollout status statefulset/events --timeout ${HEALTHY_MS}ms`);
    await until(HEALTHY_MS, `${replicas} nodes are healthy`, async () => {
      await pause(POLL_MS);
      const pods = await this.pods();
      if (pods.length !== replicas || pods.some(({ readyMs }) => readyMs === undefined)) return false;
      const status = await this.admin('cluster status --check --output json').catch(() => undefined);
      return status !== undefined && JSON.parse(status).members.length === replicas;
    });
  }

  /** Creates a user, and returns the variables with which the clients of compat/ log in as that user. */
  async login(): Promise<Record<string, string>> {
    const [user, password, authority] = ['load', 'made-up-password', join(this.#api.folder, 'authority.pem')];
    writeFileSync(authority, this.#api.secret('events-security')['authority.pem']!);
    await this.admin(`user set ${user}`, password);
    await this.admin(`acl add --principal User:${user} --operation All --topic * --group *`);
    return { COMPAT_USER: user, COMPAT_PASSWORD: password, COMPAT_AUTHORITY: authority };
  }

  /** The state of the pods and the end of their logs. */
  async describe(): Promise<string> {
    const parts = await Promise.allSettled([
      this.kubectl('get pods -o wide'),
      this.kubectl('logs -l app.kubernetes.io/instance=events --prefix --tail 25'),
    ]);
    return parts.map((part) => (part.status === 'fulfilled' ? part.value : part.reason.message)).join('\n');
  }
}
