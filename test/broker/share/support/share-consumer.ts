import type {
  ShareAcknowledgeResponse,
  ShareFetchRequestInput,
  ShareFetchResponse,
} from '../../../../src/protocol/index.ts';
import type { WireClient } from '../../../support/wire-client.ts';
import { recordsIn } from '../../support/batches.ts';

const SHARE_FETCH = 78;
const SHARE_ACKNOWLEDGE = 79;
const VERSION = 2;

/** First offset, last offset, and one type or one for each offset. */
type Acknowledged = readonly [first: number, last: number, ...types: number[]];

export interface FetchOptions extends Partial<ShareFetchRequestInput> {
  readonly acknowledge?: readonly Acknowledged[];
}

/** What a fetch returned for a partition. Records as "offset=value*deliveries", without those of others. */
export interface Fetched {
  readonly errorCode: number;
  readonly partitionError: number | undefined;
  readonly acknowledgeError: number | undefined;
  readonly records: readonly string[];
}

/** A share consumer of partition 0 of one topic, which does exactly what a test tells it to. */
export class ShareConsumer {
  readonly client: WireClient;
  readonly groupId: string;
  readonly memberId: string;
  readonly topicId: string;
  epoch = 0;

  constructor(client: WireClient, groupId: string, memberId: string, topicId: string) {
    this.client = client;
    this.groupId = groupId;
    this.memberId = memberId;
    this.topicId = topicId;
  }

  async fetch({ acknowledge = [], ...more }: FetchOptions = {}): Promise<Fetched> {
    await this.send({ acknowledge, ...more });
    return this.receive();
  }

  async send({ acknowledge = [], ...more }: FetchOptions = {}): Promise<void> {
    const names = this.epoch === 0 || acknowledge.length > 0;
    const partitions = [{ partitionIndex: 0, acknowledgementBatches: batchesOf(acknowledge) }];
    const request: ShareFetchRequestInput = {
      groupId: this.groupId,
      memberId: this.memberId,
      shareSessionEpoch: this.epoch,
      maxWaitMs: 0,
      minBytes: 1,
      maxRecords: 500,
      batchSize: 500,
      topics: names ? [{ topicId: this.topicId, partitions }] : [],
      forgottenTopicsData: [],
      ...more,
    };
    await this.client.send(SHARE_FETCH, VERSION, request);
    this.epoch++;
  }

  async receive(): Promise<Fetched> {
    const { body } = await this.client.receive<ShareFetchResponse>(SHARE_FETCH, VERSION);
    const partition = body.responses[0]?.partitions[0];
    const acquired = partition?.acquiredRecords ?? [];
    const records = recordsIn(partition?.records ?? null).flatMap(({ offset, value }) => {
      const range = acquired.find(({ firstOffset, lastOffset }) => firstOffset <= offset && offset <= lastOffset);
      return range === undefined ? [] : [`${offset}=${value}*${range.deliveryCount}`];
    });
    return {
      errorCode: body.errorCode,
      partitionError: partition?.errorCode,
      acknowledgeError: partition?.acknowledgeErrorCode,
      records,
    };
  }

  /** Returns the error code of the request, or else that of the partition. */
  async acknowledge(acknowledged: readonly Acknowledged[], epoch = this.epoch, isRenewAck = false): Promise<number> {
    const partitions = [{ partitionIndex: 0, acknowledgementBatches: batchesOf(acknowledged) }];
    const response = await this.client.request<ShareAcknowledgeResponse>(SHARE_ACKNOWLEDGE, VERSION, {
      groupId: this.groupId,
      memberId: this.memberId,
      shareSessionEpoch: epoch,
      isRenewAck,
      topics: [{ topicId: this.topicId, partitions }],
    });
    if (response.errorCode === 0) this.epoch++;
    return response.errorCode || (response.responses[0]?.partitions[0]?.errorCode ?? 0);
  }
}

function batchesOf(acknowledged: readonly Acknowledged[]) {
  return acknowledged.map(([firstOffset, lastOffset, ...acknowledgeTypes]) => {
    return { firstOffset, lastOffset, acknowledgeTypes };
  });
}
