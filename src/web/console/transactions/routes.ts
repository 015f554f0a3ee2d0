import type { FastifyInstance } from 'fastify';
import { cutList, type ListQuery, listQuery } from '../list.ts';
import { snapshotsOf } from '../snapshot/index.ts';
import { abortById, abortHanging, type HangingPlace } from './abort.ts';
import { findHanging } from './hanging.ts';
import { readTransactions } from './open-transactions.ts';

interface DryRun {
  readonly dryRun: boolean;
}

const tags = ['transactions'];
const dryRunQuery = {
  type: 'object',
  properties: { dryRun: { type: 'boolean', default: false, description: 'only tell what would happen' } },
} as const;
/** Apache Kafka's default maximum transaction timeout. */
const HANGING_AFTER_MS = 900_000;

/** Routes that list and abort transactions. */
export function transactionRoutes(app: FastifyInstance): void {
  const change = { access: 'change' } as const;

  app.get<{ Querystring: ListQuery & { readonly idle: boolean } }>(
    '/_api/transactions',
    {
      schema: {
        tags,
        summary: 'Open transactions, the longest first, and which consumers they hold back',
        querystring: {
          type: 'object',
          properties: {
            ...listQuery,
            idle: { type: 'boolean', default: false, description: 'transactional ids without an open transaction' },
          },
        },
      },
    },
    async ({ query, services }) => {
      const snapshot = await snapshotsOf(services).latest();
      const { open, idle, silent } = await readTransactions(services.kafka, snapshot);
      const counts = { openCount: open.length, idleCount: idle.length, silent, takenMs: Date.now() };
      const nameOf = ({ transactionalId }: { readonly transactionalId: string }): string => transactionalId;
      if (query.idle) {
        const columns = { transactionalId: nameOf, state: ({ state }: (typeof idle)[number]) => state };
        const { items, ...page } = cutList(idle, query, nameOf, columns);
        return { ...page, ...counts, transactions: items };
      }
      const { items, ...page } = cutList(open, { ...query, sort: query.sort ?? '-openMs' }, nameOf, {
        transactionalId: nameOf,
        openMs: ({ openMs }) => openMs,
        partitions: ({ partitions }) => partitions.length,
        records: ({ partitions }) =>
          partitions.reduce((sum, each) => sum + (each.isHoldingBack ? (each.records ?? 0) : 0), 0),
      });
      return { ...page, ...counts, transactions: items };
    },
  );

  app.get<{ Querystring: { readonly olderThanMs: number } }>(
    '/_api/transactions/hanging',
    {
      schema: {
        tags,
        summary: 'Open transactions in partitions that no coordinator will end',
        querystring: {
          type: 'object',
          properties: {
            olderThanMs: {
              type: 'integer',
              minimum: 0,
              default: HANGING_AFTER_MS,
              description: 'without a write for this long',
            },
          },
        },
      },
    },
    async ({ query, services }) => {
      const snapshot = await snapshotsOf(services).latest();
      const transactions = await readTransactions(services.kafka, snapshot);
      // The transactions of a coordinator that did not respond would appear to be hanging.
      const isComplete = transactions.silent.length === 0;
      const hanging = isComplete ? await findHanging(services.kafka, snapshot, transactions, query.olderThanMs) : [];
      return { hanging, silent: transactions.silent, olderThanMs: query.olderThanMs };
    },
  );

  app.post<{ Params: { readonly id: string }; Querystring: DryRun }>(
    '/_api/transactions/:id/abort',
    {
      config: change,
      schema: {
        tags,
        summary: 'Abort the open transaction of a producer, which has to start again',
        params: { type: 'object', properties: { id: { type: 'string' } } },
        querystring: dryRunQuery,
      },
    },
    async ({ params, query, services }) =>
      abortById(services, await snapshotsOf(services).latest(), params.id, query.dryRun),
  );

  app.post<{ Querystring: DryRun; Body: HangingPlace }>(
    '/_api/transactions/hanging',
    {
      config: change,
      schema: {
        tags,
        summary: 'Abort a hanging transaction in its partition',
        querystring: dryRunQuery,
        body: {
          type: 'object',
          required: ['topic', 'partition', 'startOffset'],
          properties: {
            topic: { type: 'string' },
            partition: { type: 'integer', minimum: 0 },
            startOffset: { type: 'integer', minimum: 0, description: 'its first offset' },
          },
        },
      },
    },
    async ({ body, query, services }) =>
      abortHanging(services, await snapshotsOf(services).latest(), body, query.dryRun),
  );
}
