import { join } from 'node:path';
import type { Cluster, ClusterNode } from '../../../test/support/system/cluster.ts';
import { contains, equal, expect, pause, until } from '../../../test/support/system/expect.ts';
import { Load } from '../../../test/support/system/load.ts';
import { expectWithinPromise, slowness } from '../../../test/support/system/machine.ts';
import { repositoryRoot } from '../../../test/support/system/paths.ts';
import { unpackRelease } from '../../../test/support/system/releases.ts';
import { Secured } from '../../../test/support/system/secured.ts';
import { kafkaTool, type Run, runProgram } from '../../../test/support/system/tools.ts';
import { restart, restartGapMs, underLoad } from './failover.ts';
import { refuses } from './refusals.ts';
import { allInSync, ms, type Scenario } from './scenario.ts';
import { searchUpgrade } from './search-upgrade.ts';

/** The latest release that runs beside this one. */
const PREVIOUS = '0.8.0';

/** Restarts a node with another chronik-server; undefined: the one under test. */
async function replace(node: ClusterNode, cluster: Cluster, program: string | undefined): Promise<void> {
  node.program = program;
  await restart(node, cluster);
  await pause(1500);
}

/** Returns the highest supported and the finalized feature level, as Kafka's FeatureCommand shows them. */
async function levels(cluster: Cluster): Promise<{ readonly known: number; readonly finalized: number }> {
  const described = await kafkaTool(cluster.bootstrap, 'FeatureCommand', ['describe']);
  const pattern = /chronik\.version\s.*SupportedMaxVersion: (\d+)\s+FinalizedVersionLevel: (\d+)/;
  const [, known, finalized] = pattern.exec(described) ?? [];
  expect(known !== undefined, `no chronik.version in:\n${described}`);
  return { known: Number(known), finalized: Number(finalized) };
}

/** Waits until a transactional load has committed and copied further records. */
async function expectProgress(transactions: Load, when: string): Promise<void> {
  const { acked, read } = transactions.stat;
  await until(
    60_000,
    `transactions go on ${when}`,
    () => transactions.stat.acked > acked && transactions.stat.read > read,
  );
}

const rollingUpgrade: Scenario = {
  shows: `three nodes go from ${PREVIOUS} to this release under load, one of them also back: no error, nothing lost`,
  chronikOnly: true,
  run: async (stage) => {
    const [older, newer] = [unpackRelease(PREVIOUS, join(stage.directory, PREVIOUS)), undefined];
    // The full rates saturate a slow machine, and the gaps would then measure its run queue.
    const factor = slowness();
    const [recordRate, transactionRate] = [Math.round(100 / factor), Math.round(20 / factor)];
    stage.tell(`${recordRate} records a second in each partition`);
    const cluster = await stage.plan();
    for (const node of cluster.nodes) node.program = older;
    await cluster.launch();
    const transactions = stage.keep(
      await Load.transactions({
        bootstrap: cluster.bootstrap,
        topic: 'invoices',
        partitions: 4,
        rate: transactionRate,
      }),
    );
    await expectProgress(transactions, 'before the upgrade');

    const upgrade = async (topic: string): Promise<void> => {
      const group = await stage.group(cluster, { topic, partitions: 6, group: 'readers', members: 2 });
      await until(60_000, 'the group has begun to read', () => group.stat.acked > 0);
      const backAndForth = [
        [2, older],
        [2, newer],
      ] as const;
      const steps = [[3, newer], [2, newer], ...backAndForth, [1, newer]] as const;
      for (const [id, program] of steps) {
        await replace(cluster.node(id), cluster, program);
        await expectProgress(transactions, `after the restart of node ${id}`);
      }
      const { failed, behind, acked, error } = await group.finish();
      equal(
        [failed, behind],
        [0, 0],
        `records that the group skipped or read again, and partitions with lag (${error})`,
      );
      expect(acked > 0, 'the group has committed nothing');
    };
    const { gapMs, errors } = await underLoad(stage, cluster, upgrade, recordRate);
    equal(errors, [], 'errors at clients');
    expectWithinPromise(gapMs, restartGapMs, `longest gap ${ms(gapMs)}`);

    // Both releases have the same feature level, so the way back stays open.
    await replace(cluster.node(2), cluster, older);
    await expectProgress(transactions, 'after the upgrade');
    const { failed, error, acked } = await transactions.finish();
    equal(failed, 0, `violations in transactions: ${error}`);
    stage.tell(`${acked} committed in transactions`);
  },
};

const upgradeWithLogins: Scenario = {
  shows:
    'nodes with SASL and an open Raft port are upgraded under load, and then get certificates: no error, nothing lost',
  chronikOnly: true,
  run: async (stage) => {
    const older = unpackRelease(PREVIOUS, join(stage.directory, PREVIOUS));
    const secured = await Secured.create(join(stage.directory, 'secure'), []);
    const cluster = await stage.plan({
      settings: secured.settings,
      describe: (...asked) => secured.describe(...asked),
    });
    const accepted = { 'raft.ssl.optional': 'true' };
    const open = { ...accepted, 'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT' };
    for (const node of cluster.nodes) Object.assign(node, { program: older, settings: open });
    await cluster.launch();
    const first = cluster.node(1);
    await secured.createUser(first.address.host, first.address.kafkaPort);
    const upgrade = async (): Promise<void> => {
      for (const settings of [open, accepted, {}]) {
        for (const node of cluster.nodes) {
          node.settings = settings;
          await replace(node, cluster, undefined);
        }
      }
    };
    // The programs of the load take their login from these variables.
    Object.assign(process.env, secured.environment);
    try {
      const { errors } = await underLoad(stage, cluster, upgrade, Math.round(100 / slowness()));
      equal(errors, [], 'errors at clients');
    } finally {
      for (const name of Object.keys(secured.environment)) delete process.env[name];
    }
  },
};

function chronik(cluster: Cluster, parameters: readonly string[], input = ''): Promise<Run> {
  return runProgram(join(repositoryRoot, 'bin', 'chronik'), [...parameters, '-b', cluster.bootstrap], { input });
}

/** Returns a function that runs a line of `chronik`, expects success, and returns the output. */
function succeeding(cluster: Cluster): (line: string, input?: string) => Promise<string> {
  return async (line, input = '') => {
    const { code, output } = await chronik(cluster, line.split(' '), input);
    equal(code, 0, `exit code of ${line} (${output})`);
    return output;
  };
}

const TOO_OLD = /cannot run beside .* to 0.7.0 first, .* or stop all nodes/;
/** If the old nodes refuse the new one too, it may report their reason instead of its own. */
const TOO_OLD_FOR_BOTH = new RegExp(`${TOO_OLD.source}|no feature level in common: upgrade one release at a time`);

/** Upgrades three nodes from a release that is too old for a rolling upgrade. */
function skippingUpgrade(version: string, refusal = TOO_OLD): Scenario {
  return {
    shows: `a node refuses to run beside ${version}, says why, and can go back; once all are upgraded, all records are there`,
    chronikOnly: true,
    run: async (stage) => {
      const older = unpackRelease(version, join(stage.directory, version));
      const cluster = await stage.plan();
      for (const node of cluster.nodes) node.program = older;
      await cluster.launch();
      const run = succeeding(cluster);
      await run('topic create kept --partitions 1');
      await run('produce kept', 'before-the-upgrade\n');

      const first = cluster.node(3);
      await first.stop();
      first.program = undefined;
      await refuses(stage, first, refusal);
      await run('produce kept', 'beside-the-refused-node\n');
      first.program = older;
      await cluster.launch();
      await allInSync(cluster);

      for (const node of cluster.nodes) {
        if (node.running) await node.stop();
        node.program = undefined;
      }
      await cluster.launch();
      await allInSync(cluster);
      contains(await run('consume kept'), ['before-the-upgrade', 'beside-the-refused-node']);
      const { known, finalized } = await levels(cluster);
      equal(finalized, known, 'level after the upgrade');
    },
  };
}

const mixedReleases: Scenario = {
  shows: `beside two nodes of ${PREVIOUS}, a node of this release sends and receives replicas, and applies retention`,
  chronikOnly: true,
  run: async (stage) => {
    const older = unpackRelease(PREVIOUS, join(stage.directory, PREVIOUS));
    const cluster = await stage.plan();
    for (const node of cluster.nodes) node.program = older;
    cluster.node(1).settings = { 'log.retention.check.interval.ms': '500' };
    await cluster.launch();
    await replace(cluster.node(1), cluster, undefined);
    const run = succeeding(cluster);
    await run('topic create moved --partitions 1 --replication-factor 1');
    const written: string[] = [];
    for (const id of [1, 2, 1]) {
      written.push(`before-move-${written.length}`);
      await run('produce moved', `${written.at(-1)}\n`);
      await run(`cluster reassign moved:0=${id}`);
      contains(await run('consume moved'), written);
    }
    await run('config set topic:moved retention.ms=1');
    await until(20_000, 'the records have expired', async () => !(await run('consume moved')).includes('before-move'));
  },
};

export const upgrades: Readonly<Record<string, Scenario>> = {
  'rolling-upgrade': rollingUpgrade,
  'rolling-upgrade-with-logins': upgradeWithLogins,
  'search-upgrade': searchUpgrade,
  'mixed-releases': mixedReleases,
  'upgrade-from-0.6': skippingUpgrade('0.6.0'),
  'upgrade-from-0.3': { ...skippingUpgrade('0.3.0', TOO_OLD_FOR_BOTH), isExtra: true },
};
