import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ErrorCode } from '../../src/protocol/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { committedOffset, readCommitted, TransactionalClient } from '../support/transactional-client.ts';

const TOPICS = [{ name: 'orders', partitions: 2 }, 'input'];

describe('transactions', () => {
  for (const protocol of [1, 2] as const) {
    it(`of protocol ${protocol} are visible completely after a commit, and never after an abort`, async () => {
      await using chronik = await Chronik.start({ topics: TOPICS });
      const { port } = chronik;
      const producer = await TransactionalClient.start(port, 'tx', protocol);
      const write = async (value: string) => {
        if (protocol === 1) assert.equal(await producer.addPartitions('orders', [0, 1]), 0);
        for (const partition of [0, 1]) assert.equal(await producer.produce('orders', partition, value), 0);
      };
      for (const [at, commits] of [true, false, true].entries()) {
        await write(`${at}`);
        assert.equal(await producer.commitOffset('group', 'input', at), 0);
        assert.equal(await producer.end(commits), 0);
      }
      for (const partition of [0, 1]) assert.deepEqual(await readCommitted(port, 'orders', partition, 2), ['0', '2']);
      assert.equal(await committedOffset(port, 'group', 'input'), 2);

      const next = await TransactionalClient.start(port, 'tx', protocol);
      if (protocol === 1) await next.addPartitions('orders', [0]);
      assert.equal(await producer.produce('orders', 0, 'late'), ErrorCode.INVALID_PRODUCER_EPOCH);
      assert.equal(await next.produce('orders', 0, 'next'), 0);
      assert.equal(await next.end(true), 0);
      assert.deepEqual(await readCommitted(port, 'orders', 0, 3), ['0', '2', 'next']);
      producer.close();
      next.close();
    });
  }
});
