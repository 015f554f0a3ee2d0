import type { AuditChange, AuditValue, RequestContext } from '../api/index.ts';
import type {
  AlterShareGroupOffsetsRequest,
  AlterShareGroupOffsetsResponseInput,
} from '../protocol/generated/alter-share-group-offsets.ts';
import type { DeleteGroupsRequest, DeleteGroupsResponseInput } from '../protocol/generated/delete-groups.ts';
import type { DeleteRecordsRequest, DeleteRecordsResponseInput } from '../protocol/generated/delete-records.ts';
import type {
  DeleteShareGroupOffsetsRequest,
  DeleteShareGroupOffsetsResponseInput,
} from '../protocol/generated/delete-share-group-offsets.ts';
import { describeShareGroupOffsetsApi } from '../protocol/generated/describe-share-group-offsets.ts';
import type { OffsetCommitRequest, OffsetCommitResponseInput } from '../protocol/generated/offset-commit.ts';
import type { OffsetDeleteRequest, OffsetDeleteResponseInput } from '../protocol/generated/offset-delete.ts';
import { offsetFetchApi } from '../protocol/generated/offset-fetch.ts';
import type { SkipDamageRequest, SkipDamageResponseInput } from '../protocol/generated/skip-damage.ts';
import { ApiKey, ErrorCode } from '../protocol/index.ts';
import { keyOf } from './moves.ts';
import { actorOf, type Describe, type Observer, type ObserverServices, type Observers } from './observer.ts';
import { type Commit, RecentCommits } from './recent-commits.ts';

const TIMEOUT_MS = 5_000;
/** A version with a list of groups, and with names of topics. */
const OFFSET_FETCH_VERSION = 8;

interface Offset {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

interface PartitionResult {
  readonly partitionIndex: number;
  readonly errorCode: number;
}

/** Observers of the requests that reset or delete offsets of groups, or delete records. */
export function offsetObservers(services: ObserverServices): Observers {
  const deleteOffsets: Observer<OffsetDeleteRequest, OffsetDeleteResponseInput> = async ({ groupId }) => {
    const before = await committedOffsets(services, groupId);
    return ({ topics }) => {
      const done = new Set(topics.flatMap(({ name, partitions }) => succeeded(name, partitions)));
      return changeOf(groupId, 'delete-offsets', removed(before.filter((each) => done.has(keyOf(each)))));
    };
  };
  const deleteGroups: Observer<DeleteGroupsRequest, DeleteGroupsResponseInput> = async ({ groupsNames }) => {
    const before = new Map<string, readonly Offset[]>();
    for (const group of new Set(groupsNames)) before.set(group, await committedOffsets(services, group));
    return ({ results }) =>
      results.filter(isSuccess).map(({ groupId }): AuditChange => {
        return { kind: 'group', name: groupId, action: 'delete', values: removed(before.get(groupId) ?? []) };
      });
  };
  const resetShare: Observer<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponseInput> = async (request) => {
    const { groupId } = request;
    const before = await shareOffsets(services, groupId);
    const wanted = request.topics.flatMap(({ topicName: topic, partitions }) =>
      partitions.map(({ partitionIndex, startOffset }) => ({ topic, partition: partitionIndex, offset: startOffset })),
    );
    return ({ responses }) => {
      const done = new Set(responses.flatMap(({ topicName, partitions }) => succeeded(topicName, partitions)));
      const applied = wanted.filter((each) => done.has(keyOf(each)));
      return changeOf(groupId, 'reset-offsets', moved(before, applied));
    };
  };
  const deleteShare: Observer<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponseInput> = async ({
    groupId,
  }) => {
    const before = await shareOffsets(services, groupId);
    return ({ responses }) => {
      const done = new Set(responses.filter(isSuccess).map(({ topicName }) => topicName));
      return changeOf(groupId, 'delete-offsets', removed(before.filter(({ topic }) => done.has(topic))));
    };
  };
  const deleteRecords: Observer<DeleteRecordsRequest, DeleteRecordsResponseInput> = async ({ topics }) => {
    const starts = topics.flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partitionIndex: partition }): [string, number | undefined] => {
        return [keyOf({ topic, partition }), services.partitions.get(topic, partition)?.status.logStartOffset];
      }),
    );
    return (response) => deletedRecords(new Map(starts), response);
  };
  return [
    [ApiKey.OffsetCommit, commitObserver(services)],
    [ApiKey.OffsetDelete, deleteOffsets],
    [ApiKey.DeleteGroups, deleteGroups],
    [ApiKey.AlterShareGroupOffsets, resetShare],
    [ApiKey.DeleteShareGroupOffsets, deleteShare],
    [ApiKey.DeleteRecords, deleteRecords],
    [ApiKey.SkipDamage, skipDamage],
  ];
}

const skipDamage: Observer<SkipDamageRequest, SkipDamageResponseInput> = async ({ topic, partition, validateOnly }) => {
  return ({ ranges }) => {
    if (validateOnly || ranges.length === 0) return [];
    const lost = ranges.map(({ firstOffset, lastOffset }) => `${firstOffset} to ${lastOffset}`).join(', ');
    const values = [{ name: `offsets of ${keyOf({ topic, partition })}`, before: lost, after: null }];
    return [{ kind: 'topic', name: topic, action: 'skip-damage', values }];
  };
};

/** Records commits from outside the group. Those that may be the progress of a consumer are summed up. */
function commitObserver(services: ObserverServices): Observer<OffsetCommitRequest, OffsetCommitResponseInput> {
  const connections = new WeakMap<object, RecentCommits>();
  const nameOf = (name = '', topicId = ''): string => name || (services.metadata.topicById(topicId)?.name ?? '');
  const commitOf = (offsets: readonly Offset[]): Commit => new Map(offsets.map((each) => [keyOf(each), each.offset]));
  return ({ groupId, memberId, generationIdOrMemberEpoch, topics }, context) => {
    const { connection, forwardedFor } = context;
    // With a negative generation, an empty group accepts any member id.
    const isMember = memberId !== '' && generationIdOrMemberEpoch >= 0;
    if (isMember || connection === undefined) return undefined;
    const wanted = topics.flatMap(({ name, topicId, partitions }) =>
      partitions.map(({ partitionIndex, committedOffset }): Offset => {
        return { topic: nameOf(name, topicId), partition: partitionIndex, offset: committedOffset };
      }),
    );
    const recent = connections.getOrInsertComputed(connection, () => recentCommits(services, context));
    const hasEntry = forwardedFor !== undefined || !recent.continuesSeries(groupId, commitOf(wanted));
    const reading = hasEntry ? committedOffsets(services, groupId) : Promise.resolve([]);
    return reading.then((before): Describe<OffsetCommitResponseInput> => {
      return (response) => {
        const done = new Set(
          response.topics.flatMap(({ name, topicId, partitions }) => succeeded(nameOf(name, topicId), partitions)),
        );
        const applied = wanted.filter((each) => done.has(keyOf(each)));
        recent.note(groupId, commitOf(applied), hasEntry);
        return hasEntry ? changeOf(groupId, 'reset-offsets', moved(before, applied)) : [];
      };
    });
  };
}

function recentCommits({ clock, audit }: ObserverServices, context: RequestContext): RecentCommits {
  // Commits on behalf of a visitor of the console get entries of their own.
  const actor = { ...actorOf(context), forwardedFor: null };
  return new RecentCommits(clock, (name, values) =>
    audit.record({ kind: 'group', name, action: 'advance-offsets', values }, actor),
  );
}

function deletedRecords(
  starts: ReadonlyMap<string, number | undefined>,
  { topics }: DeleteRecordsResponseInput,
): AuditChange[] {
  return topics.flatMap(({ name: topic, partitions }): AuditChange[] => {
    const values = partitions.filter(isSuccess).map(({ partitionIndex: partition, lowWatermark }) => {
      const key = keyOf({ topic, partition });
      return { name: `start of ${key}`, before: starts.get(key)?.toString() ?? null, after: String(lowWatermark) };
    });
    return values.length === 0 ? [] : [{ kind: 'topic', name: topic, action: 'delete-records', values }];
  });
}

/** Empty if this node is not the group's coordinator, in which case the change fails too. */
async function committedOffsets({ nodeId, requests }: ObserverServices, groupId: string): Promise<Offset[]> {
  const request = { groups: [{ groupId, topics: null }] };
  const { groups } = await requests.send(nodeId, offsetFetchApi, OFFSET_FETCH_VERSION, request, TIMEOUT_MS);
  return (groups[0]?.topics ?? []).flatMap(({ name: topic, partitions }) =>
    partitions.map((each) => ({ topic, partition: each.partitionIndex, offset: each.committedOffset })),
  );
}

async function shareOffsets({ nodeId, requests }: ObserverServices, groupId: string): Promise<Offset[]> {
  const request = { groups: [{ groupId, topics: null }] };
  const { groups } = await requests.send(nodeId, describeShareGroupOffsetsApi, 0, request, TIMEOUT_MS);
  return (groups[0]?.topics ?? []).flatMap(({ topicName: topic, partitions }) =>
    partitions.map((each) => ({ topic, partition: each.partitionIndex, offset: each.startOffset })),
  );
}

function isSuccess({ errorCode }: { readonly errorCode: number }): boolean {
  return errorCode === ErrorCode.NONE;
}

function succeeded(topic: string, partitions: readonly PartitionResult[]): string[] {
  return partitions.filter(isSuccess).map(({ partitionIndex }) => keyOf({ topic, partition: partitionIndex }));
}

function moved(before: readonly Offset[], after: readonly Offset[]): AuditValue[] {
  const known = new Map(before.filter(({ offset }) => offset >= 0).map((each) => [keyOf(each), String(each.offset)]));
  return after
    .map((each) => ({ name: keyOf(each), before: known.get(keyOf(each)) ?? null, after: String(each.offset) }))
    .filter((value) => value.before !== value.after);
}

function removed(offsets: readonly Offset[]): AuditValue[] {
  return offsets.map((each) => ({ name: keyOf(each), before: String(each.offset), after: null }));
}

function changeOf(name: string, action: string, values: readonly AuditValue[]): AuditChange[] {
  return values.length === 0 ? [] : [{ kind: 'group', name, action, values }];
}
