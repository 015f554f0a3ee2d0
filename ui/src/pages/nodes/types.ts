import type { ClusterAnswer } from '../../../../src/web/console/responses.ts';

export type Cluster = ClusterAnswer;
export type Member = Cluster['members'][number];
export type ImpairedPartition = Cluster['leaderless']['items'][number];
export type Reassignment = Cluster['reassignments']['items'][number];
