import { AclOperation, AclResource, CLUSTER_RESOURCE } from '../../../../src/api/index.ts';
import { createAclsApi } from '../../../../src/protocol/generated/create-acls.ts';
import { deleteAclsApi } from '../../../../src/protocol/generated/delete-acls.ts';
import { describeAclsApi } from '../../../../src/protocol/generated/describe-acls.ts';
import { describeClusterApi } from '../../../../src/protocol/generated/describe-cluster.ts';
import { AclPermission, PatternType } from '../../../../src/security/index.ts';
import type { Action, Client } from '../client.ts';
import { metadataApplied } from '../propagation.ts';

/** In filters. */
const ANY = 1;
const MATCH = 2;

const { All, Read, Write, Create, Delete, Alter, Describe, DescribeConfigs, AlterConfigs, IdempotentWrite } =
  AclOperation;

function drawAcl(client: Client) {
  const { random, scope } = client;
  const ofTopic = [
    AclResource.Topic,
    client.topic(),
    [Read, Write, Create, Delete, Alter, DescribeConfigs, AlterConfigs],
  ] as const;
  const [resourceType, name, operations] = random.pick<readonly [number, string, readonly number[]]>([
    ofTopic,
    ofTopic,
    [AclResource.Group, client.name(random.pick(scope.groups)), [Read, Delete, DescribeConfigs, AlterConfigs]],
    [AclResource.TransactionalId, client.name('protocol-2'), [Write]],
    [AclResource.Cluster, CLUSTER_RESOURCE, [Create, Alter, DescribeConfigs, AlterConfigs, IdempotentWrite]],
  ]);
  const isPrefixed = resourceType !== AclResource.Cluster && client.chance(50);
  return {
    resourceType,
    resourceName: isPrefixed ? scope.prefix : client.mostly(name, '*', ''),
    resourcePatternType: isPrefixed ? PatternType.Prefixed : PatternType.Literal,
    principal: `User:${scope.user}`,
    host: client.mostly('*', '127.0.0.1', '192.0.2.1'),
    operation: random.pick([All, Describe, random.pick(operations), random.pick(operations)]),
    permissionType: client.chance(85) ? AclPermission.Allow : AclPermission.Deny,
  };
}

/** The filter for all ACLs of the sequence. */
export function ownAcls(client: Client) {
  return {
    resourceTypeFilter: ANY,
    resourceNameFilter: null,
    patternTypeFilter: ANY,
    principalFilter: `User:${client.scope.user}`,
    hostFilter: null,
    operation: ANY,
    permissionType: ANY,
  };
}

function drawFilter(client: Client) {
  const { random } = client;
  const acl = drawAcl(client);
  return {
    ...ownAcls(client),
    resourceTypeFilter: client.mostly(acl.resourceType, ANY),
    resourceNameFilter: random.pick([null, acl.resourceName]),
    patternTypeFilter: random.pick([ANY, MATCH, acl.resourcePatternType]),
    hostFilter: random.pick([null, acl.host]),
    operation: random.pick([ANY, acl.operation]),
    permissionType: random.pick([ANY, acl.permissionType]),
  };
}

export const createAcls: Action = async (client) => {
  const creations = Array.from({ length: client.random.between(1, 8) }, () => drawAcl(client));
  await client.ask(
    createAclsApi,
    client.version(createAclsApi),
    { creations },
    { view: ({ results }) => ({ creationResults: results }) },
  );
  await metadataApplied(client);
};

export const deleteAcls: Action = async (client) => {
  await client.ask(deleteAclsApi, client.version(deleteAclsApi), { filters: [drawFilter(client)] });
  await metadataApplied(client);
};

export const describeAcls: Action = (client) =>
  client.ask(describeAclsApi, client.version(describeAclsApi), drawFilter(client));

export const describeClusterRights: Action = (client) =>
  client.ask(describeClusterApi, client.version(describeClusterApi), { includeClusterAuthorizedOperations: true });
