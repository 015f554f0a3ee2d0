import { incrementalAlterConfigsApi } from '../../../src/protocol/generated/incremental-alter-configs.ts';
import { metadataApi } from '../../../src/protocol/generated/metadata.ts';
import { produceApi } from '../../../src/protocol/generated/produce.ts';
import { shareAcknowledgeApi } from '../../../src/protocol/generated/share-acknowledge.ts';
import { shareFetchApi } from '../../../src/protocol/generated/share-fetch.ts';
import { shareGroupHeartbeatApi } from '../../../src/protocol/generated/share-group-heartbeat.ts';
import {
  buildBatch,
  ErrorCode,
  type ShareFetchRequestInput,
  type ShareFetchResponse,
} from '../../../src/protocol/index.ts';
import { until } from '../../../test/support/system/expect.ts';
import { nameOf, type Script, type ScriptRun } from './script.ts';

const [GAP, ACCEPT, RELEASE, RENEW, UNKNOWN] = [0, 1, 2, 4, 9];
const MEMBER = 'AAAAAAAAAAAAAAAAAAAAAQ';
const STRANGER = 'AAAAAAAAAAAAAAAAAAAAAg';
const NO_TOPIC = 'AAAAAAAAAAAAAAAAAAAABw';
const GROUP_RESOURCE = 32;
const PATIENCE_MS = 60_000;

/** First offset, last offset, and one type or one for each offset. */
type Acknowledged = readonly [first: number, last: number, ...types: number[]];

/** A share consumer whose requests are valid or not, as a script wants them. */
class Consumer {
  readonly run: ScriptRun;
  readonly group: string;
  readonly topicId: string;
  /** The epoch of the next request. */
  epoch = 0;

  constructor(run: ScriptRun, group: string, topicId: string) {
    this.run = run;
    this.group = group;
    this.topicId = topicId;
  }

  async fetch(more: Partial<ShareFetchRequestInput> = {}, epoch = this.epoch): Promise<string> {
    const answer = await this.run.wire.call(shareFetchApi, 2, {
      groupId: this.group,
      memberId: MEMBER,
      shareSessionEpoch: epoch,
      maxWaitMs: 300,
      minBytes: 1,
      maxBytes: 1 << 20,
      maxRecords: 500,
      batchSize: 500,
      topics: [],
      forgottenTopicsData: [],
      ...more,
    });
    if (answer.errorCode === ErrorCode.NONE && epoch === this.epoch) this.epoch++;
    return describe(answer);
  }

  /** Error codes of the request and of its partition. */
  async acknowledge(
    acknowledged: readonly Acknowledged[],
    { epoch = this.epoch, topicId = this.topicId, index = 0, memberId = MEMBER, isRenewAck = false } = {},
  ): Promise<string> {
    const topics = acknowledged.length === 0 ? [] : named(topicId, acknowledged, index);
    const request = { groupId: this.group, memberId, shareSessionEpoch: epoch, isRenewAck, topics };
    const answer = await this.run.wire.call(shareAcknowledgeApi, 2, request);
    const isOwn = epoch === this.epoch && memberId === MEMBER;
    if (answer.errorCode === ErrorCode.NONE && isOwn) this.epoch++;
    const codes = answer.responses.flatMap(({ partitions }) => partitions).map(({ errorCode }) => nameOf(errorCode));
    return [nameOf(answer.errorCode), ...codes].join(' ');
  }
}

function named(topicId: string, acknowledged: readonly Acknowledged[] = [], partitionIndex = 0) {
  const acknowledgementBatches = acknowledged.map(([firstOffset, lastOffset, ...acknowledgeTypes]) => {
    return { firstOffset, lastOffset, acknowledgeTypes };
  });
  return [{ topicId, partitions: [{ partitionIndex, acknowledgementBatches }] }];
}

/** Error code of the request, and for each partition its own, that of its acknowledgement, and the acquired records. */
function describe({ errorCode, responses }: ShareFetchResponse): string {
  const partitions = responses.flatMap((topic) => topic.partitions);
  const described = partitions.map(({ errorCode: own, acknowledgeErrorCode, acquiredRecords }) => {
    const acquired = acquiredRecords.map((each) => `${each.firstOffset}-${each.lastOffset}*${each.deliveryCount}`);
    return `[${[nameOf(own), nameOf(acknowledgeErrorCode), ...acquired].join(' ')}]`;
  });
  return [nameOf(errorCode), ...described].join(' ');
}

/** A topic with a batch of ten records, and a group that has one member and starts with the first of them. */
async function prepare(run: ScriptRun): Promise<Consumer> {
  const { topic } = await run.topic();
  const { topics } = await run.wire.call(metadataApi, 12, { topics: [{ name: topic }] });
  const { topicId } = topics[0]!;
  const records = buildBatch(Array.from({ length: 10 }, (_, at) => ({ value: Buffer.from(`${at}`), timestamp: 1 })));
  const topicData = [{ topicId, partitionData: [{ index: 0, records }] }];
  await run.wire.call(produceApi, 13, { acks: -1, timeoutMs: PATIENCE_MS, topicData });
  const group = run.name('group');
  const configs = [{ name: 'share.auto.offset.reset', value: 'earliest', configOperation: 0 }];
  const resources = [{ resourceType: GROUP_RESOURCE, resourceName: group, configs }];
  await run.wire.call(incrementalAlterConfigsApi, 1, { resources, validateOnly: false });
  await run.coordinator(group, 0);
  let memberEpoch = 0;
  await until(PATIENCE_MS, 'the member has its partition', async () => {
    const answer = await run.wire.call(shareGroupHeartbeatApi, 1, {
      groupId: group,
      memberId: MEMBER,
      memberEpoch,
      subscribedTopicNames: memberEpoch === 0 ? [topic] : null,
    });
    if (answer.errorCode === ErrorCode.NONE) memberEpoch = answer.memberEpoch;
    return (answer.assignment?.topicPartitions.length ?? 0) > 0;
  });
  return new Consumer(run, group, topicId);
}

/** Opens the session and acquires all records. */
async function acquireAll(consumer: Consumer): Promise<void> {
  await consumer.fetch({ topics: named(consumer.topicId) });
  await until(PATIENCE_MS, 'the records are acquired', async () => {
    const answer = await consumer.acknowledge([[9, 9, RENEW!]], { isRenewAck: true });
    if (answer === 'NONE NONE') return true;
    await consumer.fetch({ maxWaitMs: 1_000 });
    return false;
  });
}

const sessions: Script = async (run) => {
  const consumer = await prepare(run);
  const topics = named(consumer.topicId);
  const accept = named(consumer.topicId, [[0, 0, ACCEPT!]]);
  await run.step('acknowledge with epoch 0', consumer.acknowledge([[0, 0, ACCEPT!]], { epoch: 0 }));
  await run.step('acknowledge without a session', consumer.acknowledge([[0, 0, ACCEPT!]], { epoch: 1 }));
  await run.step('close without a session', consumer.acknowledge([], { epoch: -1 }));
  await run.step('fetch without a session', consumer.fetch({}, 3));
  await run.step('close by a fetch without a session', consumer.fetch({}, -1));
  await run.step('open with acknowledgements', consumer.fetch({ topics: accept }));
  await run.step('an empty member id', consumer.fetch({ topics, memberId: '' }));
  await run.step('no member id', consumer.fetch({ topics, memberId: null }));
  await run.step('a long member id', consumer.fetch({ topics, memberId: 'x'.repeat(37) }));
  await run.step('no group id', consumer.fetch({ topics, groupId: null }));
  await run.step('a renewal that asks for records', consumer.fetch({ topics, isRenewAck: true }));
  await acquireAll(consumer);
  await run.step('a wrong epoch', consumer.fetch({}, consumer.epoch + 5));
  await run.step('no records wanted', consumer.fetch({ maxRecords: 0 }));
  await run.step('close with an acknowledgement', consumer.acknowledge([[9, 9, ACCEPT!]], { epoch: -1 }));
  await run.step('after closing', consumer.fetch());
};

const acknowledgements: Script = async (run) => {
  const consumer = await prepare(run);
  await acquireAll(consumer);
  const refused: Readonly<Record<string, readonly Acknowledged[]>> = {
    'past the end': [[100, 100, ACCEPT!]],
    'across the end': [[8, 12, ACCEPT!]],
    'the first after the last': [[2, 1, ACCEPT!]],
    'no type': [[0, 0]],
    'too few types': [[0, 2, ACCEPT!, ACCEPT!]],
    'an unknown type': [[0, 0, UNKNOWN!]],
    'a negative type': [[0, 0, -1]],
    'a renewal without the flag': [[0, 0, RENEW!]],
    'descending offsets': [
      [3, 3, ACCEPT!],
      [0, 0, ACCEPT!],
    ],
  };
  for (const [what, acknowledged] of Object.entries(refused)) await run.step(what, consumer.acknowledge(acknowledged));
  await run.step('accept 0 and 1', consumer.acknowledge([[0, 1, ACCEPT!]]));
  await run.step('accept them again', consumer.acknowledge([[0, 1, ACCEPT!]]));
  await run.step('accept 4', consumer.acknowledge([[4, 4, ACCEPT!]]));
  await run.step('accept 4 again', consumer.acknowledge([[4, 4, ACCEPT!]]));
  await run.step('accept 0 to 2', consumer.acknowledge([[0, 2, ACCEPT!]]));
  const mixed: readonly Acknowledged[] = [
    [5, 5, ACCEPT!],
    [50, 50, ACCEPT!],
  ];
  await run.step('accept 5 and 50', consumer.acknowledge(mixed));
  await run.step('accept 5', consumer.acknowledge([[5, 5, ACCEPT!]]));
  await run.step('renew 6', consumer.acknowledge([[6, 6, RENEW!]], { isRenewAck: true }));
  await run.step('a gap at 8', consumer.acknowledge([[8, 8, GAP!]]));
  await run.step('release 9', consumer.acknowledge([[9, 9, RELEASE!]]));
  await run.step('fetch it again', consumer.fetch({ maxWaitMs: 5_000 }));
  await run.step('an unknown topic', consumer.acknowledge([[0, 0, ACCEPT!]], { topicId: NO_TOPIC }));
  await run.step('an unknown partition', consumer.acknowledge([[0, 0, ACCEPT!]], { index: 7 }));
  await run.step('a stranger', consumer.acknowledge([[6, 6, ACCEPT!]], { memberId: STRANGER, epoch: 1 }));
  await run.step('a stranger opens', consumer.fetch({ topics: named(consumer.topicId), memberId: STRANGER }, 0));
  await run.step('it accepts 6', consumer.acknowledge([[6, 6, ACCEPT!]], { memberId: STRANGER, epoch: 1 }));
  const accept = named(consumer.topicId, [[6, 6, ACCEPT!]]);
  await run.step('accept 6 with a fetch', consumer.fetch({ topics: accept }));
  await run.step('accept 6 with a fetch again', consumer.fetch({ topics: accept }));
};

export const shareGroups: Readonly<Record<string, Script>> = {
  'share sessions': sessions,
  'share acknowledgements': acknowledgements,
};
