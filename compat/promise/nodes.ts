import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { expect, pause, until } from '../../test/support/system/expect.ts';
import { type Archive, FOLDER } from './archives.ts';

/** The check has a network of its own, so these ports are free. */
export const BOOTSTRAP = '127.0.0.1:9092';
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

/** Runs `use` while the servers of `checkout` run on the unpacked archive, and then stops them, which must succeed. */
export async function withNodes<Result>(
  checkout: string,
  archive: Archive,
  use: () => Promise<Result>,
): Promise<Result> {
  let log = '';
  const nodes = archive.folders.map((_, at) => start(checkout, archive, at));
  for (const node of nodes) {
    node.stderr!.on('data', (text) => {
      log = (log + text).slice(-4_000);
    });
  }
  const exits = Promise.all(nodes.map(async (node) => (await once(node, 'close'))[0]));
  try {
    for (const at of nodes.keys()) {
      await until(START_MS, `node ${at + 1} is ready`, async () => {
        expect(
          nodes.every(({ exitCode }) => exitCode === null),
          'a node has ended',
        );
        await pause(200);
        return fetch(`${metricsUrl(at)}/health/ready`).then(
          ({ ok }) => ok,
          () => false,
        );
      });
    }
    const result = await use();
    for (const node of nodes) node.kill('SIGTERM');
    expect(
      (await exits).every((code) => code === 0),
      `the nodes ended with ${await exits}`,
    );
    return result;
  } catch (error) {
    throw new Error(`${(error as Error).message}\nThe end of the nodes' log:\n${log}`, { cause: error });
  } finally {
    for (const node of nodes) node.kill('SIGKILL');
    await exits;
  }
}

function start(checkout: string, { folders, settings, firstSettings }: Archive, at: number): ChildProcess {
  const peers = folders.map((_, each) => `127.0.0.1:${9_092 + 100 * each}:${9_093 + 100 * each}`);
  const all = {
    ...SETTINGS,
    ...settings,
    ...(at === 0 ? firstSettings : {}),
    ...(folders.length > 1 ? { 'cluster.enabled': true, 'cluster.peers': peers.join(), 'node.id': at + 1 } : {}),
    'advertised.addr': '127.0.0.1',
    'data.dir': join(FOLDER, folders[at]!),
  };
  const flags = Object.entries(all).flatMap(([name, value]) => ['--set', `${name}=${value}`]);
  const env = { PATH: process.env['PATH'] };
  return spawn(join(checkout, 'bin/chronik-server'), [...flags, 'standalone'], {
    env,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
}
