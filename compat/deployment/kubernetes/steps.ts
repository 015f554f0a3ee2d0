import assert from 'node:assert/strict';
import { join } from 'node:path';
import { SCALE_LEVEL } from '../../../src/metadata/index.ts';
import { until } from '../../../test/support/system/expect.ts';
import type { Load } from '../../../test/support/system/load.ts';
import { repositoryRoot } from '../../../test/support/system/paths.ts';
import type { PodState, Release } from './release.ts';

export const CHART = join(repositoryRoot, 'deploy/helm/chronik');
const STEP_MS = 300_000;

/** Disturbs a healthy cluster under load, and waits until it is healthy again. Returns what it has measured. */
type Step = (release: Release, load: Load) => Promise<string | undefined>;

const seconds = (ms: number): string => `${Math.round(ms / 1_000)} s`;
const identities = (pods: readonly PodState[]): unknown => pods.slice(0, 3).map(({ uid, restarts }) => [uid, restarts]);

async function timeToReady(release: Release, pod: string): Promise<string> {
  await release.healthy(3);
  const { startedMs, readyMs } = (await release.pods()).find(({ name }) => name === pod)!;
  return `ready ${seconds(readyMs! - startedMs!)} after its start`;
}

const upgradeWith = (flags: string): string[] => ['upgrade', 'events', CHART, '--reuse-values', ...flags.split(' ')];

/** Changes the size with one command of Helm, which must leave the first three pods alone. */
async function resize(release: Release, replicas: number, command: readonly string[]): Promise<undefined> {
  const before = identities(await release.pods());
  await release.helm(...command);
  await release.healthy(replicas);
  assert.deepEqual(identities(await release.pods()), before, 'other pods were restarted');
}

async function grow(release: Release): Promise<undefined> {
  await resize(release, 4, upgradeWith('--set replicas=4 --set-json removedNodes=[]'));
  await release.admin('cluster reassign numbers:0=3,0,1 numbers:1=3,1,2');
  await release.healthy(4);
}

/** In the order in which they run. */
export const STEPS: Readonly<Record<string, Step>> = {
  async upgrade(release) {
    await release.apply(CHART);
    await release.healthy(3);
    assert.equal(JSON.parse(await release.admin('cluster status --output json')).featureLevel, SCALE_LEVEL);
    return undefined;
  },

  async 'delete-pod'(release) {
    await release.kubectl('delete pod events-1');
    return timeToReady(release, 'events-1');
  },

  async 'delete-volume'(release) {
    await release.kubectl('delete pvc data-events-2 --wait=false');
    await release.kubectl('delete pod events-2');
    return timeToReady(release, 'events-2');
  },

  async 'delete-all'(release, load) {
    await release.deleteAllPods();
    // The record that waits longest is then one from after the outage.
    const stoppedMs = Date.now();
    await until(STEP_MS, 'writes resume', async () => Date.now() - load.stat.gapMs > stoppedMs + 1_000);
    const resumedMs = Date.now();
    await release.healthy(3);
    const startedMs = Math.max(...(await release.pods()).map((pod) => pod.startedMs!));
    return `all partitions take writes ${seconds(resumedMs - startedMs)} after the start of the last pod`;
  },

  grow,

  async shrink(release) {
    await assert.rejects(release.helm(...upgradeWith('--set replicas=3')), /would stop node 3/);
    await assert.rejects(release.helm(...upgradeWith('--set replicas=3 --set removedNodes={2,3}')), /lists node 2/);
    return resize(release, 3, upgradeWith('--set replicas=3 --set removedNodes={3}'));
  },

  async 'grow-again'(release) {
    await assert.rejects(release.helm(...upgradeWith('--set replicas=4')), /lists node 3/);
    await grow(release);
    assert.match(await release.kubectl('logs events-3'), /joins it again as a new node/);
    return undefined;
  },

  'roll-back': (release) => resize(release, 3, ['rollback', 'events']),
};
