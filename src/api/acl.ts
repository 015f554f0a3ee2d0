/** Operations that ACLs allow or deny, with Kafka's codes (AclOperation). */
export const AclOperation = {
  /** In an ACL: every operation. */
  All: 2,
  Read: 3,
  Write: 4,
  Create: 5,
  Delete: 6,
  Alter: 7,
  Describe: 8,
  ClusterAction: 9,
  DescribeConfigs: 10,
  AlterConfigs: 11,
  IdempotentWrite: 12,
  CreateTokens: 13,
  DescribeTokens: 14,
} as const;
export type AclOperation = (typeof AclOperation)[keyof typeof AclOperation];

/** Kinds of resources that ACLs protect, with Kafka's codes (ResourceType). */
export const AclResource = {
  Topic: 2,
  Group: 3,
  Cluster: 4,
  TransactionalId: 5,
  DelegationToken: 6,
  User: 7,
} as const;
export type AclResource = (typeof AclResource)[keyof typeof AclResource];

/** The name of the only resource of the kind Cluster. */
export const CLUSTER_RESOURCE = 'kafka-cluster';

const { Read, Write, Create, Delete, Alter, Describe, ClusterAction, DescribeConfigs, AlterConfigs, IdempotentWrite } =
  AclOperation;
const { CreateTokens, DescribeTokens } = AclOperation;

/** The operations of each kind of resource, as in Kafka's AclEntry.supportedOperations. */
const OPERATIONS: Readonly<Record<AclResource, readonly AclOperation[]>> = {
  [AclResource.Topic]: [Read, Write, Create, Delete, Alter, Describe, DescribeConfigs, AlterConfigs],
  [AclResource.Group]: [Read, Delete, Describe, DescribeConfigs, AlterConfigs],
  [AclResource.Cluster]: [Create, Alter, Describe, ClusterAction, DescribeConfigs, AlterConfigs, IdempotentWrite],
  [AclResource.TransactionalId]: [Write, Describe],
  [AclResource.DelegationToken]: [Describe],
  [AclResource.User]: [CreateTokens, DescribeTokens],
};

/** Authorized operations in the response to a client that did not ask for them (KIP-430). */
export const OPERATIONS_NOT_ASKED = -2_147_483_648;

/** Encodes the permitted operations on a kind of resource as the bit field of responses (KIP-430). */
export function operationBits(resource: AclResource, allows: (operation: AclOperation) => boolean): number {
  let bits = 0;
  for (const operation of OPERATIONS[resource]) if (allows(operation)) bits |= 1 << operation;
  return bits;
}
