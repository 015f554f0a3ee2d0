import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { MemberState } from '../../../src/coordinator/group/records/assignment.ts';
import { decodeRecord, encodeRecord } from '../../../src/coordinator/group/records/codec.ts';
import type { StreamsRecord } from '../../../src/coordinator/group/records/streams-model.ts';
import { fc } from '../../support/fast-check.ts';

/** Plain objects, as the decoder creates them. */
function record<Value>(model: { [Name in keyof Value]: fc.Arbitrary<Value[Name]> }): fc.Arbitrary<Value> {
  return fc.record(model, { noNullPrototype: true }) as fc.Arbitrary<Value>;
}

const text = fc.string({ maxLength: 12 });
const nullableText = fc.option(text, { nil: null });
const int = fc.integer({ min: -1, max: 2 ** 31 - 1 });
const partition = fc.integer({ min: 0, max: 99 });
const few = <Value>(value: fc.Arbitrary<Value>) => fc.array(value, { maxLength: 3 });

const tasks = few(
  fc.tuple(
    text,
    fc.uniqueArray(partition, { maxLength: 4 }).map((all) => all.sort((a, b) => a - b)),
  ),
).map((entries) => new Map(entries));
const ownedWith = (epoch: fc.Arbitrary<number>) =>
  few(fc.tuple(text, few(fc.tuple(partition, epoch)))).map(
    (entries) => new Map(entries.map(([id, epochs]) => [id, new Map(epochs)])),
  );
// Epochs are kept for active tasks only.
const owned = record({
  active: ownedWith(int),
  standby: ownedWith(fc.constant(0)),
  warmup: ownedWith(fc.constant(0)),
});
const keyValue = record({ key: text, value: text });
const topic = record({ name: text, partitions: int, replicationFactor: partition, topicConfigs: few(keyValue) });
const subtopology = record({
  subtopologyId: text,
  sourceTopics: few(text),
  sourceTopicRegex: few(text),
  stateChangelogTopics: few(topic),
  repartitionSinkTopics: few(text),
  repartitionSourceTopics: few(topic),
  copartitionGroups: few(
    record({ sourceTopics: few(partition), sourceTopicRegex: few(partition), repartitionSourceTopics: few(partition) }),
  ),
});
const member = record({
  instanceId: nullableText,
  rackId: nullableText,
  clientId: text,
  clientHost: text,
  rebalanceTimeoutMs: int,
  topologyEpoch: int,
  processId: text,
  userEndpoint: fc.option(record({ host: text, port: fc.integer({ min: 0, max: 65_535 }) }), { nil: null }),
  clientTags: few(keyValue),
});
const group = record({
  epoch: int,
  metadataHash: fc.integer({ min: 0, max: 2 ** 52 }),
  validatedTopologyEpoch: int,
  assignmentSettings: few(keyValue),
});

function orTombstone<Value>(value: fc.Arbitrary<Value>): fc.Arbitrary<Value | null> {
  return fc.option(value, { nil: null });
}

const records: fc.Arbitrary<StreamsRecord> = fc.oneof(
  record({ kind: fc.constant('streams-group' as const), groupId: text, value: orTombstone(group) }),
  record({
    kind: fc.constant('streams-topology' as const),
    groupId: text,
    value: orTombstone(record({ epoch: int, subtopologies: few(subtopology) })),
  }),
  record({ kind: fc.constant('streams-member' as const), groupId: text, memberId: text, value: orTombstone(member) }),
  record({
    kind: fc.constant('streams-target-metadata' as const),
    groupId: text,
    value: orTombstone(record({ assignmentEpoch: int, assignmentTimestampMs: fc.integer({ min: 0, max: 2 ** 50 }) })),
  }),
  record({
    kind: fc.constant('streams-target-member' as const),
    groupId: text,
    memberId: text,
    value: orTombstone(record({ active: tasks, standby: tasks, warmup: tasks })),
  }),
  record({
    kind: fc.constant('streams-assignment' as const),
    groupId: text,
    memberId: text,
    value: orTombstone(
      record({
        memberEpoch: int,
        previousMemberEpoch: int,
        state: fc.constantFrom<MemberState>(0, 1, 2),
        assigned: owned,
        pendingRevocation: owned,
      }),
    ),
  }),
);

describe('Records of streams groups', () => {
  it('records of streams groups are decoded as they were encoded', async () => {
    await fc.assert(
      fc.property(records, (written) => {
        const { key, value } = encodeRecord(written);
        assert.deepEqual(decodeRecord(key, value), written);
      }),
      { numRuns: 500 },
    );
  });
});
