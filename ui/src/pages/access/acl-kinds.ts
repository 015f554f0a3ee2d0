/** The operations of each resource type. */
export const OPERATIONS = {
  Topic: ['Read', 'Write', 'Describe', 'Create', 'Delete', 'Alter', 'DescribeConfigs', 'AlterConfigs', 'All'],
  Group: ['Read', 'Describe', 'Delete', 'DescribeConfigs', 'AlterConfigs', 'All'],
  TransactionalId: ['Write', 'Describe', 'All'],
  Cluster: [
    'Describe',
    'Create',
    'Alter',
    'DescribeConfigs',
    'AlterConfigs',
    'IdempotentWrite',
    'ClusterAction',
    'All',
  ],
  User: ['CreateTokens', 'DescribeTokens', 'All'],
  DelegationToken: ['Describe', 'All'],
} as const;
export type Kind = keyof typeof OPERATIONS;

export const KINDS = [
  ['Topic', 'Topics'],
  ['Group', 'Groups'],
  ['TransactionalId', 'Transactional ids'],
  ['Cluster', 'The cluster'],
  ['User', 'Delegation tokens of users'],
  ['DelegationToken', 'Delegation tokens'],
] as const;
