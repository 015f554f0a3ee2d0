import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { secureNode } from '../../src/security/index.ts';
import { freePort } from '../../test/support/free-port.ts';
import { Broker, type BrokerKind } from '../../test/support/system/broker.ts';
import { Cluster } from '../../test/support/system/cluster.ts';
import { settingsOf } from '../../test/support/system/settings.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { separateNodes } from './distance.ts';
import { mountLimitedDisk, verifyLimit } from './limited-disk.ts';

export type SetupName =
  'new node' | 'one node' | 'limited disk' | 'two limited disks' | 'three nodes' | 'distant nodes' | 'growing cluster';

/** A running broker or cluster. */
export interface Subject {
  readonly kind: BrokerKind;
  readonly bootstrap: string;
  /** On the file system that has its data. */
  readonly directory: string;
  readonly pids: () => number[];
  readonly logTail: () => string;
  readonly startMs?: number;
  readonly tls?: { readonly bootstrap: string; readonly authority: string };
  readonly cluster?: Cluster;
}

/** How a broker differs from the usual one. */
interface Changes {
  readonly program?: string | undefined;
  readonly settings?: Readonly<Record<string, string>>;
}

/** From the first port to that of the TLS listener; Kafka's controller is between them. */
const TLS_DISTANCE = 2;

/** The only change to the defaults: the files of deleted topics go at once, and not during a later round. */
function promptDeletion(kind: BrokerKind): Record<string, string> {
  return { 'log.segment.delete.delay.ms': '100', ...(kind === 'kafka' ? { 'log.initial.task.delay.ms': '100' } : {}) };
}

/** The brokers that a group of scenarios shares, with their folders and disks. */
export class Setup {
  readonly name: SetupName;
  readonly #undo: (() => unknown)[] = [];
  readonly #log: (line: string) => void;
  #starting: Promise<Subject> | undefined;
  #closing: Promise<void> | undefined;

  constructor(name: SetupName, log: (line: string) => void) {
    this.name = name;
    this.#log = log;
  }

  /** `program` is used instead of the chronik-server of this checkout. */
  start(kind: BrokerKind, program?: string): Promise<Subject> {
    if (this.#closing !== undefined) throw new Error('the run was interrupted');
    this.#starting = this.#start(kind, { program });
    return this.#starting;
  }

  async #start(kind: BrokerKind, changes: Changes): Promise<Subject> {
    const { path, remove } = temporaryDirectory('bench');
    this.#undo.push(remove);
    switch (this.name) {
      case 'new node':
        return this.#node(kind, path, changes);
      case 'one node':
        return this.#nodeWithTls(kind, path, changes);
      case 'three nodes':
      case 'distant nodes':
        return this.#cluster(kind, path, changes);
      case 'growing cluster':
        return this.#cluster(kind, path, { ...changes, settings: { 'balancer.delay.ms': '2000' } }, 1);
      case 'limited disk':
        return this.#node(kind, this.#limitedDisk(kind, path), changes);
      case 'two limited disks': {
        // Kafka has no write-ahead log, and keeps to one disk.
        const settings = kind === 'kafka' ? {} : { 'wal.dir': this.#limitedDisk(kind, join(path, 'wal')) };
        return this.#node(kind, this.#limitedDisk(kind, path), { ...changes, settings });
      }
    }
  }

  #limitedDisk(kind: BrokerKind, directory: string): string {
    mkdirSync(directory, { recursive: true });
    const disk = mountLimitedDisk(directory, (undo) => this.#undo.push(undo));
    const { direct, buffered } = verifyLimit(disk);
    this.#log(`  disk of ${kind}: dd writes ${direct} MB/s directly, and ${buffered} MB/s through the page cache`);
    return disk;
  }

  close(): Promise<void> {
    this.#closing ??= (async () => {
      // A broker that is still starting would be left behind.
      await this.#starting?.catch(() => {});
      for (const undo of this.#undo.toReversed()) {
        try {
          await undo();
        } catch (error) {
          this.#log(`cannot clean up: ${(error as Error).message}`);
        }
      }
    })();
    return this.#closing;
  }

  async #node(kind: BrokerKind, directory: string, { program, settings }: Changes, port?: number): Promise<Subject> {
    const environment = settingsOf(kind, { ...promptDeletion(kind), ...settings });
    const broker = await Broker.start({ kind, directory, program, environment, port: port ?? (await freePort()) });
    this.#undo.push(() => broker.kill());
    return {
      kind,
      directory,
      bootstrap: `127.0.0.1:${broker.port}`,
      startMs: broker.startMs,
      pids: () => [broker.pid],
      logTail: () => broker.logTail(15),
    };
  }

  async #nodeWithTls(kind: BrokerKind, directory: string, changes: Changes): Promise<Subject> {
    const secure = join(directory, 'secure');
    await secureNode(secure, secure, ['localhost', '127.0.0.1']);
    const port = await freePort(TLS_DISTANCE + 1);
    const tls = { bootstrap: `127.0.0.1:${port + TLS_DISTANCE}`, authority: join(secure, 'authority.pem') };
    const listeners = [`OPEN://127.0.0.1:${port}`, `SECURE://${tls.bootstrap}`];
    const settings = {
      listeners: [...listeners, ...(kind === 'kafka' ? [`CONTROLLER://127.0.0.1:${port + 1}`] : [])].join(','),
      'advertised.listeners': listeners.join(','),
      'listener.security.protocol.map': 'OPEN:PLAINTEXT,SECURE:SSL,CONTROLLER:PLAINTEXT',
      'ssl.keystore.location': join(secure, 'server.pem'),
      ...(kind === 'kafka' ? { 'inter.broker.listener.name': 'OPEN', 'ssl.keystore.type': 'PEM' } : {}),
      ...changes.settings,
    };
    return { ...(await this.#node(kind, directory, { ...changes, settings }, port)), tls };
  }

  async #cluster(kind: BrokerKind, directory: string, changes: Changes, joiners = 0): Promise<Subject> {
    const settings = { ...promptDeletion(kind), ...changes.settings };
    const cluster = await Cluster.plan({ kind, directory, settings, joiners, startTimeoutMs: 180_000 });
    for (const node of cluster.nodes) node.program = changes.program;
    if (this.name === 'distant nodes') this.#undo.push(await separateNodes(cluster));
    this.#undo.push(() => cluster.killAll());
    await cluster.launch();
    return {
      kind,
      directory,
      cluster,
      bootstrap: cluster.bootstrap,
      pids: () => cluster.nodes.filter(({ running }) => running).map(({ pid }) => pid),
      logTail: () => cluster.logTails(),
    };
  }
}
