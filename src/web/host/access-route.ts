import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { AskedResource, WebServices } from '../api/index.ts';
import { chronikCommand } from '../console/index.ts';

interface AccessQuery {
  readonly topic?: string;
  readonly group?: string;
}

const schema = {
  tags: ['node'],
  summary: 'Tell whether the console may make changes from where this request comes, and what the ACLs allow the user',
  querystring: {
    type: 'object',
    properties: {
      topic: { type: 'string', description: 'also the permissions on this topic' },
      group: { type: 'string', description: 'also the permissions on this group' },
    },
  },
  response: {
    200: {
      type: 'object',
      properties: {
        mayChange: { type: 'boolean' },
        reason: { type: 'string', description: 'Why not, and what allows it' },
        hasConnect: { type: 'boolean', description: 'True if connect.workers names workers, otherwise absent' },
        hasObjectStore: { type: 'boolean', description: 'True if the server has an object store, otherwise absent' },
        permissions: {
          type: 'object',
          additionalProperties: { type: 'array', items: { type: 'string' } },
          description:
            'With logins: the allowed operations on "cluster", "schemas", "topic", "group", "any topic", "any group" and "any transactional id"',
        },
        schemasTopic: { type: 'string', description: 'With logins: the topic that "schemas" stands for' },
        grant: { type: 'string', description: 'With logins: the beginning of a command that gives the user an ACL' },
      },
    },
  },
};

/** `refusal` says why a change by this requester would be refused. */
export function addAccessRoute(app: FastifyInstance, refusal: (request: FastifyRequest) => string | undefined): void {
  app.get<{ Querystring: AccessQuery }>('/_api/access', { schema }, async (request) => {
    const reason = refusal(request);
    const { services, query } = request;
    const ofUser = services.node.facts.login === undefined ? {} : await permissionsOf(services, query);
    const hasConnect = services.config.string('connect.workers') !== '' || undefined;
    const hasObjectStore = services.config.boolean('remote.log.storage.system.enable') || undefined;
    return { mayChange: reason === undefined, reason, hasConnect, hasObjectStore, ...ofUser };
  });
}

async function permissionsOf({ node, config }: WebServices, { topic, group }: AccessQuery) {
  const schemasTopic = config.string('kafkastore.topic');
  const scopes: Readonly<Record<string, AskedResource>> = {
    cluster: ['Cluster', null],
    schemas: ['Topic', schemasTopic],
    'any topic': ['Topic', null],
    'any group': ['Group', null],
    'any transactional id': ['TransactionalId', null],
    ...(topic === undefined ? {} : { topic: ['Topic', topic] as const }),
    ...(group === undefined ? {} : { group: ['Group', group] as const }),
  };
  const { principal, operations } = await node.ask('permissions', Object.values(scopes));
  return {
    permissions: Object.fromEntries(Object.keys(scopes).map((scope, at) => [scope, operations[at]])),
    schemasTopic,
    grant: chronikCommand(node.facts, 'acl', 'add', '--principal', principal),
  };
}
