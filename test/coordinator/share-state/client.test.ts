import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { NodeRequests } from '../../../src/api/index.ts';
import { ShareStateClient } from '../../../src/coordinator/share-state/client.ts';
import type { BrokerImage } from '../../../src/metadata/index.ts';
import { type DeleteShareGroupStateRequest, ErrorCode } from '../../../src/protocol/index.ts';
import { VirtualClock } from '../support/virtual-clock.ts';

for (const [delay, sentCount] of [
  ['the search for its coordinator', 0],
  ['earlier requests', 4],
] as const) {
  test(`a deletion that waits for ${delay} is not sent after its group has moved`, async () => {
    const clock = new VirtualClock();
    const held = Promise.withResolvers<void>();
    const sent: number[] = [];
    const send = async (_node: number, _api: unknown, _version: number, { topics }: DeleteShareGroupStateRequest) => {
      sent.push(...topics.map(({ partitions }) => partitions[0]!.partition));
      await held.promise;
      return { results: topics.map(() => ({ partitions: [{ errorCode: ErrorCode.NONE }] })) };
    };
    const find = async () => {
      if (sentCount === 0) await held.promise;
      return { nodeId: 1 } as BrokerImage;
    };
    const client = new ShareStateClient({ find, nodeRequests: { send } as unknown as NodeRequests, clock });
    let isWanted = true;
    const deletions = [];
    for (let partition = 0; partition < 6; partition++) {
      deletions.push(client.delete({ groupId: 'g', topicId: 'id', partition }, () => isWanted));
      await setImmediate();
    }
    isWanted = false;
    held.resolve();
    await setImmediate();
    clock.advance(1_000);
    const done = (await Promise.all(deletions)).filter(({ errorCode }) => errorCode === ErrorCode.NONE);
    assert.deepEqual([sent.length, done.length], [sentCount, sentCount]);
  });
}
