import { describeProducersApi } from '../../../src/protocol/generated/describe-producers.ts';
import { describeTransactionsApi } from '../../../src/protocol/generated/describe-transactions.ts';
import { listTransactionsApi } from '../../../src/protocol/generated/list-transactions.ts';
import { writeTxnMarkersApi } from '../../../src/protocol/generated/write-txn-markers.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { until } from '../../../test/support/system/expect.ts';
import { type Place, patiently, type TransactionalId } from '../../../test/support/system/transactional-id.ts';
import { nameOf, type Script, type ScriptRun } from './script.ts';

/** State of a transaction as `kafka-transactions describe` gets it. */
async function state(run: ScriptRun, transactionalId: string): Promise<string> {
  const answer = await run.wire.call(describeTransactionsApi, 0, { transactionalIds: [transactionalId] });
  const { errorCode, transactionState, topics, transactionTimeoutMs } = answer.transactionStates[0]!;
  const count = topics.flatMap(({ partitions }) => partitions).length;
  return `${nameOf(errorCode)} ${transactionState}, partitions: ${count}, timeout: ${transactionTimeoutMs}`;
}

async function producers(run: ScriptRun, { topic, partition }: Place): Promise<string> {
  const topics = [{ name: topic, partitionIndexes: [partition] }];
  const answer = await run.wire.call(describeProducersApi, 0, { topics });
  const { errorCode, activeProducers } = answer.topics[0]!.partitions[0]!;
  const known = activeProducers.map(
    ({ producerEpoch, lastSequence, currentTxnStartOffset }) =>
      `epoch ${producerEpoch}, sequence ${lastSequence}, open since ${currentTxnStartOffset}`,
  );
  return `${nameOf(errorCode)} ${known.join('; ')}`;
}

async function list(run: ScriptRun, id: TransactionalId, filter: object): Promise<string> {
  const request = { stateFilters: [], producerIdFilters: [], ...filter };
  const answer = await run.wire.call(listTransactionsApi, 1, request);
  const own = answer.transactionStates.filter(({ transactionalId }) => transactionalId === id.name);
  const unknown = answer.unknownStateFilters.join(' ');
  return `${nameOf(answer.errorCode)} ${own.map(({ transactionState }) => transactionState).join()} ${unknown}`.trim();
}

const descriptions: Script = async (run) => {
  const place = await run.topic();
  const id = await run.id(1);
  await run.step('a new id', state(run, id.name));
  await run.step('an unknown id', state(run, run.name('unknown')));
  await run.step('an empty id', state(run, ''));
  await run.step('producers of an empty partition', producers(run, place));
  await run.step('producers of an unknown topic', producers(run, { topic: 'answers-no-such-topic', partition: 0 }));
  await run.step('producers of an unknown partition', producers(run, { ...place, partition: 7 }));
  await patiently(() => id.add(place));
  await run.step('with a partition', state(run, id.name));
  await run.step('produce', id.produce(place, ['a', 'b']));
  await run.step('producers', producers(run, place));
  await run.step('list all', list(run, id, {}));
  await run.step('list ongoing ones', list(run, id, { stateFilters: ['Ongoing'] }));
  await run.step('list empty ones', list(run, id, { stateFilters: ['Empty'] }));
  await run.step('list an unknown state', list(run, id, { stateFilters: ['Ongoing', 'Asleep'] }));
  await run.step('list by producer id', list(run, id, { producerIdFilters: [id.producerId] }));
  await run.step('list by another producer id', list(run, id, { producerIdFilters: [id.producerId + 1] }));
  await run.step('list those older than an hour', list(run, id, { durationFilter: 3_600_000 }));
  await patiently(() => id.end(true));
  await until(10_000, 'the markers are there', async () => (await state(run, id.name)).includes('CompleteCommit'));
  await run.step('after the commit', state(run, id.name));
  await run.step('producers after the commit', producers(run, place));
};

/** WriteTxnMarkers as `kafka-transactions abort` sends it. */
const markers: Script = async (run) => {
  const place = await run.topic();
  const id = await run.id(1);
  await patiently(() => id.init());
  const mark = async (fields: object = {}, at: Place = place): Promise<number> => {
    const marker = {
      producerId: id.producerId,
      producerEpoch: id.epoch,
      transactionResult: false,
      coordinatorEpoch: 5,
      topics: [{ name: at.topic, partitionIndexes: [at.partition] }],
      ...fields,
    };
    const answer = await run.wire.call(writeTxnMarkersApi, 1, { markers: [marker] });
    return answer.markers[0]!.topics[0]!.partitions[0]!.errorCode;
  };
  await patiently(() => id.add(place));
  await run.step('produce', id.produce(place, ['a']));
  await run.step('abort an unknown partition', mark({}, { ...place, partition: 7 }));
  await run.step('abort with an older producer epoch', mark({ producerEpoch: id.epoch - 1 }));
  await run.step('abort', mark());
  await run.step('producers', producers(run, place));
  await run.step('abort again', mark());
  await run.step('abort by an older coordinator', mark({ coordinatorEpoch: 4 }));
  await run.step('abort for an unknown producer', mark({ producerId: id.producerId + 100_000 }));
  await run.step('produce after the marker', id.produce(place, ['b']));
  await run.step('abort with a newer producer epoch', mark({ producerEpoch: id.epoch + 1 }));
  await run.step('produce with the older epoch', id.produce(place, ['c']));
  const end = await patiently(() => id.end(false));
  await run.step('abort the transaction', end === ErrorCode.NONE ? 'NONE' : nameOf(end));
};

export const operators: Readonly<Record<string, Script>> = { descriptions, markers };
