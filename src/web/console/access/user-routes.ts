import type { FastifyInstance } from 'fastify';
import { HttpError } from '../../../base/index.ts';
import { changePasswords, KafkaError, listAcls, listUsers } from '../../../client/index.ts';
import { lastSuperUserWarning } from '../../../diagnosis/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import type { WebServices } from '../../api/index.ts';
import { chronikCommand, counted, type DryRunQuery, dryRunQuery, listed, type Preview } from '../preview.ts';

interface UserChange {
  readonly Params: { readonly user: string };
  readonly Querystring: DryRunQuery;
}

const params = { type: 'object', properties: { user: { type: 'string', minLength: 1, maxLength: 1_000 } } } as const;
const querystring = { type: 'object', properties: dryRunQuery } as const;

/** Routes for users with a password. No response contains a password. */
export function userRoutes(app: FastifyInstance): void {
  const tags = ['access'];

  app.get(
    '/_api/access/users',
    { schema: { tags, summary: 'Users who have a password, and how they can log in' } },
    async ({ services }) => {
      const [users, acls] = await Promise.all([listUsers(services.kafka), aclCounts(services)]);
      return { users: users.map((user) => ({ ...user, acls: acls?.get(`User:${user.name}`) ?? 0 })) };
    },
  );

  app.put<
    UserChange & { readonly Querystring: { readonly exists?: boolean }; readonly Body: { readonly password?: string } }
  >(
    '/_api/access/users/:user',
    {
      config: { access: 'change' },
      schema: {
        tags,
        summary: 'Creates a user, or gives one another password',
        params,
        querystring: {
          type: 'object',
          properties: {
            ...dryRunQuery,
            exists: { type: 'boolean', description: 'false only creates, true only changes' },
          },
        },
        body: {
          type: 'object',
          properties: {
            password: { type: 'string', maxLength: 10_000, description: 'Not needed to see what would happen.' },
          },
        },
      },
    },
    async ({ params: { user }, query, body, services }): Promise<Preview> => {
      const isKnown = (await listUsers(services.kafka)).some(({ name }) => name === user);
      if (isKnown && query.exists === false) throw new HttpError(409, `the user ${user} exists already`);
      if (!isKnown && query.exists === true) throw new HttpError(404, `there is no user ${user}`);
      if (!query.dryRun) {
        if (!body.password) throw new HttpError(400, 'a user needs a password');
        const notice = await changePasswords(services.kafka, user, body.password);
        if (notice !== undefined) throw new HttpError(409, `${user} has the new password for SCRAM only. ${notice}`);
      }
      const effects = isKnown
        ? [`The password of ${user} is replaced. Clients with the old one can no longer connect.`]
        : [`${user} can log in, with SCRAM-SHA-256, SCRAM-SHA-512 and PLAIN where they are offered.`];
      const isOpen = !isKnown && (await aclCounts(services)) !== undefined;
      const warnings = isOpen ? ['What a new user may do is up to ACLs.'] : [];
      return { effects, warnings, command: chronikCommand(services.node.facts, 'user', 'set', user) };
    },
  );

  app.delete<UserChange>(
    '/_api/access/users/:user',
    { config: { access: 'change' }, schema: { tags, summary: 'Deletes the passwords of a user', params, querystring } },
    async ({ params: { user }, query, services }): Promise<Preview> => {
      const known = (await listUsers(services.kafka)).find(({ name }) => name === user);
      const acls = (await aclCounts(services))?.get(`User:${user}`) ?? 0;
      const lockOut = await lastSuperUserWarning(services.kafka, user);
      const notice = query.dryRun ? undefined : await changePasswords(services.kafka, user, null);
      if (notice !== undefined) {
        const done = known === undefined ? 'nothing was deleted' : `deleted only the SCRAM passwords of ${user}`;
        throw new HttpError(409, `${done}. ${notice}`);
      }
      if (known === undefined) throw new HttpError(404, `there is no user ${user}`);
      return {
        effects: [`${user} can no longer log in with ${listed(known.mechanisms)}.`],
        warnings: [
          ...(lockOut === undefined ? [] : [lockOut]),
          'Connections that are open go on until they end or log in again.',
          ...(acls === 0
            ? []
            : [`${counted(acls, 'ACL')} about ${user} ${acls === 1 ? 'stays' : 'stay'}, for a new user of this name.`]),
        ],
        command: chronikCommand(services.node.facts, 'user', 'delete', user),
        confirm: user,
      };
    },
  );
}

/** The number of ACLs for each principal. Undefined if authorization is disabled. */
async function aclCounts({ kafka }: WebServices): Promise<ReadonlyMap<string, number> | undefined> {
  try {
    const counts = new Map<string, number>();
    for (const { principal } of await listAcls(kafka)) counts.set(principal, (counts.get(principal) ?? 0) + 1);
    return counts;
  } catch (error) {
    if (error instanceof KafkaError && error.is(ErrorCode.SECURITY_DISABLED)) return undefined;
    throw error;
  }
}
