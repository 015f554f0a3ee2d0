import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Candidate, newestFirst, replicaToKeep } from '../../src/cluster/majority-loss/replica-choice.ts';
import { LogError, type OffsetRange, type PartitionLog } from '../../src/log/index.ts';

interface Faults {
  readonly isOldCopy?: boolean;
  readonly ranges?: readonly OffsetRange[];
  readonly lacksFile?: boolean;
}

/** `entries`: the term of each entry, with a bar behind the committed ones. Each entry has one record. */
function replica(
  nodeId: number,
  entries: string,
  { isOldCopy = false, ranges = [], lacksFile }: Faults = {},
): Candidate {
  const terms = [0, ...[...entries.replace('|', '')].map(Number)];
  const commitIndex = entries.indexOf('|');
  const find = async () => {
    if (lacksFile !== true) return ranges;
    log.failure = new LogError('damaged', 'no such file');
    throw log.failure;
  };
  const log = {
    id: { topic: 't' },
    failure: undefined as LogError | undefined,
    firstIndex: 1,
    lastIndex: terms.length - 1,
    lastTerm: terms.at(-1),
    commitIndex,
    committedOffset: commitIndex,
    logStartOffset: 1,
    termAt: (index: number) => terms[index],
    damage: { ranges, find, repair: async () => false },
  };
  return { nodeId, isOldCopy, log: log as unknown as PartitionLog };
}

const COPY = { isOldCopy: true };
const DAMAGED = { ranges: [{ fromOffset: 1, toOffset: 2 }] };

const CHOICES = {
  'a known copy wins against entries that were never committed': [replica(1, '122|', COPY), replica(2, '1|1111')],
  'a known copy wins if it is longer': [replica(1, '11|1', COPY), replica(2, '11|')],
  'a known copy that has elected itself loses': [replica(1, '111|'), replica(2, '122222|', COPY)],
  'an unknown copy that has elected itself loses to more records': [replica(1, '1111|'), replica(2, '12|')],
  'a copy that has a later term but committed nothing loses': [replica(1, '111|'), replica(2, '1|2222')],
};

for (const [title, replicas] of Object.entries(CHOICES))
  test(`in a recovery, ${title}`, () => {
    for (const order of [replicas, replicas.toReversed()]) assert.equal(newestFirst(order)[0]!.nodeId, 1);
  });

test('a damaged replica gives way to an intact one only if that has its committed entries', async () => {
  const kept = async (newest: Faults, other: string) => {
    const found = await replicaToKeep([replica(1, '111|1', newest), replica(2, other)]);
    return [found!.replica.nodeId, found!.damage];
  };
  assert.deepEqual(await kept(DAMAGED, '11|1'), [2, undefined]);
  assert.deepEqual(await kept(DAMAGED, '11|'), [1, 'offset 1 cannot be read']);
  assert.deepEqual(await kept({ ranges: [{ fromOffset: 0, toOffset: 1 }] }, '111|'), [1, undefined]);
  assert.deepEqual(await kept({ lacksFile: true }, '11|'), [2, undefined]);
});

test('the replica that takes the place of an offline one is checked too', async () => {
  const kept = await replicaToKeep([replica(1, '111|', { lacksFile: true }), replica(2, '11|', DAMAGED)]);
  assert.equal(kept!.damage, 'offset 1 cannot be read');
});

test('a recovery ends if a replica that may have the damaged records cannot be read', async () => {
  const keptAfter = (error: LogError) => {
    const [damaged, other] = [replica(1, '111|1', DAMAGED), replica(2, '11|')];
    damaged.log.damage.repair = async ([source]) => (await source!(DAMAGED.ranges[0]!)) !== undefined;
    other.log.damage.supply = () => Promise.reject(error);
    return replicaToKeep([damaged, other]);
  };
  await assert.rejects(keptAfter(new LogError('io-error', 'too many open files')), /too many open files/);
  for (const reason of ['damaged', 'offset-out-of-range'] as const)
    assert.equal((await keptAfter(new LogError(reason, 'no batch')))!.damage, 'offset 1 cannot be read');
});
