import type { FastifyInstance } from 'fastify';
import { HttpError } from '../../../base/index.ts';
import { changeQuotas, listQuotas } from '../../../client/index.ts';
import { entityName, entityOf, type QuotaEntity, QuotaKey, quotaProblem } from '../../../security/index.ts';
import type { WebServices } from '../../api/index.ts';
import { chronikCommand, type DryRunQuery, dryRunQuery, type Preview, sized } from '../preview.ts';

interface QuotaChange {
  readonly entity: QuotaEntity;
  /** Null removes a quota. */
  readonly values: Readonly<Record<string, number | null>>;
}

const tags = ['access'];
const name = {
  type: ['string', 'null'],
  maxLength: 1_000,
  description: 'null: all that have no quota of their own',
} as const;
const UNITS: Readonly<Record<string, (value: number) => string>> = {
  [QuotaKey.Produced]: (value) => `write ${sized(value)} a second`,
  [QuotaKey.Consumed]: (value) => `read ${sized(value)} a second`,
  [QuotaKey.RequestTime]: (value) => `keep the node busy for ${value} % of the time`,
  [QuotaKey.Mutations]: (value) => `create and delete ${value} partitions a second`,
  [QuotaKey.Connections]: (value) => `connect ${value} times a second`,
};

/** Quotas of users, client ids and addresses. */
export function quotaRoutes(app: FastifyInstance): void {
  app.get('/_api/access/quotas', { schema: { tags, summary: 'All quotas' } }, async ({ services }) => ({
    quotas: (await listQuotas(services.kafka)).map(({ entity, values }) => ({
      entity,
      who: spokenEntity(entity),
      values: Object.fromEntries(values),
    })),
  }));

  app.put<{ Querystring: DryRunQuery; Body: QuotaChange }>(
    '/_api/access/quotas',
    {
      config: { access: 'change' },
      schema: {
        tags,
        summary: 'Sets and removes quotas',
        querystring: { type: 'object', properties: dryRunQuery },
        body: {
          type: 'object',
          required: ['entity', 'values'],
          properties: {
            entity: {
              type: 'object',
              minProperties: 1,
              additionalProperties: false,
              properties: { user: name, 'client-id': name, ip: name },
            },
            values: { type: 'object', additionalProperties: { type: ['number', 'null'] } },
          },
        },
      },
    },
    async ({ query, body: { entity, values }, services }): Promise<Preview> => {
      check(entity, values);
      const same = (await listQuotas(services.kafka)).find((each) => entityName(each.entity) === entityName(entity));
      const changes = Object.entries(values).filter(([key, value]) => (same?.values.get(key) ?? null) !== value);
      if (!query.dryRun && changes.length > 0) await changeQuotas(services.kafka, entity, new Map(changes));
      const who = spokenEntity(entity);
      const effects = changes.map(([key, value]) =>
        value === null
          ? `${key} is no longer limited for ${who} here.`
          : `${who} may ${UNITS[key]!(value)} on each node.`,
      );
      const warnings = changes.flatMap(([key, value]) => {
        const before = same?.values.get(key);
        return value === null || before === undefined ? [] : `This replaces the present limit: ${UNITS[key]!(before)}.`;
      });
      return { effects, warnings, command: commandOf(services, entity, changes) };
    },
  );
}

/** Throws HttpError. */
function check(entity: QuotaEntity, values: QuotaChange['values']): void {
  const parts = Object.entries(entity).map(([entityType, each]) => ({ entityType, entityName: each }));
  const valid = entityOf(parts);
  if (typeof valid === 'string') throw new HttpError(400, valid);
  for (const [key, value] of Object.entries(values)) {
    const problem = quotaProblem(entity, key, value ?? 1);
    if (problem !== undefined) throw new HttpError(400, problem);
  }
}

/** Names a quota entity in a sentence: "alice with the client id app", "every user without own quotas". */
function spokenEntity({ user, ip, 'client-id': clientId }: QuotaEntity): string {
  const every = (kind: string): string => `every ${kind} without a quota of its own`;
  if (ip !== undefined) return ip ?? every('address');
  const client = clientId === undefined ? '' : clientId === null ? every('client id') : `the client id ${clientId}`;
  if (user === undefined) return client;
  const who = user ?? every('user');
  return client === '' ? who : `${who} with ${client}`;
}

function commandOf({ node }: WebServices, entity: QuotaEntity, changes: readonly (readonly [string, number | null])[]) {
  const flags = { user: '--user', 'client-id': '--client-id', ip: '--ip' } as const;
  const whom = Object.entries(entity).flatMap(([type, each]) => [flags[type as keyof typeof flags], each ?? '']);
  return chronikCommand(node.facts, 'quota', 'set', ...whom, ...changes.map(([key, value]) => `${key}=${value ?? ''}`));
}
