import { AUDIT_KINDS } from '../../api/index.ts';
import { readAudit } from '../../client/index.ts';
import type { MakeWebModule } from '../api/index.ts';
import { type ListQuery, listQuery } from './list.ts';

const schema = {
  tags: ['cluster'],
  summary: 'Who changed what, the newest first',
  querystring: {
    type: 'object',
    properties: {
      filter: { ...listQuery.filter, description: 'words that an entry must all contain' },
      kind: { type: 'string', enum: AUDIT_KINDS },
      offset: listQuery.offset,
      limit: listQuery.limit,
    },
  },
};

/** The audit of changes. */
export const auditModule: MakeWebModule = () => ({
  routes(app) {
    app.get<{ Querystring: ListQuery & { readonly kind?: string } }>(
      '/_api/audit',
      { schema },
      async ({ query: { filter = '', kind = '', offset, limit }, services }) => ({
        offset,
        ...(await readAudit(services.kafka, { filter, kind, offset: Math.min(offset, 2 ** 31 - 1), limit })),
      }),
    );
  },
});
