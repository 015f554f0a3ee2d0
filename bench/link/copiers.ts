import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createLink, deleteLink, KafkaClient } from '../../src/client/index.ts';
import { freePort } from '../../test/support/free-port.ts';
import { until } from '../../test/support/system/expect.ts';
import { cacheRoot } from '../../test/support/system/paths.ts';
import { ServerProcess } from '../../test/support/system/server-process.ts';
import { clientJars, type Driver } from '../comparison/driver.ts';
import type { Subject } from '../comparison/setups.ts';

export const LINK = 'bench';
const START_MS_MAX = 120_000;
const BYTES = 'org.apache.kafka.connect.converters.ByteArrayConverter';

/** A target with whatever copies to it. */
export interface Copier {
  /** Its processes are the target and, if there is one, MirrorMaker. */
  readonly subject: Subject;
  /** Of the target. */
  readonly client: KafkaClient;
  /** Begins to copy a topic from its first offset. */
  start(topic: string, partitions: number): Promise<void>;
  stop(): Promise<void>;
  close(): Promise<void>;
}

function clientOf({ bootstrap }: Subject): KafkaClient {
  const [host = '', port] = bootstrap.split(':');
  return new KafkaClient([{ host, port: Number(port) }], 'bench');
}

export function linkCopier(source: Subject, target: Subject): Copier {
  const client = clientOf(target);
  return {
    subject: target,
    client,
    async start(topic) {
      await createLink(client, LINK, { bootstrapServers: [source.bootstrap], topicPatterns: [topic] });
    },
    async stop() {
      await deleteLink(client, LINK, true);
    },
    close: async () => client.close(),
  };
}

/**
 * MirrorMaker 2 in its cheapest form: only the source connector, at least once, in a standalone worker. The worker stays up, and each
 * copy is a new connector in it.
 */
export class MirrorMaker implements Copier {
  readonly subject: Subject;
  readonly client: KafkaClient;
  readonly #source: Subject;
  readonly #driver: Driver;
  readonly #worker: ServerProcess;
  #url = '';
  #connectors = 0;

  constructor(source: Subject, target: Subject, driver: Driver) {
    const worker = new ServerProcess(join(target.directory, 'mirror-maker.log'));
    this.subject = {
      ...target,
      pids: () => [...target.pids(), worker.pid],
      logTail: () => `${target.logTail()}\n${worker.logTail()}`,
    };
    this.client = clientOf(target);
    this.#source = source;
    this.#driver = driver;
    this.#worker = worker;
  }

  /** `settings`: of the worker, each as NAME=VALUE. */
  async launch(settings: readonly string[]): Promise<void> {
    const { bootstrap, directory } = this.subject;
    this.#url = `http://127.0.0.1:${await freePort()}`;
    const file = join(directory, 'worker.properties');
    const lines = [
      `bootstrap.servers=${bootstrap}`,
      `listeners=${this.#url}`,
      `offset.storage.file.filename=${join(directory, 'offsets')}`,
      ...['key', 'value', 'header'].map((part) => `${part}.converter=${BYTES}`),
      'plugin.discovery=service_load',
    ];
    writeFileSync(file, [...lines, ...settings].join('\n'));
    const java = ['-Xms1G', '-Xmx1G', '-XX:+UseG1GC', '-cp', `${join(cacheRoot, 'java', 'classes')}:${clientJars}/*`];
    const parameters = [...java, 'org.apache.kafka.connect.cli.ConnectStandalone', file];
    this.#worker.spawn({ program: 'java', parameters, environment: {} });
    await until(START_MS_MAX, 'MirrorMaker answers', async () => {
      if (!this.#worker.running) throw new Error(`MirrorMaker has ended:\n${this.#worker.logTail()}`);
      return (await fetch(`${this.#url}/health`).catch(() => undefined))?.ok === true;
    });
  }

  async start(topic: string, partitions: number): Promise<void> {
    await this.#driver.ask('create', this.subject.bootstrap, topic, partitions, 1);
    this.#connectors++;
    await this.#ask('PUT', '/config', {
      'connector.class': 'org.apache.kafka.connect.mirror.MirrorSourceConnector',
      'tasks.max': '2',
      topics: topic,
      'source.cluster.alias': 'source',
      'target.cluster.alias': 'target',
      'source.cluster.bootstrap.servers': this.#source.bootstrap,
      'target.cluster.bootstrap.servers': this.subject.bootstrap,
      'replication.policy.class': 'org.apache.kafka.connect.mirror.IdentityReplicationPolicy',
      'replication.factor': '1',
      'offset-syncs.topic.replication.factor': '1',
      'sync.topic.acls.enabled': 'false',
    });
  }

  stop(): Promise<void> {
    return this.#ask('DELETE', '');
  }

  close(): Promise<void> {
    this.client.close();
    return this.#worker.kill();
  }

  async #ask(method: string, path: string, body?: object): Promise<void> {
    const response = await fetch(`${this.#url}/connectors/copy-${this.#connectors}${path}`, {
      method,
      ...(body && { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`MirrorMaker answers ${method} with ${response.status}: ${text}`);
  }
}
