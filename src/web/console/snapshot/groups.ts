import {
  describeGroups,
  type GroupDescription,
  groupLags,
  type KafkaClient,
  type KafkaConnection,
  type LogBounds,
  partitionKey,
  stateName,
} from '../../../client/index.ts';
import { describeShareGroupOffsetsApi } from '../../../protocol/generated/describe-share-group-offsets.ts';
import { listGroupsApi } from '../../../protocol/generated/list-groups.ts';
import type { MetadataResponse } from '../../../protocol/generated/metadata.ts';
import { offsetFetchApi } from '../../../protocol/generated/offset-fetch.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import { eachBroker } from './offsets.ts';
import type { GroupSnapshot } from './types.ts';

/** The last version of OffsetFetch that names topics instead of their ids; the first one with several groups is 8. */
const OFFSET_FETCH_VERSION = 9;
/** States of groups that have no members. */
const EMPTY: ReadonlySet<string> = new Set(['EMPTY', 'DEAD']);

/**
 * All groups with members and lag: each broker lists those that it coordinates, and describes them with one request for
 * each type. `silent` has the ids of the brokers whose groups are missing or incomplete.
 */
export async function groupSnapshots(
  client: KafkaClient,
  { brokers }: MetadataResponse,
  logs: LogBounds,
): Promise<{ readonly groups: Map<string, GroupSnapshot>; readonly silent: readonly number[] }> {
  const groups = new Map<string, GroupSnapshot>();
  const incomplete: number[] = [];
  const failed = await eachBroker(brokers, async (broker) => {
    const connection = await client.broker(broker);
    const response = await connection.ask(listGroupsApi, {});
    if (response.errorCode !== ErrorCode.NONE) incomplete.push(broker.nodeId);
    const listed = response.groups.map(({ groupId: group, groupType, groupState, protocolType }) => {
      return { group, type: groupType.toLowerCase() || 'classic', state: stateName(groupState), protocolType };
    });
    const idsOf = (isShare: boolean): string[] =>
      listed.filter(({ type }) => (type === 'share') === isShare).map(({ group }) => group);
    const active = listed.filter(({ state }) => !EMPTY.has(state));
    const [committed, shares, described] = await Promise.all([
      committedOf(connection, idsOf(false)),
      shareProgressOf(connection, idsOf(true)),
      describeGroups(client, connection, active),
    ]);
    for (const { group: id, ...state } of listed) {
      const description: GroupDescription = described.get(id) ?? { ...state, protocol: null, members: [] };
      const progress = shares.get(id);
      const partitions = groupLags(
        { committed: progress ?? committed.get(id) ?? [], members: description.members },
        logs,
      );
      // A share group finishes records out of order, so its coordinator computes the lag. Its members share partitions.
      const lags = new Map(progress?.map((each) => [partitionKey(each), each.lag]));
      const ofShare = () =>
        partitions.map((each) => ({ ...each, lag: lags.get(partitionKey(each)) ?? null, member: null }));
      groups.set(id, {
        id,
        coordinator: broker.nodeId,
        description,
        partitions: progress === undefined ? partitions : ofShare(),
      });
    }
  });
  return { groups, silent: [...incomplete, ...failed] };
}

async function committedOf(connection: KafkaConnection, ids: readonly string[]) {
  const request = { groups: ids.map((groupId) => ({ groupId, topics: null })) };
  const groups = ids.length === 0 ? [] : (await connection.ask(offsetFetchApi, request, OFFSET_FETCH_VERSION)).groups;
  return new Map(
    groups.map(({ groupId, topics }) => [
      groupId,
      topics.flatMap(({ name: topic, partitions }) =>
        partitions
          .filter(({ committedOffset }) => committedOffset >= 0)
          .map((each) => ({ topic, partition: each.partitionIndex, committed: each.committedOffset })),
      ),
    ]),
  );
}

async function shareProgressOf(connection: KafkaConnection, ids: readonly string[]) {
  const request = { groups: ids.map((groupId) => ({ groupId, topics: null })) };
  const groups = ids.length === 0 ? [] : (await connection.ask(describeShareGroupOffsetsApi, request)).groups;
  return new Map(
    groups.map(({ groupId, topics }) => [
      groupId,
      topics.flatMap(({ topicName: topic, partitions }) =>
        partitions
          .filter(({ startOffset }) => startOffset >= 0)
          .map(({ partitionIndex: partition, startOffset: committed, lag }) => {
            return { topic, partition, committed, lag: lag < 0 ? null : lag };
          }),
      ),
    ]),
  );
}
