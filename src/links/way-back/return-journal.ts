import { isDeepStrictEqual } from 'node:util';
import {
  alterLink,
  type CommittedOffset,
  type DescribedLink,
  type KafkaClient,
  KafkaError,
  type TopicPartition,
} from '../../client/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { reasonOf } from '../reason.ts';
import type { Progress } from './partition-return.ts';

type TopicReturn = DescribedLink['returns'][number];

/** What has gone back of one topic. */
class Entry {
  readonly partitions = new Map<number, TopicReturn['partitions'][number]>();
  readonly offsets = new Map<string, TopicReturn['offsets'][number]>();
}

const keyOf = (group: string, partition: number): string => `${partition} ${group}`;

/** The command's copy of the returns that a link has recorded; see recorded-returns.ts. */
export class ReturnJournal {
  readonly #client: KafkaClient;
  readonly #linkName: string;
  readonly #entries = new Map<string, Entry>();
  readonly #unsaved = new Set<string>();

  constructor(client: KafkaClient, link: DescribedLink) {
    this.#client = client;
    this.#linkName = link.name;
    for (const { topic, partitions, offsets } of link.returns) {
      for (const each of partitions) this.noteProgress({ topic, partition: each.partition }, each);
      for (const { group, partition, offset } of offsets) this.noteOffset(group, { topic, partition }, offset);
    }
    this.#unsaved.clear();
  }

  progress({ topic, partition }: TopicPartition): Progress | undefined {
    return this.#entries.get(topic)?.partitions.get(partition);
  }

  /** Whether the group's offset here is still the one that has gone back. */
  hasReturned(group: string, { topic, partition, committed }: CommittedOffset): boolean {
    return this.#entries.get(topic)?.offsets.get(keyOf(group, partition))?.offset === committed;
  }

  noteProgress({ topic, partition }: TopicPartition, { endOffset, sourceEndOffset, records }: Progress): void {
    this.#set(topic, this.#entryOf(topic).partitions, partition, { partition, endOffset, sourceEndOffset, records });
  }

  noteOffset(group: string, { topic, partition }: TopicPartition, offset: number): void {
    this.#set(topic, this.#entryOf(topic).offsets, keyOf(group, partition), { group, partition, offset });
  }

  /** Stores what was noted of a topic in the link, if it has changed. */
  async save(topic: string): Promise<void> {
    if (!this.#unsaved.delete(topic)) return;
    const { partitions, offsets } = this.#entryOf(topic);
    const returns = [{ topic, partitions: [...partitions.values()], offsets: [...offsets.values()] }];
    await alterLink(this.#client, this.#linkName, 'return', { topics: [topic], returns }).catch((error: unknown) => {
      throw new Error(
        `the link could not record that ${topic} has gone back (${reasonOf(error)}): start no clients at the source, and repeat the command`,
      );
    });
  }

  #entryOf(topic: string): Entry {
    if (!this.#entries.has(topic)) this.#entries.set(topic, new Entry());
    return this.#entries.get(topic)!;
  }

  #set<Key, Value>(topic: string, values: Map<Key, Value>, key: Key, value: Value): void {
    if (!isDeepStrictEqual(values.get(key), value)) this.#unsaved.add(topic);
    values.set(key, value);
  }
}

/**
 * Rejects if the login lacks the permission to record a return, or the server's release cannot do so. The node that
 * answers has the current metadata afterwards.
 */
export async function checkRecording(client: KafkaClient, linkName: string): Promise<void> {
  await alterLink(client, linkName, 'return', { topics: [] }).catch((error: unknown) => {
    const isOlder = error instanceof KafkaError && error.is(ErrorCode.INVALID_REQUEST);
    const reason = isOlder ? 'upgrade all nodes to 0.7.0 or later' : reasonOf(error);
    throw new Error(`nothing was sent, because the link cannot record the return: ${reason}`);
  });
}
