/**
 * Security data in the metadata of the cluster, stored like the settings of resources of these types. They are above
 * 127, so no Kafka request can name them.
 */
export const SecurityResource = {
  Acl: 1001,
  User: 1002,
  ClientQuota: 1003,
  DelegationToken: 1004,
  // 1005 is the resource type of links; 1019 to 1023 are taken too.
  ConsoleSession: 1006,
} as const;
