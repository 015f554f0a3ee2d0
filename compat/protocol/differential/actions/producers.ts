import { addOffsetsToTxnApi } from '../../../../src/protocol/generated/add-offsets-to-txn.ts';
import { addPartitionsToTxnApi } from '../../../../src/protocol/generated/add-partitions-to-txn.ts';
import { describeProducersApi } from '../../../../src/protocol/generated/describe-producers.ts';
import { describeTransactionsApi } from '../../../../src/protocol/generated/describe-transactions.ts';
import { endTxnApi } from '../../../../src/protocol/generated/end-txn.ts';
import { initProducerIdApi } from '../../../../src/protocol/generated/init-producer-id.ts';
import { listTransactionsApi } from '../../../../src/protocol/generated/list-transactions.ts';
import { produceApi } from '../../../../src/protocol/generated/produce.ts';
import { txnOffsetCommitApi } from '../../../../src/protocol/generated/txn-offset-commit.ts';
import { batchHeader, ErrorCode } from '../../../../src/protocol/index.ts';
import { type Action, type Client, perClient } from '../client.ts';
import { eventually, type Place } from '../connections.ts';
import { endOffset } from '../propagation.ts';
import { drawCommitter, drawOffsets } from './offsets.ts';
import { drawBatch, send } from './records.ts';

/** A producer's name is also its transactional id, and tells its transaction protocol (KIP-890). */
const TRANSACTIONAL = ['protocol-1', 'protocol-2'] as const;
type Name = 'idempotent' | (typeof TRANSACTIONAL)[number];

interface Identity {
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** One epoch of a producer. The keys of the maps name partitions. */
interface Producer extends Identity {
  readonly lastBatches: Map<string, Buffer>;
  /** The partitions whose last accepted batch was a repetition. */
  readonly repeated: Set<string>;
  readonly added: Map<string, Place>;
}

const producersOf = perClient(() => new Map<Name, Producer>());

function beginEpoch(client: Client, name: Name, { producerId, producerEpoch }: Identity): void {
  client.normalForm.alias(producerId, name);
  producersOf(client).set(name, {
    producerId,
    producerEpoch,
    lastBatches: new Map(),
    repeated: new Set(),
    added: new Map(),
  });
}

function drawIdentity(client: Client, { producerId, producerEpoch }: Identity): Identity {
  const drawn = client.mostly(producerEpoch, Math.max(0, producerEpoch - 1), producerEpoch + 1);
  if (drawn !== producerEpoch) client.remark(drawn < producerEpoch ? 'former epoch' : 'future epoch');
  return { producerId, producerEpoch: drawn };
}

/** Coordinators answer before they write the markers. */
async function markersWritten(client: Client, transaction: string): Promise<void> {
  await eventually(async () => {
    const answer = await client.quietly(describeTransactionsApi, { transactionalIds: [transaction] }, { transaction });
    return !answer.transactionStates[0]!.transactionState.startsWith('Prepare');
  });
}

async function init(client: Client, name: Name): Promise<void> {
  const version = client.version(initProducerIdApi);
  const known = producersOf(client).get(name);
  const transaction = name === 'idempotent' ? null : client.name(name);
  const request = {
    transactionalId: transaction,
    transactionTimeoutMs: client.mostly(600_000, 0, 1_000_000),
    ...(known !== undefined && version >= 3 && client.chance(50) && drawIdentity(client, known)),
  };
  const answer = await client.ask(
    initProducerIdApi,
    version,
    request,
    transaction === null ? {} : { to: { transaction } },
  );
  if (answer.errorCode === ErrorCode.NONE) beginEpoch(client, name, answer);
  if (transaction !== null) await markersWritten(client, transaction);
}

/** An action of one of these producers, which is initialized first if need be. */
function ofProducer(
  names: readonly Name[],
  act: (client: Client, producer: Producer, name: Name) => Promise<void>,
): Action {
  return async (client) => {
    const name = client.random.pick(names);
    if (!producersOf(client).has(name)) await init(client, name);
    const producer = producersOf(client).get(name);
    if (producer !== undefined) await act(client, producer, name);
  };
}

/** Sends the next batch, the last one again, or one behind a gap. */
async function sendInSequence(
  client: Client,
  producer: Producer,
  version: number,
  place: Place,
  transaction: string | null,
): Promise<void> {
  const key = JSON.stringify(place);
  const last = producer.lastBatches.get(key);
  const next = last === undefined ? 0 : batchHeader.lastSequence(last, 0) + 1;
  const header = {
    ...drawIdentity(client, producer),
    baseSequence: client.mostly(next, next + 5),
    transactional: transaction !== null,
  };
  const batch = last !== undefined && client.chance(15) ? last : drawBatch(client, header);
  if (batch === last) client.remark('repeated batch');
  else if (transaction !== null && producer.repeated.has(key) && header.baseSequence === next)
    client.remark('next after a repetition');
  if (!(await send(client, version, place, batch, transaction))) return;
  producer.lastBatches.set(key, batch);
  if (batch === last) producer.repeated.add(key);
  else producer.repeated.delete(key);
}

export const initProducer: Action = (client) => init(client, client.random.pick(['idempotent', ...TRANSACTIONAL]));

export const produceIdempotently = ofProducer(['idempotent'], (client, producer) =>
  sendInSequence(client, producer, client.version(produceApi), client.place(), null),
);

export const produceInTransaction = ofProducer(TRANSACTIONAL, async (client, producer, name) => {
  const [transaction, place] = [client.name(name), client.place()];
  if (name === 'protocol-1' && client.chance(90)) {
    const { producerId, producerEpoch } = drawIdentity(client, producer);
    const request = {
      v3AndBelowTransactionalId: transaction,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: [{ name: place.topic, partitions: [place.partition] }],
    };
    await client.ask(addPartitionsToTxnApi, client.version(addPartitionsToTxnApi, 0, 3), request, {
      to: { transaction },
    });
    producer.added.set(JSON.stringify(place), place);
  }
  const version = name === 'protocol-1' ? client.version(produceApi, 3, 11) : client.version(produceApi, 12);
  await sendInSequence(client, producer, version, place, transaction);
});

export const commitInTransaction = ofProducer(TRANSACTIONAL, async (client, producer, name) => {
  const { groupId, memberId, instanceId, epoch } = drawCommitter(client);
  const transaction = client.name(name);
  const common = { transactionalId: transaction, groupId, ...drawIdentity(client, producer) };
  if (name === 'protocol-1' && client.chance(90))
    await client.ask(addOffsetsToTxnApi, client.version(addOffsetsToTxnApi), common, { to: { transaction } });
  const version =
    name === 'protocol-1' ? client.version(txnOffsetCommitApi, 0, 4) : client.version(txnOffsetCommitApi, 5);
  const member = version >= 3 && { generationId: epoch, memberId, groupInstanceId: instanceId };
  await client.ask(
    txnOffsetCommitApi,
    version,
    { ...common, ...member, topics: drawOffsets(client) },
    { to: { group: groupId } },
  );
});

export const endTransaction = ofProducer(TRANSACTIONAL, async (client, producer, name) => {
  const transaction = client.name(name);
  const empty = await partitionsWithoutRecords(client, producer);
  const version = name === 'protocol-1' ? client.version(endTxnApi, 0, 4) : client.version(endTxnApi, 5);
  const request = { transactionalId: transaction, ...drawIdentity(client, producer), committed: client.chance(60) };
  const answer = await client.ask(endTxnApi, version, request, { to: { transaction } });
  if (answer.errorCode !== ErrorCode.NONE) return;
  if (name === 'protocol-2') beginEpoch(client, name, answer);
  await markersWritten(client, transaction);
  producer.added.clear();
  for (const place of empty) client.observe('EndOfPartitionWithoutRecords', await endOffset(client, place));
});

async function partitionsWithoutRecords(client: Client, { added, producerId }: Producer): Promise<Place[]> {
  const empty: Place[] = [];
  for (const place of added.values()) {
    const { topics } = await client.quietly(describeProducersApi, producersRequest(place), place);
    const state = topics[0]!.partitions[0]!.activeProducers.find((each) => each.producerId === producerId);
    if (state?.currentTxnStartOffset === -1) empty.push(place);
  }
  return empty;
}

function producersRequest({ topic, partition }: Place) {
  return { topics: [{ name: topic, partitionIndexes: [partition] }] };
}

export const describeProducers: Action = (client) => {
  const place = client.place();
  return client.ask(describeProducersApi, 0, producersRequest(place), { to: place });
};

export const describeTransaction: Action = (client) => {
  const transaction = client.name(client.random.pick(TRANSACTIONAL));
  return client.ask(describeTransactionsApi, 0, { transactionalIds: [transaction] }, { to: { transaction } });
};

export const listTransactions: Action = (client) => {
  const stateFilters = client.some(['Empty', 'Ongoing', 'CompleteCommit', 'CompleteAbort', 'Nonsense'], 0, 2);
  const request = { stateFilters, producerIdFilters: [] };
  return client.askAll(
    listTransactionsApi,
    client.version(listTransactionsApi),
    request,
    (answer) => answer.transactionStates,
  );
};
