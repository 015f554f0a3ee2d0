import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger, systemClock } from '../../src/base/index.ts';
import { LogError } from '../../src/log/index.ts';
import type { AppendWork, Snapshot } from '../../src/raft/index.ts';
import { GroupMetrics } from '../../src/replication/metrics.ts';
import { SnapshotInstaller } from '../../src/replication/snapshots/snapshot-installer.ts';
import { ORDERS } from './support/cluster.ts';

const HARD_STATE = { term: 2, vote: 0, commit: 7 };

function work(snapshotIndex = 0): AppendWork {
  const snapshot = snapshotIndex > 0 ? ({ index: snapshotIndex } as Snapshot) : undefined;
  return { hardState: HARD_STATE, mustSync: true, mayWait: false, snapshot, entries: [], responses: [] };
}

/** A installer, a received snapshot up to index 7, and the outcome of both. */
function prepared(finish: () => Promise<void>) {
  const outcome: { works?: readonly AppendWork[]; error?: LogError; aborted: number } = { aborted: 0 };
  const installer = new SnapshotInstaller({
    log: { id: ORDERS },
    context: { clock: systemClock, logger: silentLogger },
    metrics: new GroupMetrics(0),
    onDone: (works) => {
      outcome.works = works;
    },
    onFailed: (error) => {
      outcome.error = error;
    },
  });
  const received = { index: 7, finish, abort: () => void outcome.aborted++ };
  return { installer, received, outcome };
}

test('writes of the Raft node wait until the snapshot has replaced the log', async () => {
  const place = Promise.withResolvers<void>();
  const { installer, received, outcome } = prepared(() => place.promise);
  assert.equal(installer.intercept(work()), false, 'nothing to wait for');
  installer.offer(received, () => assert.equal(installer.intercept(work(7)), true));
  const later = work();
  assert.equal(installer.intercept(later), true);
  assert.equal(outcome.works, undefined);
  place.resolve();
  await place.promise;
  assert.deepEqual(outcome.works, [{ ...work(), hardState: undefined }, later], 'its hard state is written already');
  assert.deepEqual([installer.isInstalling, installer.isWriting, outcome.aborted], [false, false, 0]);
});

test('a snapshot is deleted if the Raft node does not need it, or if another one is being installed', () => {
  const { installer, received, outcome } = prepared(() => new Promise(() => {}));
  installer.offer(received, () => {});
  assert.equal(outcome.aborted, 1);
  installer.offer(received, () => installer.intercept(work(7)));
  installer.offer(received, () => assert.fail('the core is not to be shown it'));
  assert.equal(outcome.aborted, 2);
});

test('if the Raft node fails during the installation, no callback is called and the log stays busy until the end', async () => {
  for (const error of [undefined, new LogError('io-error', 'broken')]) {
    const place = Promise.withResolvers<void>();
    const { installer, received, outcome } = prepared(() => place.promise);
    installer.offer(received, () => installer.intercept(work(7)));
    installer.cancel();
    assert.deepEqual([installer.isInstalling, installer.isWriting], [false, true]);
    if (error === undefined) place.resolve();
    else place.reject(error);
    await place.promise.catch(() => {});
    assert.equal(installer.isWriting, false);
    assert.deepEqual(outcome, { aborted: 0 });
  }
});
