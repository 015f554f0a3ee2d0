import assert from 'node:assert/strict';
import { it } from 'node:test';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { fillTable } from '../../../src/web/sql/engine/metadata-tables.ts';

it('a table of groups is refused if a node does not list its groups', async () => {
  const kafka = {
    metadata: async () => ({ topics: [], brokers: [{ nodeId: 1 }, { nodeId: 2 }] }),
    broker: async ({ nodeId }: { nodeId: number }) => ({
      ask: async () => ({ errorCode: nodeId === 2 ? ErrorCode.COORDINATOR_NOT_AVAILABLE : ErrorCode.NONE, groups: [] }),
    }),
    retry: (work: () => unknown) => work(),
  };
  const duck = { ask: async () => {} };
  for (const table of ['groups', 'members']) {
    await assert.rejects(fillTable(table, kafka as never, duck as never), {
      statusCode: 503,
      message: 'the groups of node 2 could not be listed',
    });
  }
});
