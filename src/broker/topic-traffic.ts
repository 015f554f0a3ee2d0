import type { Uuid } from '../base/index.ts';
import type { MetadataView } from '../metadata/index.ts';
import { ErrorCode } from '../protocol/index.ts';

type Topics = Pick<MetadataView, 'topic' | 'topicById' | 'onChange'>;

/** What clients have written and read through this broker. Bytes are those of record batches, as they were sent. */
class TopicCounts {
  bytesIn = 0;
  recordsIn = 0;
  bytesOut = 0;
  produceErrors = 0;
  fetchErrors = 0;

  produced(errorCode: number, sizeBytes: number, recordCount: number): void {
    if (errorCode !== ErrorCode.NONE) {
      this.produceErrors++;
      return;
    }
    this.bytesIn += sizeBytes;
    this.recordsIn += recordCount;
  }

  fetched(errorCode: number, sizeBytes: number): void {
    if (errorCode === ErrorCode.NONE) this.bytesOut += sizeBytes;
    else this.fetchErrors++;
  }

  add(other: TopicCounts): void {
    this.bytesIn += other.bytesIn;
    this.recordsIn += other.recordsIn;
    this.bytesOut += other.bytesOut;
    this.produceErrors += other.produceErrors;
    this.fetchErrors += other.fetchErrors;
  }
}

/** Counters by topic. Only topics that exist have their own, so clients cannot add series by inventing names. */
export class TopicTraffic {
  readonly #metadata: Topics;
  readonly #byName = new Map<string, TopicCounts>();
  readonly #byId = new Map<Uuid, { readonly name: string; readonly counts: TopicCounts }>();
  /** Traffic of unknown and deleted topics, so that the total never decreases. */
  readonly #rest = new TopicCounts();
  readonly close: () => void;

  constructor(metadata: Topics) {
    this.#metadata = metadata;
    this.close = metadata.onChange((change) => {
      if (change.kind === 'topic-deleted') this.#forget(change.topic.id);
      if (change.kind !== 'replaced') return;
      for (const id of this.#byId.keys()) if (metadata.topicById(id) === undefined) this.#forget(id);
    });
  }

  /** The topics that clients have used. */
  get byName(): ReadonlyMap<string, TopicCounts> {
    return this.#byName;
  }

  /** `name` is '' in requests that name topics by id. */
  of(name: string, id: Uuid): TopicCounts {
    const known = name === '' ? this.#byId.get(id)?.counts : this.#byName.get(name);
    if (known !== undefined) return known;
    const topic = name === '' ? this.#metadata.topicById(id) : this.#metadata.topic(name);
    if (topic === undefined) return this.#rest;
    const counts = new TopicCounts();
    this.#byName.set(topic.name, counts);
    this.#byId.set(topic.id, { name: topic.name, counts });
    return counts;
  }

  total(): TopicCounts {
    const total = new TopicCounts();
    for (const counts of [this.#rest, ...this.#byName.values()]) total.add(counts);
    return total;
  }

  #forget(id: Uuid): void {
    const known = this.#byId.get(id);
    if (known === undefined) return;
    this.#rest.add(known.counts);
    this.#byId.delete(id);
    this.#byName.delete(known.name);
  }
}
