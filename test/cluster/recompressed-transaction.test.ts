import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { buildBatch, buildTransactionMarker, Compression, ErrorCode } from '../../src/protocol/index.ts';
import { TestNodes } from './nodes.ts';

const PRODUCER = { producerId: 7, producerEpoch: 0 };
const APPEND = { acks: -1, origin: 'client', timeoutMs: 2_000, apiVersion: 9 } as const;

let nodes: TestNodes;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

for (const codec of ['producer', 'lz4', 'uncompressed']) {
  it(`open and aborted records are hidden in a topic with compression.type=${codec}`, async () => {
    await nodes.found([1, 2, 3]);
    await nodes.createTopic('t', [1, 2, 3], { 'compression.type': codec });
    const leader = nodes.leader('t')!;
    const producer = { ...PRODUCER, baseSequence: 0 };
    const guard = leader.guardTransaction({ ...producer, transactionVersion: 1 });
    const options = { ...producer, transactional: true, compression: Compression.Gzip };
    const batch = buildBatch([{ key: null, value: Buffer.from('v') }], options);
    assert.equal((await leader.append(batch, { ...APPEND, guard })).errorCode, ErrorCode.NONE);
    guard.release();
    assert.equal(leader.status.lastStableOffset, 0);

    const marker = buildTransactionMarker({ ...PRODUCER, coordinatorEpoch: 1, committed: false, timestampMs: 1 });
    assert.equal((await leader.append(marker, { ...APPEND, origin: 'coordinator' })).errorCode, ErrorCode.NONE);
    const aborted = await leader.abortedTransactions(0, 2);
    assert.deepEqual(
      aborted.map(({ producerId, firstOffset }) => [producerId, firstOffset]),
      [[PRODUCER.producerId, 0]],
    );
  });
}
