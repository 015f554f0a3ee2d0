import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '../../../src/base/index.ts';
import { findDestination } from '../../../src/cli/records/destination.ts';
import { KafkaClient, type KafkaConnection } from '../../../src/client/index.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';

const { NONE, LEADER_NOT_AVAILABLE, TOPIC_AUTHORIZATION_FAILED, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;

/** Asks a broker that responds with these error codes of the topic and its partitions, and repeats the last ones. */
function find(...responses: (readonly [topic: number, ...partitions: number[]])[]) {
  const ask = async () => {
    const [errorCode, ...partitions] = responses.length > 1 ? responses.shift()! : responses[0]!;
    const topic = { errorCode, isInternal: false, partitions: partitions.map((code) => ({ errorCode: code })) };
    return { topics: [topic], results: [{ errorCode: NONE, configs: [] }] };
  };
  const client = new KafkaClient([{ host: '127.0.0.1', port: 1 }], 'test', undefined, {
    clock: {
      ...systemClock,
      setTimer(_, callback) {
        const immediate = setImmediate(callback);
        return { cancel: () => clearImmediate(immediate) };
      },
    },
    open: async () => ({ isOpen: true, ask }) as unknown as KafkaConnection,
  });
  return findDestination(client, 'orders');
}

test('produce asks again while its topic is being created or a partition has no leader', async () => {
  const found = await find([UNKNOWN_TOPIC_OR_PARTITION], [NONE, LEADER_NOT_AVAILABLE], [NONE, NONE, NONE]);
  assert.equal(found.partitions, 2);
});

test('produce gives up on a topic that stays unknown, and at once on one that is forbidden', async () => {
  await assert.rejects(find([UNKNOWN_TOPIC_OR_PARTITION]), { message: 'Unknown topic orders.' });
  await assert.rejects(find([TOPIC_AUTHORIZATION_FAILED], [NONE, NONE]), { code: TOPIC_AUTHORIZATION_FAILED });
});
