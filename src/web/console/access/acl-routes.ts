import type { FastifyInstance } from 'fastify';
import { AclResource, CLUSTER_RESOURCE } from '../../../api/index.ts';
import { HttpError } from '../../../base/index.ts';
import { createAcls, deleteAcls, KafkaError, listAcls } from '../../../client/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import { AclPermission, type AclRule, PatternType, problemOf } from '../../../security/index.ts';
import type { WebServices } from '../../api/index.ts';
import { chronikCommand, type DryRunQuery, dryRunQuery, type Preview } from '../preview.ts';
import { previewOfEnd, previewOfNew, sentenceOf, situationOf } from './acl-preview.ts';
import { aclProperties, type NamedAcl, named, ruleOf } from './acl-words.ts';

const tags = ['access'];
const required = ['principal', 'operation', 'resourceType'];
const FLAGS: Readonly<Record<AclResource, string | undefined>> = {
  [AclResource.Topic]: '--topic',
  [AclResource.Group]: '--group',
  [AclResource.TransactionalId]: '--transactional-id',
  [AclResource.Cluster]: '--cluster',
  [AclResource.DelegationToken]: undefined,
  [AclResource.User]: undefined,
};

/** Routes that list and change ACLs, with previews. */
export function aclRoutes(app: FastifyInstance): void {
  app.get('/_api/access/acls', { schema: { tags, summary: 'All ACLs, in sentences too' } }, async ({ services }) => {
    try {
      const acls = await listAcls(services.kafka);
      return { isEnabled: true, acls: acls.map((acl) => ({ ...named(acl), sentence: sentenceOf(acl) })) };
    } catch (error) {
      if (error instanceof KafkaError && error.is(ErrorCode.SECURITY_DISABLED)) return { isEnabled: false, acls: [] };
      throw error;
    }
  });

  app.post<{ Querystring: DryRunQuery; Body: NamedAcl }>(
    '/_api/access/acls',
    {
      config: { access: 'change' },
      schema: {
        tags,
        summary: 'Creates an ACL',
        querystring: { type: 'object', properties: dryRunQuery },
        body: { type: 'object', required, properties: aclProperties },
      },
    },
    async ({ query, body, services }): Promise<Preview> => {
      const acl = validRule(body);
      const preview = previewOfNew(acl, await situationOf(services));
      if (!query.dryRun && preview.effects.length > 0) await createAcls(services.kafka, [acl]);
      return { ...preview, ...commandOf(services, 'add', acl) };
    },
  );

  app.delete<{ Querystring: DryRunQuery & NamedAcl }>(
    '/_api/access/acls',
    {
      config: { access: 'change' },
      schema: {
        tags,
        summary: 'Deletes an ACL',
        querystring: { type: 'object', required, properties: { ...dryRunQuery, ...aclProperties } },
      },
    },
    async ({ query, services }): Promise<Preview> => {
      const acl = validRule(query);
      const now = await situationOf(services);
      const preview = previewOfEnd(acl, now);
      if (!query.dryRun && (await deleteAcls(services.kafka, acl)) === 0)
        throw new HttpError(404, 'there is no such ACL');
      return { ...preview, ...commandOf(services, 'remove', acl) };
    },
  );
}

/** Throws HttpError. */
function validRule(acl: NamedAcl): AclRule {
  const isCluster = acl.resourceType === 'Cluster';
  if (!isCluster && acl.resourceName === undefined) throw new HttpError(400, 'resourceName must say what it is about');
  const rule = ruleOf(isCluster ? { ...acl, resourceName: CLUSTER_RESOURCE, patternType: 'Literal' } : acl);
  const problem = problemOf(rule);
  if (problem !== undefined) throw new HttpError(400, problem);
  return rule;
}

function commandOf({ node }: WebServices, verb: 'add' | 'remove', acl: AclRule): Pick<Preview, 'command'> {
  const flag = FLAGS[acl.resourceType];
  if (flag === undefined) return {};
  const words = [
    ...['--principal', acl.principal, '--operation', named(acl).operation],
    ...(acl.resourceType === AclResource.Cluster ? [flag] : [flag, acl.resourceName]),
    ...(acl.patternType === PatternType.Prefixed ? ['--prefixed'] : []),
    ...(acl.host === '*' ? [] : ['--host', acl.host]),
    ...(acl.permission === AclPermission.Deny ? ['--deny'] : []),
  ];
  return { command: chronikCommand(node.facts, 'acl', verb, ...words) };
}
