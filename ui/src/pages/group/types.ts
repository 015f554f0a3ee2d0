import type { GroupDetails, GroupsAnswer } from '../../../../src/web/console/responses.ts';

export type { Finding, GroupDetails, GroupsAnswer } from '../../../../src/web/console/responses.ts';

export type GroupRow = GroupsAnswer['groups'][number];
export type Member = GroupDetails['members'][number];
export type PartitionRow = GroupDetails['partitions'][number];
export type Place = Pick<PartitionRow, 'topic' | 'partition'>;
export type Subtopology = NonNullable<GroupDetails['topology']>[number];
export type TopologyTopic = Subtopology['sources'][number];
export type Deliveries = NonNullable<GroupDetails['share']>['deliveries'][number];
