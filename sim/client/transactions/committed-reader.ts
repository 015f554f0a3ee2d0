import { check } from '../../run/violation.ts';
import type { SeededRandom } from '../../world/random.ts';
import type { TimeUs } from '../../world/scheduler.ts';
import type { ClusterHistory } from '../history.ts';
import type { KafkaClient } from '../kafka-client.ts';
import { CommittedCursor } from './committed-cursor.ts';

/** Once no client writes any more, a transaction may hold back readers for this long: well above all timeouts. */
const HELD_BACK_MAX_US = 40_000_000;

/**
 * Reads all partitions of a topic with read_committed, from leaders and followers, until everything that clients wrote
 * is read.
 */
export class CommittedReader {
  isDone = false;
  private readonly client: KafkaClient;
  private readonly history: ClusterHistory;
  private readonly random: SeededRandom;
  private readonly topic: string;
  private readonly followerPermille: number;

  constructor(
    client: KafkaClient,
    history: ClusterHistory,
    random: SeededRandom,
    topic: string,
    followerPermille: number,
  ) {
    this.client = client;
    this.history = history;
    this.random = random;
    this.topic = topic;
    this.followerPermille = followerPermille;
  }

  async run(): Promise<void> {
    const { client, history, topic } = this;
    const view = client.topic(topic)!;
    await Promise.all([...view.partitions.keys()].map((partition) => this.read(partition)));
    history.ledger.finished(topic);
    this.isDone = true;
  }

  private async read(partition: number): Promise<void> {
    const { client, history, random, topic } = this;
    const cursor = new CommittedCursor(client, history, client.topic(topic)!, partition);
    let heldSinceUs: TimeUs | undefined;
    for (;;) {
      const { leaderId, replicas } = client.partition(topic, partition);
      const isFollower = random.permille(this.followerPermille) && replicas.length > 0;
      const nodeId = isFollower ? random.pick(replicas) : leaderId;
      const isWritten = client.isStopping && history.ledger.isWritten(topic);
      const before = cursor.position;
      const records =
        nodeId < 0 ? undefined : await cursor.fetch(nodeId, random.pick([20, 500]), random.pick([1, 10_000]));
      if (records === undefined) await client.backOff(topic);
      // The supposed leader may be a follower by now, whose end lags.
      const isAtEnd = cursor.isAtEnd && cursor.position >= history.ledger.knownEnd(cursor.place);
      if (isWritten && records !== undefined && nodeId === leaderId && isAtEnd) return;
      if (!isWritten || cursor.position > before) heldSinceUs = undefined;
      else if (records !== undefined) heldSinceUs ??= history.nowUs;
      const heldUs = history.nowUs - (heldSinceUs ?? history.nowUs);
      check(heldUs < HELD_BACK_MAX_US, 'the last stable offset passes every transaction', () => {
        return `${cursor.place}: n${nodeId} has held back ${client.name} at ${cursor.position} for ${heldUs / 1_000_000} s`;
      });
    }
  }
}
