import { produceApi } from '../../src/protocol/generated/produce.ts';
import { buildBatch, ErrorCode } from '../../src/protocol/index.ts';
import { check } from '../run/violation.ts';
import type { TimeUs } from '../world/scheduler.ts';
import { ignoreNoAnswer } from './broker-connection.ts';
import { CachedRecords } from './cached-records.ts';
import type { ClusterHistory } from './history.ts';
import type { KafkaClient } from './kafka-client.ts';
import { recordOf } from './record-identity.ts';
import { CACHED } from './topic-names.ts';

const PRODUCE_VERSION = 11;

interface Acknowledged {
  readonly number: number;
  readonly offset: number;
  readonly sentUs: TimeUs;
  /** Of the replicas at that time. */
  readonly majority: number;
}

/**
 * Writes single records to a topic with `write.caching`, each once. In the end all replicas must have the same records,
 * and an acknowledged one may be missing only if a majority has lost its memory since it was sent.
 */
export class CachedWriter {
  isDone = false;
  readonly records = new CachedRecords();
  private readonly history: ClusterHistory;
  private readonly thinkMs: number;
  private readonly lossesSince: (sinceUs: TimeUs) => number;
  private readonly acknowledged: Acknowledged[] = [];
  private client: KafkaClient | undefined;

  /** `lossesSince`: the number of nodes that have lost their memory since then. */
  constructor(history: ClusterHistory, thinkMs: number, lossesSince: (sinceUs: TimeUs) => number) {
    this.history = history;
    this.thinkMs = thinkMs;
    this.lossesSince = lossesSince;
  }

  using(client: KafkaClient): this {
    this.client = client;
    return this;
  }

  async run(): Promise<void> {
    const client = this.client!;
    for (let number = 0; !client.isStopping; number++) {
      if (await this.write(client, number)) await client.sleep(this.thinkMs);
      else await client.backOff(CACHED);
    }
    this.isDone = true;
  }

  /** Does not return until all replicas are equal, so the caller needs a time limit. */
  async verify(client: KafkaClient): Promise<void> {
    for (;;) {
      await client.backOff(CACHED);
      const logs: (ReadonlyMap<number, number> | undefined)[] = [];
      for (const nodeId of client.partition(CACHED, 0).replicas) {
        logs.push((await this.records.read(client, nodeId, 0))?.numbers);
      }
      const [first] = logs;
      if (first === undefined || logs.some((log) => log === undefined || `${[...log]}` !== `${[...first]}`)) continue;
      for (const { number, offset, sentUs, majority } of this.acknowledged) {
        if (first.get(offset) === number) continue;
        check(this.lossesSince(sentUs) >= majority, 'cached entries survive a minority', () => {
          return `${CACHED}-0 has lost record ${number} at ${offset}, which was sent at ${sentUs} us`;
        });
        this.history.trace.reach('a majority loses cached records');
      }
      return;
    }
  }

  private async write(client: KafkaClient, number: number): Promise<boolean> {
    const { leaderId, replicas } = client.partition(CACHED, 0);
    if (leaderId < 0) return false;
    const sentUs = this.history.nowUs;
    const records = buildBatch([recordOf({ producer: 0, number }, 50, client.environment.clock.wallMs())], {});
    const topicData = [{ name: CACHED, partitionData: [{ index: 0, records }] }];
    const request = { acks: -1, timeoutMs: client.terms.requestTimeoutMs, topicData };
    const response = await client.call(leaderId, produceApi, PRODUCE_VERSION, request).catch(ignoreNoAnswer);
    const answer = response?.responses[0]?.partitionResponses[0];
    if (answer?.errorCode !== ErrorCode.NONE) return false;
    this.records.note(answer.baseOffset, number);
    // During a move, the list of replicas has more nodes than vote.
    const majority = Math.min(2, replicas.length);
    this.acknowledged.push({ number, offset: answer.baseOffset, sentUs, majority });
    return true;
  }
}
