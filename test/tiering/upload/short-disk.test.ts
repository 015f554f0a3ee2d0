import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { DiskSpace } from '../../../src/log/disk-space.ts';
import { Replicas } from './replicas.ts';
import { DAY_MS } from './support.ts';

interface Case {
  readonly configs?: Record<string, string | number | boolean>;
  /** How far the timestamps of the stored records, and of the others, are from their time of writing. */
  readonly storedMs?: number;
  readonly localMs?: number;
  readonly waitMs?: number;
  readonly isShort?: boolean;
}

/** The log start of a follower that has left 4 records to the store, and got 12 more but no head for them. */
async function startAfter(t: TestContext, given: Case): Promise<number> {
  const { configs, storedMs = 0, localMs = 0, waitMs = 2 * DAY_MS, isShort = true } = given;
  await using replicas = await Replicas.open({ 'local.retention.bytes': 0 }, 2);
  replicas.commitsStart = true;
  const write = async (count: number, shiftMs: number): Promise<void> => {
    const timestamp = replicas.clock.wallMs() + shiftMs;
    for (let at = 0; at < count; at++) await replicas.write('key', 'value', { timestamp });
    for (const node of [0, 1]) await replicas.logOf(node).closeSegment();
  };
  await write(4, storedMs);
  await replicas.copy();
  await replicas.maintain(1);
  const log = replicas.logOf(1);
  assert.deepEqual([log.logStartOffset, log.localStartOffset], [0, 4]);
  await write(12, localMs);
  replicas.clock.advance(waitMs);
  replicas.set({ 'retention.ms': DAY_MS, ...configs });
  const { mock } = t.mock.getter(DiskSpace.prototype, 'isShort', () => isShort);
  await replicas.maintain(1);
  mock.restore();
  return log.logStartOffset;
}

test('a node that is short of space removes expired records that its last head does not cover', async (t) => {
  assert.equal(await startAfter(t, {}), 16);
  assert.equal(await startAfter(t, { configs: { 'retention.ms': -1, 'retention.bytes': 1_500 } }), 8);
});

const KEPT: Record<string, Case> = {
  'it has room': { isShort: false },
  'only the local retention is over': { configs: { 'local.retention.ms': 1 }, waitMs: 1_000 },
  'the policy deletes nothing': { configs: { 'cleanup.policy': '' } },
  'their timestamps are in the future': { localMs: 3 * DAY_MS },
  'their timestamps are old, but those in the store are not': { localMs: -2 * DAY_MS, waitMs: 1_000 },
  'the timestamps in the store are in the future': { storedMs: 3 * DAY_MS },
  'the same, without uploads': { storedMs: 3 * DAY_MS, configs: { 'remote.log.copy.disable': true } },
};

for (const [reason, given] of Object.entries(KEPT)) {
  test(`a node keeps the records that its last head does not cover: ${reason}`, async (t) => {
    assert.equal(await startAfter(t, given), 0);
  });
}
