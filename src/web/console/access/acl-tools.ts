import type { FastifyInstance } from 'fastify';
import { AclResource, CLUSTER_RESOURCE } from '../../../api/index.ts';
import { HttpError } from '../../../base/index.ts';
import { createAcls, KafkaError, listAcls } from '../../../client/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import {
  ACL_PRESETS,
  type AclPreset,
  type AclRule,
  aclKey,
  aclPolicy,
  checkAccess,
  presetAcls,
  problemOf,
  questionProblem,
  schemasWarning,
} from '../../../security/index.ts';
import type { WebServices } from '../../api/index.ts';
import { chronikCommand, type DryRunQuery, dryRunQuery, type Preview } from '../preview.ts';
import { previewOfNew, sentenceOf, situationOf } from './acl-preview.ts';
import { aclProperties, type NamedAcl, named, principalOf, ruleOf, verbOf, whatIs, whoIs } from './acl-words.ts';

interface PresetBody {
  readonly preset: AclPreset;
  readonly principal: string;
  readonly host: string;
  readonly topics: readonly string[];
  readonly groups: readonly string[];
  readonly transactionalIds: readonly string[];
  readonly isPrefixed: boolean;
  readonly hasSchemas: boolean;
  readonly hasCluster: boolean;
}

type CheckQuery = Pick<NamedAcl, 'principal' | 'operation' | 'resourceType'> & {
  readonly resourceName?: string;
  readonly host?: string;
};

const tags = ['access'];
const { principal, host, operation, resourceType, resourceName } = aclProperties;
const names = { type: 'array', items: resourceName, maxItems: 50, default: [] } as const;
const flag = (description: string) => ({ type: 'boolean', default: false, description }) as const;

/** Routes for ACL presets and permission checks. */
export function aclToolRoutes(app: FastifyInstance): void {
  app.post<{ Querystring: DryRunQuery; Body: PresetBody }>(
    '/_api/access/acls/presets',
    {
      config: { access: 'change' },
      schema: {
        tags,
        summary: 'Creates the ACLs of a producer, a consumer or a reader of the console',
        querystring: { type: 'object', properties: dryRunQuery },
        body: {
          type: 'object',
          required: ['preset', 'principal'],
          properties: {
            preset: { enum: ACL_PRESETS },
            principal,
            host,
            topics: names,
            groups: names,
            transactionalIds: names,
            isPrefixed: flag('the names are prefixes'),
            hasSchemas: flag('also the schema registry'),
            hasCluster: flag('for console-reader: also Describe on the cluster'),
          },
        },
      },
    },
    ({ query, body, services }) => applyPreset(services, body, query.dryRun),
  );

  app.get<{ Querystring: CheckQuery }>(
    '/_api/access/acls/check',
    {
      schema: {
        tags,
        summary: 'Whether a user may do something, and the ACL that decides',
        querystring: {
          type: 'object',
          required: ['principal', 'operation', 'resourceType'],
          properties: {
            principal,
            operation,
            resourceType,
            resourceName,
            host: { type: 'string', maxLength: 100, description: 'IP address of the client' },
          },
        },
      },
    },
    ({ query, services }) => checkAcls(services, query),
  );
}

async function applyPreset(services: WebServices, body: PresetBody, isDryRun: boolean): Promise<Preview> {
  const schemasTopic = body.hasSchemas ? services.config.string('kafkastore.topic') : undefined;
  const rules = presetAcls({ ...body, principal: principalOf(body.principal), schemasTopic });
  if (typeof rules === 'string') throw new HttpError(400, rules);
  const problem = rules.map(problemOf).find((each) => each !== undefined);
  if (problem !== undefined) throw new HttpError(400, problem);
  const situation = await situationOf(services);
  const existing = new Set(situation.acls.map(aclKey));
  const added = rules.filter((rule) => !existing.has(aclKey(rule)));
  if (!isDryRun && added.length > 0) await createAcls(services.kafka, added);
  const previews = added.map((rule) => ({ rule, ...previewOfNew(rule, situation) }));
  const ofSchemas = schemasWarning(rules, services.config.string('kafkastore.topic'));
  const option = (name: string, values: readonly string[]) => (values.length === 0 ? [] : [name, ...values]);
  const words = [
    ...['--principal', principalOf(body.principal), '--preset', body.preset],
    ...option('--topic', body.topics),
    ...option('--group', body.groups),
    ...option('--transactional-id', body.transactionalIds),
    ...(body.isPrefixed ? ['--prefixed'] : []),
    ...(body.hasCluster ? ['--cluster'] : []),
    ...option('--schemas', schemasTopic === undefined ? [] : [schemasTopic]),
    ...option('--host', body.host === '*' ? [] : [body.host]),
  ];
  return {
    effects: previews.flatMap(({ effects }) => effects),
    warnings: [
      ...previews.flatMap(({ rule, warnings = [] }) =>
        warnings.map((warning) => `${named(rule).operation} on ${whatIs(rule)}: ${warning}`),
      ),
      ...(ofSchemas === undefined ? [] : [ofSchemas]),
      ...(body.hasCluster
        ? ['The user can see all ACLs and connections, and the names of all topics and groups.']
        : []),
    ],
    command: chronikCommand(services.node.facts, 'acl', 'add', ...words),
  };
}

export async function checkAcls({ kafka, config }: WebServices, query: CheckQuery) {
  const name = query.resourceType === 'Cluster' ? CLUSTER_RESOURCE : query.resourceName;
  if (name === undefined) throw new HttpError(400, 'resourceName must say what it is about');
  const asked = ruleOf({ ...query, host: '*', resourceName: name, patternType: 'Literal', permission: 'Allow' });
  const question = { ...asked, host: query.host };
  const problem = questionProblem(question);
  if (problem !== undefined) throw new HttpError(400, problem);
  // Listing ACLs needs Describe on the cluster, which thus also protects this response.
  const acls = await listAcls(kafka).catch((error: unknown) => {
    if (error instanceof KafkaError && error.is(ErrorCode.SECURITY_DISABLED)) return [];
    throw error;
  });
  const { isAllowed, reason, acl, exceptions } = checkAccess(question, acls, aclPolicy(config));
  const shown = (rule: AclRule) => ({ ...named(rule), sentence: sentenceOf(rule) });
  const what = asked.resourceType !== AclResource.Cluster && name === '*' ? 'a resource named *' : whatIs(asked);
  return {
    isAllowed,
    sentence: `${whoIs(asked.principal)} ${isAllowed ? 'may' : 'may not'} ${verbOf(asked.operation)} ${what}, because ${reason}.`,
    acl: acl === undefined ? null : shown(acl),
    exceptions: exceptions.map(shown),
  };
}
