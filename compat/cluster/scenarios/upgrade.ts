import { join } from 'node:path';
import { brokerSchema, type Setting, topicSchema } from '../../../src/config/schema/index.ts';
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

/** A release in compat/releases/. */
interface Release {
  readonly version: string;
  /** The highest feature level that it supports. */
  readonly level: number;
}

const RELEASE_1: Release = { version: '0.1.0', level: 3 };
const RELEASE_2: Release = { version: '0.2.0', level: 5 };
const RELEASE_3: Release = { version: '0.3.0', level: 6 };
const RELEASE_4: Release = { version: '0.4.0', level: 7 };
const RELEASE_5: Release = { version: '0.5.0', level: 8 };
const RELEASE_7: Release = { version: '0.7.0', level: 9 };

/** An older release refuses the format or the feature level, whichever it finds raised first. */
const TOO_OLD = /format says .* use the program that wrote it|supports feature levels .* its cluster uses level/;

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

/** Upgrades three nodes from a release to a later one; without `to`, to the program under test. */
function rollingUpgrade(from: Release, to?: Release): Scenario {
  return {
    shows: `three nodes go from ${from.version} to ${to?.version ?? 'this release'} under load, one of them also back: no error, nothing lost`,
    chronikOnly: true,
    run: async (stage) => {
      const unpack = ({ version }: Release): string => unpackRelease(version, join(stage.directory, version));
      const [older, newer] = [unpack(from), to && unpack(to)];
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
          if (id === 2) equal((await levels(cluster)).finalized, from.level, `level beside ${from.version}`);
        }
        const { failed, behind, acked } = await group.finish();
        equal([failed, behind], [0, 0], 'records that the group skipped or read again, and partitions with lag');
        expect(acked > 0, 'the group has committed nothing');
      };
      const { gapMs, errors } = await underLoad(stage, cluster, upgrade, recordRate);
      equal(errors, [], 'errors at clients');
      expectWithinPromise(gapMs, restartGapMs, `longest gap ${ms(gapMs)}`);

      let level = 0;
      await until(10_000, 'the level is the highest of the newer release', async () => {
        const { known, finalized } = await levels(cluster);
        level = finalized;
        return finalized === known;
      });
      if (to !== undefined) equal(level, to.level, 'level after the upgrade');
      // The older release can open the data only if the level has stayed the same.
      if (level === from.level) await replace(cluster.node(2), cluster, older);
      await expectProgress(transactions, 'after the upgrade');
      const { failed, error, acked } = await transactions.finish();
      equal(failed, 0, `violations in transactions: ${error}`);
      stage.tell(`${acked} committed in transactions`);
      if (level === from.level) return;
      await cluster.node(2).stop();
      cluster.node(2).program = older;
      await refuses(stage, cluster.node(2), TOO_OLD);
    },
  };
}

const upgradeWithLogins: Scenario = {
  shows:
    'nodes with SASL and an open Raft port are upgraded under load, and then get certificates: no error, nothing lost',
  chronikOnly: true,
  run: async (stage) => {
    const older = unpackRelease(RELEASE_7.version, join(stage.directory, RELEASE_7.version));
    const secured = await Secured.create(join(stage.directory, 'secure'), []);
    const cluster = await stage.plan({
      settings: secured.settings,
      describe: (...asked) => secured.describe(...asked),
    });
    const open = { 'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT' };
    const accepted = { 'raft.ssl.optional': 'true' };
    for (const node of cluster.nodes) Object.assign(node, { program: older, settings: open });
    await cluster.launch();
    const first = cluster.node(1);
    await secured.createUser(first.address.host, first.address.kafkaPort);
    const upgrade = async (): Promise<void> => {
      await first.stop();
      first.program = undefined;
      await refuses(stage, first, /Raft port .* raft.ssl.optional=true/);
      first.program = older;
      await cluster.launch();
      await allInSync(cluster, 60_000);
      for (const settings of [{ ...open, ...accepted }, accepted, {}]) {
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

function otherValue({ defaultValue: value, choices, type }: Setting): string {
  if (choices !== undefined) return choices.find((each) => each !== value) ?? value!;
  if (value === null && type === 'int') return '2';
  if (value === 'value') return 'key';
  if (value === 'true' || value === 'false') return String(value === 'false');
  if (!/^-?\d+$/.test(value ?? '')) return 'x';
  return String(Number(value) > 1 ? BigInt(value!) - 1n : 2);
}

/** An older release could not change any setting of a broker or topic that has one which it does not know. */
async function expectNewSettingsRefused(cluster: Cluster, olderSettings: string): Promise<void> {
  const known = new Set(olderSettings.split(/\s+/));
  const resources = [
    ['broker:', [...brokerSchema.values()].filter(({ update }) => update !== 'read-only')],
    ['topic:kept', [...topicSchema.values()]],
  ] as const;
  for (const [resource, settings] of resources) {
    for (const setting of settings.filter(({ name, works }) => works && !known.has(name))) {
      const { name, defaultValue } = setting;
      const set = (value: string): Promise<Run> => chronik(cluster, ['config', 'set', resource, `${name}=${value}`]);
      const { output } = await set(otherValue(setting));
      // These nodes have no store. The other settings of Iceberg show the rule that they share.
      const refusal = name === 'iceberg.enable' ? 'needs an object store' : 'finalize the upgrade';
      expect(output.includes(refusal), `${name} needs a feature level in NEWER_SETTINGS: ${output}`);
      // A value that repeats the description is accepted, but must not be stored.
      if (defaultValue) await set(defaultValue);
      const own = await succeeding(cluster)(`config get ${resource}`);
      expect(!own.includes(name), `${name} is stored before the upgrade is finalized: ${own}`);
    }
  }
}

/** Upgrades all nodes from a release with a held feature level, goes back, upgrades again and finalizes. */
function heldUpgrade(nodes: number, from: Release): Scenario {
  return {
    shows: `${nodes} node(s) go from ${from.version} to this release, back, and forward again; after finalize ${from.version} is refused`,
    chronikOnly: true,
    run: async (stage) => {
      const older = unpackRelease(from.version, join(stage.directory, from.version));
      const cluster = await stage.plan({ nodes });
      const start = async (node: ClusterNode, program: string | undefined): Promise<void> => {
        // Killed on the way back, so that the older release replays the write-ahead log of this release.
        if (node.running) await (program === older && node.id === 1 ? node.kill() : node.stop());
        node.program = program;
        // Release 0.3.0 refuses settings that it does not know.
        node.settings = program === older ? {} : { 'auto.finalize.enable': 'false' };
        if (nodes === 1) node.launchAlone();
        else node.launch();
      };
      const run = succeeding(cluster);
      const written: string[] = [];
      const write = async (value: string): Promise<void> => {
        await run('produce kept', `${value}\n`);
        written.push(value);
      };
      for (const node of cluster.nodes) await start(node, older);
      await cluster.formed(60_000);
      await run('topic create kept --partitions 1');
      await write('before-the-upgrade');
      const olderSettings = (await run('config get broker:1 --all')) + (await run('config get topic:kept --all'));

      for (const [round, program] of [undefined, older, undefined].entries()) {
        for (const node of cluster.nodes) {
          await start(node, program);
          await cluster.formed(60_000);
          await allInSync(cluster);
        }
        await write(`after-round-${round}`);
        await run(`config set broker: log.retention.ms=${86_400_000 + round}`);
        if (round === 0) await expectNewSettingsRefused(cluster, olderSettings);
        if (nodes > 1)
          for (const to of ['2,1', round === 1 ? '1,2,3' : '3,2,1']) await run(`cluster reassign kept:0=${to}`);
        contains(await run('cluster finalize --dry-run'), [
          `level ${program === older ? '' : 'would rise from '}${from.level}`,
        ]);
      }

      const findings = async (): Promise<string> => (await chronik(cluster, ['doctor'])).output;
      contains(await findings(), ['The upgrade is not finalized', 'Next: chronik cluster finalize']);
      contains(await run('cluster finalize'), [`has risen from ${from.level}`]);
      await until(10_000, 'no finding on the upgrade', async () => !(await findings()).includes('not finalized'));
      // The entry of the first round has outlasted the return to the older release.
      contains(await run('audit'), [`feature level: ${from.level} ->`, 'log.retention.ms: none -> 86400000']);
      await write('after-finalize');
      await run('config set broker: log.scrub.interval.ms=60000');
      const { known, finalized } = await levels(cluster);
      equal(finalized, known, 'level after finalize');
      contains(await run('consume kept'), written);
      const first = cluster.node(1);
      await start(first, older);
      equal((await first.exited(20_000)).code, 1, `exit code of ${from.version}`);
      // At the feature level it would stop too, but only after writing a checkpoint without what it does not know.
      contains(first.log(), ['format says "chronik-log 4"']);
    },
  };
}

/** Upgrades three nodes from a release that is too old for a rolling upgrade. */
function skippingUpgrade(from: Release): Scenario {
  return {
    shows: `a node refuses to run beside ${from.version}, and says why; once all are upgraded, all records are there`,
    chronikOnly: true,
    run: async (stage) => {
      const older = unpackRelease(from.version, join(stage.directory, from.version));
      const cluster = await stage.plan();
      for (const node of cluster.nodes) node.program = older;
      await cluster.launch();
      const run = succeeding(cluster);
      await run('topic create kept --partitions 1');
      await run('produce kept', 'before-the-upgrade\n');

      const first = cluster.node(3);
      await first.stop();
      first.program = undefined;
      first.launch();
      await until(20_000, 'the refusal is logged', () => first.log().includes('upgrade one release at a time'));
      await run('produce kept', 'beside-the-refused-node\n');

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

const upgradeDuringMove: Scenario = {
  shows: 'a move that 0.4.0 has begun ends after the upgrade, and the replica moves back with an id',
  chronikOnly: true,
  run: async (stage) => {
    const older = unpackRelease(RELEASE_4.version, join(stage.directory, RELEASE_4.version));
    const cluster = await stage.plan();
    for (const node of cluster.nodes) node.program = older;
    await cluster.launch();
    const run = succeeding(cluster);
    await run('topic create moved --partitions 1 --replication-factor 2');
    await run('cluster reassign moved:0=1,2');
    await run('produce moved', 'before\n');
    // The move cannot end while its new replica is down.
    await cluster.node(3).stop();
    await run('cluster reassign --no-wait moved:0=1,3');
    await run('produce moved', 'during\n');
    for (const node of cluster.nodes) {
      if (node.running) await node.stop();
      node.program = undefined;
      node.launch();
    }
    await cluster.formed(60_000);
    await until(10_000, 'the level has risen', async () => (await levels(cluster)).finalized > RELEASE_4.level);
    for (const to of ['1,3', '2,3', '1,2']) {
      await run(`cluster reassign moved:0=${to}`);
      await run('produce moved', `at-${to}\n`);
    }
    contains(await run('consume moved'), ['before', 'during', 'at-1,3', 'at-2,3', 'at-1,2']);
  },
};

function mixedReleases({ version }: Release): Scenario {
  return {
    shows: `beside two nodes of ${version}, a node of this release sends and receives replicas, and applies retention`,
    chronikOnly: true,
    run: async (stage) => {
      const older = unpackRelease(version, join(stage.directory, version));
      const cluster = await stage.plan();
      for (const id of [2, 3]) cluster.node(id).program = older;
      cluster.node(1).settings = { 'log.retention.check.interval.ms': '500' };
      await cluster.launch();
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
      await until(
        20_000,
        'the records have expired',
        async () => !(await run('consume moved')).includes('before-move'),
      );
    },
  };
}

export const upgrades: Readonly<Record<string, Scenario>> = {
  'rolling-upgrade': rollingUpgrade(RELEASE_7),
  'rolling-upgrade-with-logins': upgradeWithLogins,
  'rolling-upgrade-from-0.5': rollingUpgrade(RELEASE_5),
  'rolling-upgrade-from-0.4': { ...rollingUpgrade(RELEASE_4), isExtra: true },
  'search-upgrade': searchUpgrade,
  'mixed-releases': mixedReleases(RELEASE_7),
  'mixed-releases-with-0.5': mixedReleases(RELEASE_5),
  'mixed-releases-with-0.4': { ...mixedReleases(RELEASE_4), isExtra: true },
  // Release 0.6.0 has the same feature level as this one, so there is nothing to hold.
  'held-upgrade': heldUpgrade(3, RELEASE_5),
  'held-upgrade-standalone': heldUpgrade(1, RELEASE_5),
  'held-upgrade-from-0.4': { ...heldUpgrade(3, RELEASE_4), isExtra: true },
  'held-upgrade-standalone-from-0.4': { ...heldUpgrade(1, RELEASE_4), isExtra: true },
  'upgrade-during-move': upgradeDuringMove,
  'held-upgrade-from-0.3': { ...heldUpgrade(3, RELEASE_3), isExtra: true },
  'upgrade-0.3-to-0.4': { ...rollingUpgrade(RELEASE_3, RELEASE_4), isExtra: true },
  'upgrade-0.2-to-0.3': { ...rollingUpgrade(RELEASE_2, RELEASE_3), isExtra: true },
  'upgrade-from-0.2': { ...skippingUpgrade(RELEASE_2), isExtra: true },
  'upgrade-from-0.1': { ...skippingUpgrade(RELEASE_1), isExtra: true },
};
