import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../../../test/support/free-port.ts';
import { equal, expect, pause, until } from '../../../test/support/system/expect.ts';
import { type Layout, PATIENCE_MS, type Site } from './site.ts';

export interface Row extends Layout {
  readonly name: string;
  readonly cause: (site: Site) => unknown;
  /** What `doctor` and the console say. Without it, they must find nothing, and no alert may ever fire. */
  readonly finding?: RegExp;
  /** Name and summary of an alert that must fire. */
  readonly alert?: RegExp;
  /** The other alerts that may fire. */
  readonly besides?: readonly string[];
  /** The exit code of `cluster status --check`. */
  readonly check: 0 | 1;
  /** Further checks while the trouble lasts. */
  readonly meanwhile?: (site: Site) => Promise<void>;
}

const LAGS = ['ReplicasOutOfSync', 'RaftHighReplicationLag'];
const LEADERLESS = ['RaftPartitionNoLeader', 'RaftClusterUnhealthy'];

/** With node 3 down or behind, a restart of node 2 must not go on to node 1. */
async function gatesStayClosed(site: Site): Promise<void> {
  await site.restart(2);
  await until(PATIENCE_MS, 'the start of node 2', () => site.isReady(2, ''));
  for (let round = 0; round < 50; round++, await pause(200)) {
    const gates = [await site.isReady(2, 'replicas'), await site.isReady(2, 'replicas&next=lower')];
    equal([...gates, (await site.command('cluster status --check')).code], [false, false, 1], 'the gates');
  }
  expect(await site.isReady(1, 'replicas&next=lower'), 'no pod would be ready');
}

export const TABLE: readonly Row[] = [
  { name: 'calm', cause: () => {}, check: 0, settings: { cores: '2' } },
  {
    name: 'rolling-restart',
    async cause(site) {
      for (const id of [3, 2, 1]) {
        await site.restart(id);
        for (const partition of [0, 1, 2]) await site.write(partition);
        await until(PATIENCE_MS, `the gate of node ${id}`, () => site.isReady(id, 'replicas&next=lower'));
      }
    },
    check: 0,
  },
  {
    name: 'move',
    nodes: 4,
    isQuiet: true,
    settings: { 'replica.move.max.bytes.per.second': String(2 ** 20) },
    async cause(site) {
      await site.run('cluster reassign orders:0=1,2,3');
      for (let round = 0; round < 100; round++)
        await Promise.all(Array.from({ length: 30 }, () => site.write(0, 50_000)));
      await site.run('cluster reassign orders:0=1,2,4 --no-wait');
    },
    check: 0,
    async meanwhile({ prometheus }) {
      const isCopying = 'chronik_reassigning_partitions > 0 and on () chronik_raft_follower_lag_entries > 1000';
      equal((await prometheus.query(isCopying)).length, 1, 'moves that are far from their end');
    },
  },
  {
    name: 'dead-node',
    isQuiet: true,
    cause: ({ cluster }) => cluster.node(3).kill(),
    finding: /^Node 3 does not respond.*nothing listens/,
    alert: /^NodeFenced: node 3/,
    besides: ['NodeDown', ...LAGS],
    check: 1,
    meanwhile: gatesStayClosed,
  },
  {
    name: 'dead-single-server',
    nodes: 1,
    isQuiet: true,
    cause: ({ cluster }) => cluster.node(1).kill(),
    finding: /^No node can be asked.*127\.0\.0\.1/,
    alert: /^NodeDown: 127\.0\.0\.1/,
    besides: ['NoNodeScraped'],
    check: 1,
  },
  {
    name: 'slow-disk',
    cause: ({ faults }) => faults.get(3)!.slow(150),
    finding: /^The disk of node 3 is slow/,
    alert: /^DiskSlow: .*node 3/,
    check: 1,
  },
  {
    name: 'paused-process',
    cause: ({ cluster, repeat }) =>
      repeat(async () => {
        cluster.node(3).pause();
        await pause(400);
        cluster.node(3).resume();
        await pause(100);
      }),
    finding: /^The process of node 3 was paused/,
    alert: /^ProcessPaused: .*node 3/,
    check: 1,
  },
  {
    name: 'one-way-network',
    cause: (site) => site.drop(2, 3, 0),
    finding: /^The network from node 2 to node 3 fails, although the other direction works/,
    alert: /^NodeUnreachable: node 2 cannot reach node 3/,
    besides: [...LAGS, ...LEADERLESS],
    check: 1,
  },
  {
    name: 'wrong-clock',
    cause: ({ faults }) => faults.get(1)!.shiftClock(3 * 3_600),
    finding: /^The clock of node 1 is 3 h ahead of nodes 2 and 3/,
    alert: /^ClockWrong: .*node 1/,
    check: 1,
  },
  {
    name: 'full-disk',
    cause: (site) => site.restart(3, { 'disk.reserve.bytes': String(2 ** 50) }),
    finding: /^The disk of node 3 has only its reserve left/,
    alert: /^DiskReserveReached/,
    besides: ['WritesRefused', ...LAGS],
    check: 1,
  },
  {
    name: 'lagging-replica',
    cause(site) {
      for (const from of [1, 2]) site.drop(from, 3, 3_000);
    },
    finding: /a replica in sync. Replicas on node 3 are behind/,
    alert: /^ReplicasOutOfSync: .*node 3/,
    besides: ['NodeUnreachable', ...LAGS],
    check: 1,
    meanwhile: gatesStayClosed,
  },
  {
    name: 'too-few-replicas',
    async cause(site) {
      await site.cluster.node(3).kill();
      await site.run('cluster remove-node 3');
    },
    finding: /^3 partitions on nodes 1 and 2 have fewer replicas.*No node is free/,
    alert: /^TooFewReplicas: 3 partitions/,
    besides: ['NodeDown'],
    check: 1,
  },
  {
    name: 'unreachable-store',
    hasStore: true,
    settings: { 'remote.log.manager.task.interval.ms': '500' },
    cause: ({ store }) => store!.kill(),
    finding: /^Node \d cannot copy to the object store \(unreachable\)/,
    alert: /^ObjectStoreFails/,
    besides: ['ObjectStoreCopyLags'],
    check: 0,
  },
  {
    name: 'refused-writes',
    cause: (site) => site.run('config set topic:orders max.message.bytes=1000'),
    finding: /^Node \d has refused writes.*MESSAGE_TOO_LARGE/,
    alert: /^WritesRefused: node \d/,
    check: 0,
  },
  {
    name: 'expiring-certificate',
    async cause(site) {
      const file = join(site.folder, 'node.pem');
      const request = 'req -x509 -newkey rsa:2048 -nodes -keyout - -days 5 -subj /CN=localhost';
      writeFileSync(file, execFileSync('openssl', request.split(' '), { stdio: 'pipe' }));
      await site.restart(3, {
        listeners: `PLAINTEXT://${site.cluster.node(3).bootstrap},SSL://127.0.0.1:${await freePort()}`,
        'ssl.keystore.type': 'PEM',
        'ssl.keystore.location': file,
      });
    },
    finding: /^The certificate of node 3 for the listener SSL expires in 5 d/,
    alert: /^CertificateExpires/,
    check: 0,
  },
];
