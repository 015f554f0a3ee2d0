import type { FastifyRequest } from 'fastify';
import type { AclOperation } from '../../api/index.ts';
import type { KafkaError } from '../../client/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { AskedResource } from '../api/index.ts';

type Kind = AskedResource[0];
type Operation = keyof typeof AclOperation;

const KINDS: ReadonlyMap<number, readonly [Kind, words: string]> = new Map([
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED, ['Topic', 'topic']],
  [ErrorCode.GROUP_AUTHORIZATION_FAILED, ['Group', 'group']],
  [ErrorCode.CLUSTER_AUTHORIZATION_FAILED, ['Cluster', 'cluster']],
  [ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, ['TransactionalId', 'transactional id']],
]);

/** The operation that a route needs on the resource that it is refused for. The first match counts. */
const OPERATIONS: readonly (readonly [route: RegExp, Operation, Kind?])[] = [
  [/^GET \/_api\/(settings|access\/quotas)/, 'DescribeConfigs'],
  [/^\w+ \/_api\/(settings|access\/quotas)/, 'AlterConfigs'],
  [/^GET .*\/:topic\/(records|tail|producers)/, 'Read'],
  [/^GET /, 'Describe'],
  [/^POST \/_api\/topics$/, 'Create', 'Topic'],
  [/^(DELETE \/_api\/(topics\/:topic|groups\/:group)|POST .*\/delete-records)$/, 'Delete'],
  [/^DELETE .*\/offsets$/, 'Delete', 'Group'],
  [/^POST .*\/(records|_doc|abort)$/, 'Write'],
  [/\/(offsets|redrive|members\/:member)$/, 'Read'],
  [/./, 'Alter'],
];

/**
 * Says in words which permission the user lacks: a broker's error code tells only the kind of resource. The console
 * recognizes "needs OPERATION on the KIND NAME", and adds the command that grants it.
 */
export async function missingPermission(request: FastifyRequest, error: KafkaError): Promise<string> {
  const refused = KINDS.get(error.code);
  if (refused === undefined || /needs \w+ on the /.test(error.message)) return error.message;
  const [kind, words] = refused;
  const route = `${request.method} ${request.routeOptions.url}`;
  const [, operation] = OPERATIONS.find(([pattern, , only = kind]) => only === kind && pattern.test(route))!;
  const name = kind === 'Cluster' ? null : nameIn(request, kind);
  // The request may have been refused for another resource than the one that it names.
  if (name !== undefined) {
    const answer = await request.services.node.ask('permissions', [[kind, name]]).catch(() => undefined);
    if (answer?.operations[0]?.includes(operation) === false)
      return `this needs ${operation} on the ${words}${name === null ? '' : ` ${name}`}`;
  }
  const resource = kind === 'Cluster' ? 'the cluster' : `a ${words} that it uses`;
  return `this needs a further permission on ${resource}; the audit log of the nodes names it: ${error.message}`;
}

function nameIn({ params, query, body }: FastifyRequest, kind: Kind): string | undefined {
  const field = kind === 'TransactionalId' ? 'id' : kind.toLowerCase();
  const parts = [params, query, body] as readonly (Readonly<Record<string, unknown>> | null | undefined)[];
  const name = parts.map((part) => part?.[field] ?? part?.['name']).find((each) => each !== undefined);
  return typeof name === 'string' ? name : undefined;
}
