/** Status codes that a heartbeat response reports about the group besides the assignment (KIP-1071). */
export const StatusCode = {
  StaleTopology: 0,
  MissingSourceTopics: 1,
  IncorrectlyPartitionedTopics: 2,
  MissingInternalTopics: 3,
  ShutdownApplication: 4,
  AssignmentDelayed: 5,
  /** From version 1 of StreamsGroupHeartbeat. */
  MissingClientTags: 6,
} as const;

export interface GroupStatus {
  readonly statusCode: number;
  readonly statusDetail: string;
}
