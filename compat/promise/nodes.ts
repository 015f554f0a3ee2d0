import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { expect, until } from '../../test/support/system/expect.ts';
import { type Archive, FOLDER } from './archives.ts';

/** The check has a network of its own, so these ports are free. */
export const kafkaPort = (at: number): number => 9_092 + 100 * at;
export const metricsUrl = (at: number): string => `http://127.0.0.1:${10_092 + 100 * at}`;
export const WEB_URL = 'http://127.0.0.1:11092';
const START_MS = 180_000;

/** The archives grow older, but nothing in them may expire or be compacted. */
const NO_EXPIRY = [
  'offsets.retention.minutes',
  'producer.id.expiration.ms',
  'transaction.max.timeout.ms',
  'transactional.id.expiration.ms',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms',
  'transaction.remove.expired.transaction.cleanup.interval.ms',
].map((name) => [name, 2 ** 31 - 1]);
const SETTINGS = {
  ...Object.fromEntries(NO_EXPIRY),
  'log.retention.ms': -1,
  'log.cleaner.enable': false,
  'wal.bytes': 16 << 20,
  'wal.file.bytes': 1 << 20,
  'offsets.topic.num.partitions': 3,
  'raft.election.timeout.ms': 2_000,
};

/** The servers of a checkout on an unpacked archive. They count from 0; the source of a link follows the nodes. */
export class Nodes {
  /** The end of what all servers have logged. */
  log = '';
  readonly #checkout: string;
  readonly #archive: Archive;
  readonly #running = new Map<number, { readonly child: ChildProcess; readonly closed: Promise<unknown> }>();

  constructor(checkout: string, archive: Archive) {
    this.#checkout = checkout;
    this.#archive = archive;
  }

  /** Starts servers, by default all nodes, unless they run. Waits until they are ready. */
  async start(which = [...this.#archive.folders.keys()]): Promise<void> {
    for (const at of which.filter((each) => !this.#running.has(each))) {
      const child = start(this.#checkout, this.#archive, at);
      child.stderr!.on('data', (text) => {
        this.log = (this.log + text).slice(-4_000);
      });
      this.#running.set(at, { child, closed: once(child, 'close') });
    }
    for (const at of which) {
      await until(START_MS, `node ${at + 1} is ready`, () => {
        for (const { child } of this.#running.values()) expect(child.exitCode === null, 'a node has ended');
        return fetch(`${metricsUrl(at)}/health/ready`).then(
          ({ ok }) => ok,
          () => false,
        );
      });
    }
  }

  /** Ends servers, by default all. An orderly stop must succeed. */
  async end(signal: 'SIGTERM' | 'SIGKILL', which = [...this.#running.keys()]): Promise<void> {
    for (const at of which) this.#running.get(at)!.child.kill(signal);
    for (const at of which) {
      const { child, closed } = this.#running.get(at)!;
      await closed;
      this.#running.delete(at);
      expect(signal === 'SIGKILL' || child.exitCode === 0, `node ${at + 1} ended with ${child.exitCode}`);
    }
  }
}

/** Runs `use`, and then stops the servers that it has left running. */
export async function withNodes<Result>(
  checkout: string,
  archive: Archive,
  use: (nodes: Nodes) => Promise<Result>,
): Promise<Result> {
  const nodes = new Nodes(checkout, archive);
  try {
    const result = await use(nodes);
    await nodes.end('SIGTERM');
    return result;
  } catch (error) {
    throw new Error(`${(error as Error).message}\nThe end of the nodes' log:\n${nodes.log}`, { cause: error });
  } finally {
    await nodes.end('SIGKILL');
  }
}

function start(checkout: string, archive: Archive, at: number): ChildProcess {
  const { folders, source, settings, firstSettings, mode = 'standalone' } = archive;
  const peers = folders.map((_, each) => `127.0.0.1:${kafkaPort(each)}:${kafkaPort(each) + 1}`);
  const all = {
    ...SETTINGS,
    ...settings,
    ...(at === 0 ? firstSettings : {}),
    ...(folders.length > 1 ? { 'cluster.enabled': true, 'cluster.peers': peers.join(), 'node.id': at + 1 } : {}),
    ...(at === folders.length ? { 'kafka.port': kafkaPort(at) } : {}),
    'advertised.addr': '127.0.0.1',
    'data.dir': join(FOLDER, folders[at] ?? source!),
  };
  const flags = Object.entries(all).flatMap(([name, value]) => ['--set', `${name}=${value}`]);
  const env = { PATH: process.env['PATH'], AWS_EC2_METADATA_DISABLED: 'true' };
  return spawn(join(checkout, 'bin/chronik-server'), [...flags, ...mode.split(' ')], {
    env,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
}
