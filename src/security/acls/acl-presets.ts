import { AclOperation, AclResource, CLUSTER_RESOURCE } from '../../api/index.ts';
import { AclPermission, type AclRule, PatternType, WILDCARD } from './acl.ts';
import { isAboutResource } from './acl-check.ts';

export const ACL_PRESETS = ['producer', 'consumer', 'console-reader'] as const;
export type AclPreset = (typeof ACL_PRESETS)[number];

/** Who gets a preset, and for which resources. */
export interface PresetChoice {
  readonly preset: AclPreset;
  readonly principal: string;
  readonly host?: string | undefined;
  readonly topics?: readonly string[] | undefined;
  readonly groups?: readonly string[] | undefined;
  readonly transactionalIds?: readonly string[] | undefined;
  /** The names of topics, groups and transactional ids are prefixes. */
  readonly isPrefixed?: boolean | undefined;
  /** The topic of the schema registry, for a client that uses it. */
  readonly schemasTopic?: string | undefined;
  readonly hasCluster?: boolean | undefined;
}

type Part = 'topics' | 'groups' | 'transactionalIds' | 'schemas' | 'cluster';

const PART_NAMES: Readonly<Record<Part, string>> = {
  topics: 'topics',
  groups: 'groups',
  transactionalIds: 'transactional ids',
  schemas: 'schemas',
  cluster: 'the cluster',
};

function operationsOf(preset: AclPreset): Partial<Record<Part, readonly AclOperation[]>> {
  const { Read, Write, Create, Describe, DescribeConfigs } = AclOperation;
  switch (preset) {
    case 'producer':
      // Serializers register their schemas, and the first registration creates the topic.
      return { topics: [Write], transactionalIds: [Write], schemas: [Read, Write, Create] };
    case 'consumer':
      return { topics: [Read], groups: [Read], schemas: [Read] };
    case 'console-reader':
      // No Read on groups, since it would allow changing their offsets.
      return {
        topics: [Read, DescribeConfigs],
        groups: [Describe, DescribeConfigs],
        schemas: [Read],
        cluster: [Describe],
      };
  }
}

/** The ACLs of a preset, or a sentence that says what is wrong with the choice. */
export function presetAcls(choice: PresetChoice): AclRule[] | string {
  const { preset, principal, host = WILDCARD, topics = [], groups = [], transactionalIds = [], schemasTopic } = choice;
  if (topics.length === 0) return `the preset ${preset} needs a topic`;
  if (preset === 'consumer' && groups.length === 0) return 'the preset consumer needs a group';
  const pattern = choice.isPrefixed === true ? PatternType.Prefixed : PatternType.Literal;
  const parts: readonly (readonly [Part, AclResource, PatternType, readonly string[]])[] = [
    ['topics', AclResource.Topic, pattern, topics],
    ['groups', AclResource.Group, pattern, groups],
    ['transactionalIds', AclResource.TransactionalId, pattern, transactionalIds],
    ['schemas', AclResource.Topic, PatternType.Literal, schemasTopic === undefined ? [] : [schemasTopic]],
    ['cluster', AclResource.Cluster, PatternType.Literal, choice.hasCluster === true ? [CLUSTER_RESOURCE] : []],
  ];
  const rules: AclRule[] = [];
  for (const [part, resourceType, patternType, names] of parts) {
    const operations = operationsOf(preset)[part] ?? [];
    if (names.length > 0 && operations.length === 0) return `the preset ${preset} has no ACLs for ${PART_NAMES[part]}`;
    for (const resourceName of new Set(names)) {
      // As a prefix, * would match only names that begin with a star.
      const resource = {
        resourceType,
        resourceName,
        patternType: resourceName === WILDCARD ? PatternType.Literal : patternType,
      };
      for (const operation of operations)
        rules.push({ ...resource, principal, host, operation, permission: AclPermission.Allow });
    }
  }
  return rules;
}

/** A warning if the ACLs of a preset allow changing schemas, which `*` and a prefix do without naming them. */
export function schemasWarning(rules: readonly AclRule[], schemasTopic: string): string | undefined {
  const schemas = { resourceType: AclResource.Topic, resourceName: schemasTopic };
  const writes = rules.some((rule) => rule.operation === AclOperation.Write && isAboutResource(rule, schemas));
  return writes ? `The user can write to ${schemasTopic}, and so change and delete all schemas.` : undefined;
}
