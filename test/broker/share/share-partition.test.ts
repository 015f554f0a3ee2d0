import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { SessionPartition } from '../../../src/broker/share/sessions.ts';
import { SharePartition } from '../../../src/broker/share/share-partition.ts';
import type { Deliveries } from '../../../src/broker/share/state/deliveries.ts';
import type { Run } from '../../../src/broker/share/state/record-ranges.ts';
import { AcknowledgeType } from '../../../src/broker/share/state/record-state.ts';
import type { ShareContext } from '../../../src/broker/share/types.ts';
import { VirtualClock } from '../../coordinator/support/virtual-clock.ts';
import { batchOf } from '../support/batches.ts';
import { FakePartition } from '../support/fake-partition.ts';
import { MemoryStates } from './support/memory-states.ts';
import { SETTINGS } from './support/share-world.ts';

test('a dead letter is sent only when the coordinator knows that its record was given up', async () => {
  const partition = new FakePartition('t', 'id-of-t', 0);
  partition.replicate(batchOf('a', 'b', 'c'));
  const states = new MemoryStates();
  states.initialize({ groupId: 'g', topicId: partition.topicId, partition: 0 }, 1, 0);
  const sent: number[] = [];
  const firstSend = Promise.withResolvers<void>();
  const send = (_groupId: string, _partition: unknown, { first }: Run): Promise<void> => {
    sent.push(first);
    return firstSend.promise;
  };
  const context = {
    clock: new VirtualClock(),
    states,
    settingsOf: () => ({ ...SETTINGS, deadLetterTopic: 'dlq.t' }),
    retries: { take: () => undefined },
    deadLetters: { send },
  };
  const share = new SharePartition('g', partition, context as unknown as ShareContext, () => {});
  await setImmediate();
  const terms = { ...SETTINGS, memberId: 'm', recordsMax: 3, isStrict: true, batchSize: 3, lockedUntilMs: 30_000 };
  (share.deliveries as Deliveries).acquire(0, [{ first: 0, last: 2, isHidden: false }], terms);
  const reject = (offset: number) =>
    share.acknowledge('m', [{ first: offset, last: offset, types: [AcknowledgeType.Reject] }]);
  await reject(0);
  states.hold();
  void reject(2);
  firstSend.resolve();
  await setImmediate();
  assert.deepEqual(sent, [0]);
  states.resume();
  await share.settled();
  assert.deepEqual(sent, [0, 2]);
});

test('a consumer that joins during the load gets no records from the state before a reset', async () => {
  const partition = new FakePartition('t', 'id-of-t', 0);
  partition.replicate(batchOf('a', 'b', 'c'));
  const states = new MemoryStates();
  const key = { groupId: 'g', topicId: partition.topicId, partition: 0 };
  states.initialize(key, 1, 0);
  const read = states.read.bind(states);
  const response = Promise.withResolvers<void>();
  states.read = async (...given) => (await Promise.all([read(...given), response.promise]))[0];
  const context = { clock: new VirtualClock(), states, settingsOf: () => SETTINGS, retries: { take: () => undefined } };
  const share = new SharePartition('g', partition, context as unknown as ShareContext, () => {});
  const [former, joined] = [{}, {}] as [SessionPartition, SessionPartition];
  share.admit(former);
  await setImmediate();
  states.initialize(key, 2, 3);
  share.admit(joined);
  response.resolve();
  await setImmediate();
  assert.equal(share.canDeliverTo(joined), false);
  assert.notEqual(share.end, undefined);
});
