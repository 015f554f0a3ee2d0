import { ZERO_UUID } from '../../../src/base/index.ts';
import { ApiKey, ErrorCode } from '../../../src/protocol/index.ts';
import { batchOf } from './batches.ts';

/** What everybody may ask for who can connect, and has logged in where that is necessary. */
export const OPEN_APIS: ReadonlySet<number> = new Set([
  ApiKey.ApiVersions,
  ApiKey.SaslHandshake,
  ApiKey.SaslAuthenticate,
  ApiKey.DescribeCluster,
  // A client sends only its own metrics; Kafka asks for no permission either.
  ApiKey.GetTelemetrySubscriptions,
  ApiKey.PushTelemetry,
]);

const ANY_ACL = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: 1,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
};

const group = { groupId: 'secret', memberId: '' };
const partitions = [{ partition: 0, stateBatches: [] }];
const committed = { partitionIndex: 0, committedMetadata: null };
const ofShareSession = { ...group, topics: [], forgottenTopicsData: [] };
const stateOfShareGroup = [
  { ...group, topics: [{ topicId: ZERO_UUID, partitions }] },
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
] as const;
const groupRefused = ErrorCode.GROUP_AUTHORIZATION_FAILED;
const transactionRefused = ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;

/**
 * A request about the topic, the group or the transactional id `secret` for each API that needs a permission, and the error of a client
 * without it. Undefined: the answer has no error, and leaves out what the client may not see.
 */
export const FORBIDDEN_REQUESTS: Readonly<Record<number, readonly [body: object, errorCode: number | undefined]>> = {
  [ApiKey.Produce]: [
    { acks: -1, topicData: [{ name: 'secret', partitionData: [{ index: 0, records: batchOf('a') }] }] },
    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ],
  [ApiKey.Fetch]: [
    { topics: [{ topic: 'secret', partitions: [{ partition: 0 }] }] },
    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ],
  [ApiKey.ListOffsets]: [
    { topics: [{ name: 'secret', partitions: [{ partitionIndex: 0, timestamp: -1 }] }] },
    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ],
  [ApiKey.DeleteRecords]: [
    { topics: [{ name: 'secret', partitions: [{ partitionIndex: 0 }] }] },
    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ],
  [ApiKey.OffsetForLeaderEpoch]: [
    { topics: [{ topic: 'secret', partitions: [{ partition: 0 }] }] },
    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ],
  [ApiKey.DescribeProducers]: [
    { topics: [{ name: 'secret', partitionIndexes: [0] }] },
    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ],
  [ApiKey.Metadata]: [{ topics: [{ name: 'secret' }] }, ErrorCode.TOPIC_AUTHORIZATION_FAILED],
  [ApiKey.DescribeTopicPartitions]: [{ topics: [{ name: 'secret' }] }, ErrorCode.TOPIC_AUTHORIZATION_FAILED],
  [ApiKey.CreateTopics]: [
    { topics: [{ name: 'new', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }] },
    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ],
  [ApiKey.CreatePartitions]: [
    { topics: [{ name: 'secret', count: 9, assignments: null }] },
    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ],
  [ApiKey.DeleteTopics]: [{ topics: [{ name: 'secret', topicId: ZERO_UUID }] }, ErrorCode.TOPIC_AUTHORIZATION_FAILED],
  [ApiKey.DescribeConfigs]: [
    { resources: [{ resourceType: 2, resourceName: 'secret', configurationKeys: null }] },
    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ],
  [ApiKey.AlterConfigs]: [
    { resources: [{ resourceType: 32, resourceName: 'g', configs: [] }] },
    ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ],
  [ApiKey.IncrementalAlterConfigs]: [
    { resources: [{ resourceType: 4, resourceName: '1', configs: [] }] },
    ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ],
  [ApiKey.AlterReplicaLogDirs]: [
    { dirs: [{ path: '/x', topics: [{ name: 'secret', partitions: [0] }] }] },
    ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ],
  [ApiKey.DescribeLogDirs]: [{ topics: null }, ErrorCode.CLUSTER_AUTHORIZATION_FAILED],
  [ApiKey.ElectLeaders]: [
    { topicPartitions: [{ topic: 'secret', partitions: [0] }] },
    ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ],
  [ApiKey.AlterPartitionReassignments]: [{ topics: [] }, ErrorCode.CLUSTER_AUTHORIZATION_FAILED],
  [ApiKey.ListPartitionReassignments]: [{ topics: null }, ErrorCode.CLUSTER_AUTHORIZATION_FAILED],
  [ApiKey.DescribeQuorum]: [{ topics: [] }, ErrorCode.CLUSTER_AUTHORIZATION_FAILED],
  [ApiKey.ListConfigResources]: [{}, ErrorCode.CLUSTER_AUTHORIZATION_FAILED],
  [ApiKey.UpdateFeatures]: [{ featureUpdates: [] }, ErrorCode.CLUSTER_AUTHORIZATION_FAILED],
  [ApiKey.DescribeClientQuotas]: [{ components: [], strict: false }, ErrorCode.CLUSTER_AUTHORIZATION_FAILED],
  [ApiKey.AlterClientQuotas]: [
    { entries: [{ entity: [{ entityType: 'user', entityName: 'a' }], ops: [] }], validateOnly: false },
    ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ],
  [ApiKey.DescribeUserScramCredentials]: [{ users: null }, ErrorCode.CLUSTER_AUTHORIZATION_FAILED],
  [ApiKey.AlterUserScramCredentials]: [
    { deletions: [{ name: 'a', mechanism: 1 }], upsertions: [] },
    ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ],
  [ApiKey.DescribeAcls]: [ANY_ACL, ErrorCode.CLUSTER_AUTHORIZATION_FAILED],
  [ApiKey.DeleteAcls]: [{ filters: [ANY_ACL] }, ErrorCode.CLUSTER_AUTHORIZATION_FAILED],
  [ApiKey.CreateAcls]: [
    {
      creations: [
        { resourceType: 2, resourceName: 'a', principal: 'User:a', host: '*', operation: 3, permissionType: 3 },
      ],
    },
    ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ],
  [ApiKey.FindCoordinator]: [{ keyType: 0, coordinatorKeys: ['secret'] }, groupRefused],
  [ApiKey.JoinGroup]: [{ ...group, protocolType: 'consumer', protocols: [] }, groupRefused],
  [ApiKey.SyncGroup]: [{ ...group, assignments: [] }, groupRefused],
  [ApiKey.Heartbeat]: [group, groupRefused],
  [ApiKey.LeaveGroup]: [{ ...group, members: [] }, groupRefused],
  [ApiKey.OffsetCommit]: [{ ...group, topics: [{ name: 'secret', partitions: [committed] }] }, groupRefused],
  [ApiKey.OffsetFetch]: [{ groups: [{ ...group, topics: null }] }, groupRefused],
  [ApiKey.OffsetDelete]: [{ ...group, topics: [] }, groupRefused],
  [ApiKey.ListGroups]: [{ statesFilter: [], typesFilter: [] }, undefined],
  [ApiKey.DescribeGroups]: [{ groups: ['secret'] }, groupRefused],
  [ApiKey.DeleteGroups]: [{ groupsNames: ['secret'] }, groupRefused],
  [ApiKey.ConsumerGroupHeartbeat]: [group, groupRefused],
  [ApiKey.ConsumerGroupDescribe]: [{ groupIds: ['secret'] }, groupRefused],
  [ApiKey.ShareGroupHeartbeat]: [group, groupRefused],
  [ApiKey.ShareGroupDescribe]: [{ groupIds: ['secret'] }, groupRefused],
  [ApiKey.DescribeShareGroupOffsets]: [{ groups: [{ ...group, topics: null }] }, groupRefused],
  [ApiKey.AlterShareGroupOffsets]: [{ ...group, topics: [] }, groupRefused],
  [ApiKey.DeleteShareGroupOffsets]: [{ ...group, topics: [] }, groupRefused],
  [ApiKey.ShareFetch]: [ofShareSession, groupRefused],
  [ApiKey.ShareAcknowledge]: [ofShareSession, groupRefused],
  [ApiKey.StreamsGroupHeartbeat]: [group, groupRefused],
  [ApiKey.StreamsGroupDescribe]: [{ groupIds: ['secret'] }, groupRefused],
  [ApiKey.StreamsGroupTopologyDescriptionUpdate]: [
    { ...group, topologyDescription: { subtopologies: [], globalStores: [] } },
    groupRefused,
  ],
  [ApiKey.InitProducerId]: [{ transactionalId: 'secret' }, transactionRefused],
  [ApiKey.AddPartitionsToTxn]: [{ transactions: [] }, ErrorCode.CLUSTER_AUTHORIZATION_FAILED],
  [ApiKey.AddOffsetsToTxn]: [{ transactionalId: 'secret', ...group }, transactionRefused],
  [ApiKey.EndTxn]: [{ transactionalId: 'secret' }, transactionRefused],
  [ApiKey.TxnOffsetCommit]: [
    { transactionalId: 'secret', ...group, topics: [{ name: 'secret', partitions: [committed] }] },
    transactionRefused,
  ],
  [ApiKey.DescribeTransactions]: [{ transactionalIds: ['secret'] }, transactionRefused],
  [ApiKey.ListTransactions]: [{ stateFilters: [], producerIdFilters: [] }, undefined],
  [ApiKey.WriteTxnMarkers]: [
    { markers: [{ topics: [{ name: 'secret', partitionIndexes: [0] }] }] },
    ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ],
  [ApiKey.InitializeShareGroupState]: stateOfShareGroup,
  [ApiKey.ReadShareGroupState]: stateOfShareGroup,
  [ApiKey.WriteShareGroupState]: stateOfShareGroup,
  [ApiKey.DeleteShareGroupState]: stateOfShareGroup,
  [ApiKey.ReadShareGroupStateSummary]: stateOfShareGroup,
  [ApiKey.CreateDelegationToken]: [
    { ownerPrincipalType: 'User', ownerPrincipalName: 'admin', renewers: [] },
    ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
  ],
  [ApiKey.RenewDelegationToken]: [{ hmac: Buffer.from('secret') }, ErrorCode.DELEGATION_TOKEN_NOT_FOUND],
  [ApiKey.ExpireDelegationToken]: [{ hmac: Buffer.from('secret') }, ErrorCode.DELEGATION_TOKEN_NOT_FOUND],
  [ApiKey.DescribeDelegationToken]: [{ owners: null }, undefined],
  [ApiKey.CreateLink]: [
    { name: 'move', bootstrapServers: [], topicPatterns: [], options: [] },
    ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ],
  [ApiKey.DescribeLinks]: [{}, ErrorCode.CLUSTER_AUTHORIZATION_FAILED],
  [ApiKey.AlterLink]: [{ name: 'move', action: 'pause', options: [] }, ErrorCode.CLUSTER_AUTHORIZATION_FAILED],
  [ApiKey.DeleteLink]: [{ name: 'move' }, ErrorCode.CLUSTER_AUTHORIZATION_FAILED],
  [ApiKey.DescribeGroupProgress]: [{ groupId: 'secret' }, groupRefused],
  [ApiKey.DescribeAudit]: [
    { kind: '', filter: '', sinceMs: 0, offset: 0, limit: 1 },
    ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ],
  [ApiKey.DescribeHealth]: [{ includeLoads: false }, ErrorCode.CLUSTER_AUTHORIZATION_FAILED],
  [ApiKey.SkipDamage]: [{ topic: 'secret', partition: 0, validateOnly: true }, ErrorCode.TOPIC_AUTHORIZATION_FAILED],
  [ApiKey.RestoreRecords]: [
    { topic: 'secret', partition: 0, logEndOffset: 0, timeoutMs: 0, records: null },
    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ],
};

/** All error codes in a response, at any depth. */
export function errorCodes(response: unknown): number[] {
  if (typeof response !== 'object' || response === null || Buffer.isBuffer(response)) return [];
  return Object.entries(response).flatMap(([name, value]) =>
    /errorCode$/i.test(name) ? (value === ErrorCode.NONE ? [] : [value as number]) : errorCodes(value),
  );
}
