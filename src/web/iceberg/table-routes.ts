import type { FastifyInstance, FastifyRequest } from 'fastify';
import { HttpError } from '../../base/index.ts';
import { actorOf } from '../api/index.ts';
import { dropTable, ownsFiles, type Swap } from './drop-table.ts';
import { findTable, NAMESPACE, type NamedTable, readableTables } from './named-tables.ts';
import { tableStatus } from './table-status.ts';
import type { TableStore } from './table-store.ts';

/** Routes for the console and the command line. */
export function tableRoutes(app: FastifyInstance, tableStore: TableStore): void {
  app.get(
    '/_api/iceberg',
    { schema: { tags: ['Iceberg'], summary: 'Lag and errors of the tables that the user may read' } },
    async ({ services }) => {
      const tables = await readableTables(services);
      const reports = tables.length === 0 ? [] : await services.host.ownNode.ask('icebergReports', null);
      const byId = new Map(reports.map((report) => [report.id, report]));
      return {
        namespace: NAMESPACE,
        tables: tables.map((table) => tableStatus(table, byId.get(table.id), Date.now())),
      };
    },
  );

  app.delete<{ Params: { table: string }; Querystring: { dryRun: boolean } }>(
    '/_api/iceberg/:table',
    {
      config: { access: 'change' },
      schema: {
        tags: ['Iceberg'],
        summary: 'Deletes a table that gets no more records, with its files',
        querystring: {
          type: 'object',
          properties: { dryRun: { type: 'boolean', default: false, description: 'only says what would happen' } },
        },
      },
    },
    async (request) => {
      const { params, query, services } = request;
      const table = await findTable(services, params.table, 'Delete');
      if (table === undefined) throw new HttpError(404, `there is no table ${params.table}`);
      if (table.settings !== null) {
        const remedy = `set iceberg.enable=false on the topic ${table.topic} first`;
        throw new HttpError(409, `the table is being written: ${remedy}`);
      }
      const [store, { ownNode }] = [await tableStore.open(), services.host];
      const answer = { name: table.name, location: table.pointer!.location, areFilesDeleted: ownsFiles(store, table) };
      if (query.dryRun) return answer;
      const swap: Swap = async (from, to) => {
        const swapping = ownNode.ask('icebergSwap', { id: table.id, from, to });
        if (to === null) return swapping;
        // The mark is the change: from then on the table is gone, even if its files cannot be deleted yet.
        const isMarked = await swapping.catch(() => undefined);
        if (isMarked !== false) await auditDrop(request, table, isMarked === undefined);
        return swapping;
      };
      if (!(await dropTable(store, table, swap, (keys) => ownNode.ask('icebergRemove', keys))))
        throw new HttpError(409, 'the table has just been changed: try again');
      return answer;
    },
  );
}

async function auditDrop(request: FastifyRequest, { topic, pointer }: NamedTable, isUncertain: boolean): Promise<void> {
  const { host, logger } = request.services;
  const actor = { ...actorOf(request), via: 'http', clientId: null, forwardedFor: null } as const;
  const values = [
    { name: 'location', before: pointer!.location, after: null },
    { name: 'rows', before: String(pointer!.rows), after: null },
  ];
  const changes = [
    { kind: 'topic', name: topic, action: 'drop-table', values, ...(isUncertain && { isUncertain }) } as const,
  ];
  await host.ownNode.ask('recordChanges', { actor, changes }).catch((error: unknown) => {
    logger.warn({ err: error, ...actor, changes }, 'cannot add a dropped table to the audit');
  });
}
