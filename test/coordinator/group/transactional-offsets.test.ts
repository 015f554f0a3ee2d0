import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type Uuid, ZERO_UUID } from '../../../src/base/index.ts';
import {
  type CommitCommand,
  type CommitResult,
  commitInTransaction,
  commitOffsets,
  deleteGroup,
  deleteOffsets,
  deleteOffsetsOfTopics,
  expireOffsets,
  fetchOffsets,
  type GroupCore,
  type OffsetDeleteResult,
} from '../../../src/coordinator/group/core/index.ts';
import { decodeRecord } from '../../../src/coordinator/group/records/codec.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { fc } from '../../support/fast-check.ts';
import { ClassicClient, formGroup, GROUP } from '../support/classic-client.ts';
import { ConsumerClient, converge } from '../support/consumer-client.ts';
import { CoreHarness, type LogEntry } from '../support/core-harness.ts';

interface Commit extends Partial<CommitCommand> {
  readonly partition?: number;
  readonly offset?: number;
  readonly topicId?: Uuid;
}

function commandOf({ partition = 0, offset = 5, topicId = ZERO_UUID, ...rest }: Commit): CommitCommand {
  return {
    groupId: GROUP,
    memberId: '',
    groupInstanceId: null,
    generationIdOrMemberEpoch: -1,
    retentionTimeMs: -1,
    apiVersion: 3,
    topics: [{ topic: 't', topicId, partitions: [{ partition, offset, leaderEpoch: -1, metadata: '' }] }],
    ...rest,
  };
}

/** Writes an offset in the transaction of a producer, without committing the log. */
function write(harness: CoreHarness, producerId: number, commit: Commit, reply: (result: CommitResult) => void) {
  commitInTransaction(harness.core, { producerId, producerEpoch: 0 }, commandOf(commit), reply);
}

function end(harness: CoreHarness, producerId: number, committed: boolean, reply: (errorCode: number) => void): void {
  harness.core.endTransaction({ producerId, producerEpoch: 0, coordinatorEpoch: 1, committed }, reply);
}

/** As a client: returns the response. */
function writeNow(harness: CoreHarness, producerId: number, commit: Commit = {}): number {
  return harness.ask<CommitResult>((reply) => write(harness, producerId, commit, reply)).result.flat()[0]!;
}

function endNow(harness: CoreHarness, producerId: number, committed = true): number {
  return harness.ask<number>((reply) => end(harness, producerId, committed, reply)).result;
}

function commitNow(harness: CoreHarness, commit: Commit): void {
  const command = commandOf({ apiVersion: 9, ...commit });
  const { result } = harness.ask<CommitResult>((reply) => commitOffsets(harness.core, command, reply));
  assert.deepEqual(result, [[ErrorCode.NONE]]);
}

/** The committed offset of partition 0; 'unstable' if a transaction may change it. */
function fetched(core: GroupCore, requireStable = true): number | 'unstable' {
  const topics = [{ topic: 't', topicId: ZERO_UUID, partitions: [0] }];
  const command = { groupId: GROUP, memberId: null, memberEpoch: -1, requireStable, topics };
  const { errorCode, offset } = fetchOffsets(core, command).topics[0]!.partitions[0]!;
  return errorCode === ErrorCode.UNSTABLE_OFFSET_COMMIT ? 'unstable' : offset;
}

function finish(steps: Iterable<void>): void {
  for (const _step of steps);
}

describe('Offsets of transactions', () => {
  it('an offset counts when its transaction is committed, also for the next coordinator', () => {
    for (const restarts of [false, true]) {
      const harness = new CoreHarness();
      commitNow(harness, { offset: 1 });
      assert.equal(writeNow(harness, 7), ErrorCode.NONE);
      if (restarts) harness.restart();
      assert.deepEqual([fetched(harness.core), fetched(harness.core, false)], ['unstable', 1]);
      assert.equal(endNow(harness, 7), ErrorCode.NONE);
      if (restarts) harness.restart();
      assert.equal(fetched(harness.core), 5);
      writeNow(harness, 7, { offset: 6 });
      if (restarts) harness.restart();
      endNow(harness, 7, false);
      assert.equal(fetched(harness.core), 5);
    }
  });

  it('of a plain and a transactional commit, the later one in the log counts', () => {
    const harness = new CoreHarness();
    writeNow(harness, 7, { offset: 5 });
    commitNow(harness, { offset: 6 });
    assert.equal(fetched(harness.core), 'unstable');
    endNow(harness, 7);
    assert.equal(fetched(harness.core), 6);
    assert.equal(fetched(harness.replayed()), 6);
  });

  it('of two transactions, the one that wrote last counts, whatever the order of their ends', () => {
    const harness = new CoreHarness();
    writeNow(harness, 7, { offset: 5 });
    writeNow(harness, 8, { offset: 6 });
    endNow(harness, 8);
    endNow(harness, 7);
    assert.equal(fetched(harness.core), 6);
    assert.equal(fetched(harness.replayed()), 6);
  });

  it('an offset that the log refuses leaves earlier ones of the transaction alone', () => {
    const harness = new CoreHarness();
    writeNow(harness, 7, { offset: 5 });
    harness.refusesWith = ErrorCode.INVALID_PRODUCER_EPOCH;
    assert.equal(writeNow(harness, 7, { offset: 6 }), ErrorCode.INVALID_PRODUCER_EPOCH);
    assert.equal(endNow(harness, 7), ErrorCode.INVALID_PRODUCER_EPOCH);
    harness.refusesWith = ErrorCode.NONE;
    assert.equal(fetched(harness.core), 'unstable');
    endNow(harness, 7);
    assert.equal(fetched(harness.core), 5);
  });

  it('members of a classic group are fenced by their generation, producers without membership are not', () => {
    const harness = new CoreHarness();
    const a = new ClassicClient(harness, { groupInstanceId: 'i' });
    formGroup(harness, [a]);
    const { memberId } = a;
    const member = { memberId, generationIdOrMemberEpoch: 1 };
    assert.equal(writeNow(harness, 7, member), ErrorCode.NONE);
    assert.equal(writeNow(harness, 7, { ...member, generationIdOrMemberEpoch: 0 }), ErrorCode.ILLEGAL_GENERATION);
    assert.equal(writeNow(harness, 7, { ...member, memberId: 'x' }), ErrorCode.UNKNOWN_MEMBER_ID);
    assert.equal(
      writeNow(harness, 7, { ...member, memberId: 'x', groupInstanceId: 'i' }),
      ErrorCode.FENCED_INSTANCE_ID,
    );
    assert.equal(writeNow(harness, 7), ErrorCode.NONE);
    const unknown = { groupId: 'unknown', memberId, generationIdOrMemberEpoch: 1 };
    assert.equal(writeNow(harness, 7, unknown), ErrorCode.ILLEGAL_GENERATION);
    assert.equal(writeNow(harness, 7, { ...unknown, apiVersion: 6 }), ErrorCode.GROUP_ID_NOT_FOUND);
  });

  it('members of a consumer group are fenced by their epoch, producers without membership are not', () => {
    const harness = new CoreHarness();
    const { id } = harness.topic('t', 1);
    const a = new ConsumerClient(harness, 'a');
    converge([a]);
    const member = { memberId: 'a', generationIdOrMemberEpoch: a.memberEpoch, topicId: id };
    assert.equal(writeNow(harness, 7, member), ErrorCode.NONE);
    const stale = { ...member, generationIdOrMemberEpoch: a.memberEpoch + 1 };
    assert.equal(writeNow(harness, 7, stale), ErrorCode.ILLEGAL_GENERATION);
    assert.equal(writeNow(harness, 7, { ...stale, apiVersion: 6 }), ErrorCode.STALE_MEMBER_EPOCH);
    for (const named of [{ memberId: 'x' }, { groupInstanceId: 'i' }, { generationIdOrMemberEpoch: a.memberEpoch }])
      assert.equal(writeNow(harness, 7, named), ErrorCode.UNKNOWN_MEMBER_ID);
    assert.equal(writeNow(harness, 7), ErrorCode.NONE);
  });

  it('an open transaction keeps its group and what it may replace from expiring', () => {
    const harness = new CoreHarness();
    harness.settings.offsetsRetentionMs = 1_000;
    commitNow(harness, { offset: 1 });
    writeNow(harness, 7);
    writeNow(harness, 7, { groupId: 'only-pending' });
    harness.advance(1_000);
    finish(expireOffsets(harness.core));
    assert.equal(fetched(harness.core, false), 1);
    assert.equal(harness.core.groups.size, 2);
    endNow(harness, 7, false);
    finish(expireOffsets(harness.core));
    assert.equal(harness.core.groups.size, 0);
    assert.equal(harness.replayed().groups.size, 0);
  });

  it('what is deleted does not come back with the commit of a transaction', () => {
    const deletions: ((harness: CoreHarness) => void)[] = [
      ({ core }) => deleteGroup(core, GROUP, (errorCode) => assert.equal(errorCode, ErrorCode.NONE)),
      ({ core }) =>
        deleteOffsets(core, GROUP, [{ topic: 't', partitions: [0] }], ({ errorCode }: OffsetDeleteResult) =>
          assert.equal(errorCode, ErrorCode.NONE),
        ),
      ({ core }) => finish(deleteOffsetsOfTopics(core, [{ name: 't', id: 'any' }])),
    ];
    for (const remove of deletions) {
      for (const hasCommitted of [false, true]) {
        for (const isWritten of [false, true]) {
          const harness = new CoreHarness();
          // A group that exists, with or without an offset for the partition.
          commitNow(harness, { partition: hasCommitted ? 0 : 1 });
          write(harness, 7, { offset: 9 }, () => {});
          if (isWritten) harness.settle();
          remove(harness);
          harness.settle();
          assert.equal(fetched(harness.core), -1);
          endNow(harness, 7);
          assert.equal(fetched(harness.core), -1);
          assert.deepEqual(stateOf(harness.replayed()), stateOf(harness.core));
        }
      }
    }
  });

  it('an offset of a transaction for a new topic survives the deletion of an old one with the same name', () => {
    const harness = new CoreHarness();
    const [oldId, newId] = [1, 2].map((byte) => Buffer.alloc(16, byte).toString('base64url')) as [Uuid, Uuid];
    commitNow(harness, { topicId: oldId });
    writeNow(harness, 7, { topicId: newId, offset: 1 });
    finish(deleteOffsetsOfTopics(harness.core, [{ name: 't', id: oldId }]));
    endNow(harness, 7);
    assert.equal(fetched(harness.core), 1);
  });
});

const PRODUCERS = 3;
const PARTITIONS = 3;

type Action =
  | { readonly kind: 'commit' | 'delete'; readonly partition: number }
  | { readonly kind: 'write' | 'refused'; readonly partition: number; readonly producer: number }
  | { readonly kind: 'end'; readonly producer: number; readonly committed: boolean }
  | { readonly kind: 'settle' | 'restart' };

const partition = fc.nat(PARTITIONS - 1);
const producer = fc.nat(PRODUCERS - 1);

const actions: fc.Arbitrary<Action> = fc.oneof(
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('commit' as const), partition }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('delete' as const), partition }) },
  { weight: 6, arbitrary: fc.record({ kind: fc.constant('write' as const), partition, producer }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('refused' as const), partition, producer }) },
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('end' as const), producer, committed: fc.boolean() }) },
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('settle' as const) }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('restart' as const) }) },
);

function run(harness: CoreHarness, action: Action, offset: number): void {
  const { core } = harness;
  switch (action.kind) {
    case 'commit':
      commitOffsets(core, commandOf({ partition: action.partition, offset }), () => {});
      return;
    case 'delete':
      deleteOffsets(core, GROUP, [{ topic: 't', partitions: [action.partition] }], () => {});
      return;
    case 'write':
      write(harness, action.producer, { partition: action.partition, offset }, () => {});
      return;
    case 'refused':
      harness.refusesWith = ErrorCode.INVALID_PRODUCER_EPOCH;
      write(harness, action.producer, { partition: action.partition, offset }, () => {});
      harness.refusesWith = ErrorCode.NONE;
      return;
    case 'end':
      end(harness, action.producer, action.committed, () => {});
      return;
    case 'settle':
      harness.settle();
      return;
    case 'restart':
      harness.settle();
      harness.restart();
  }
}

interface State {
  /** The committed offset of each partition, or -1. */
  readonly offsets: readonly number[];
  /** Whether an open transaction has written an offset for each partition. */
  readonly pending: readonly boolean[];
}

const partitions = Array.from({ length: PARTITIONS }, (_, at) => at);

function stateOf(core: GroupCore): State {
  return {
    offsets: partitions.map((at) => core.offsets.get(GROUP, 't', at)?.offset ?? -1),
    pending: partitions.map((at) => core.pendingOffsets.has(GROUP, 't', at)),
  };
}

/** Whether the transaction of the record at `at` was committed; undefined while it is open. */
function endAfter(log: readonly LogEntry[], at: number, producerId: number): boolean | undefined {
  const marker = log.slice(at).find((entry) => 'end' in entry && entry.end.producerId === producerId);
  return marker !== undefined && 'end' in marker ? marker.end.committed : undefined;
}

/** The state as the log defines it: the last record of a partition counts, without those of open and aborted transactions. */
function definedBy(log: readonly LogEntry[]): State {
  const offsets = partitions.map(() => -1);
  const pending = partitions.map(() => false);
  for (const [at, entry] of log.entries()) {
    if ('end' in entry) continue;
    const record = decodeRecord(entry.key, entry.value)!;
    if (record.kind !== 'offset-commit') continue;
    const committed = entry.transaction === undefined ? true : endAfter(log, at, entry.transaction.producerId);
    if (committed === undefined) pending[record.partition] = true;
    if (record.value === null) pending[record.partition] = false;
    if (committed === true) offsets[record.partition] = record.value?.offset ?? -1;
  }
  return { offsets, pending };
}

/**
 * The log after a compaction: before the first open transaction, it has only the last record for each key, and no
 * aborted ones.
 */
function compacted(log: readonly LogEntry[]): readonly LogEntry[] {
  const isOpen = (entry: LogEntry, at: number): boolean =>
    !('end' in entry) &&
    entry.transaction !== undefined &&
    endAfter(log, at, entry.transaction.producerId) === undefined;
  const firstOpen = log.findIndex(isOpen);
  const end = firstOpen === -1 ? log.length : firstOpen;
  const seen = new Set<string>();
  const kept: LogEntry[] = [];
  for (let at = end - 1; at >= 0; at--) {
    const entry = log[at]!;
    if ('end' in entry) {
      kept.push(entry);
      continue;
    }
    const isAborted = entry.transaction !== undefined && endAfter(log, at, entry.transaction.producerId) === false;
    const key = entry.key.toString('base64');
    if (isAborted || seen.has(key)) continue;
    seen.add(key);
    kept.push(entry);
  }
  return [...kept.reverse(), ...log.slice(end)];
}

describe('Random commits of offsets', () => {
  it('plain and transactional commits give the state that the log defines, live, after replay and after compaction', async () => {
    await fc.assert(
      fc.property(fc.array(actions, { minLength: 5, maxLength: 60 }), (steps) => {
        const harness = new CoreHarness();
        for (const [at, action] of steps.entries()) {
          run(harness, action, at);
          if (action.kind !== 'settle' && action.kind !== 'restart') continue;
          const expected = definedBy(harness.log);
          assert.deepEqual(stateOf(harness.core), expected);
          assert.deepEqual(stateOf(harness.replayed()), expected);
          assert.deepEqual(stateOf(harness.replayed(compacted(harness.log))), expected);
        }
      }),
      { numRuns: 300, seed: 1 },
    );
  });
});
