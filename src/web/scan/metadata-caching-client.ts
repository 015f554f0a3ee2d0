import { KafkaClient } from '../../client/index.ts';
import type { MetadataResponse } from '../../protocol/index.ts';

/** Leaders and topics are looked up again after this time. */
const METADATA_MS = 500;

/** A client for many short reads, which caches topic metadata briefly instead of requesting it for each read. */
export class MetadataCachingClient extends KafkaClient {
  readonly #answers = new Map<string, { readonly answer: Promise<MetadataResponse>; readonly sinceMs: number }>();

  override metadata(topics: readonly string[] | null): Promise<MetadataResponse> {
    const nowMs = performance.now();
    const key = topics === null ? '' : topics.join(' ');
    const known = this.#answers.get(key);
    if (known !== undefined && nowMs - known.sinceMs < METADATA_MS) return known.answer;
    for (const [other, { sinceMs }] of this.#answers) if (nowMs - sinceMs >= METADATA_MS) this.#answers.delete(other);
    const answer = super.metadata(topics);
    this.#answers.set(key, { answer, sinceMs: nowMs });
    // Do not cache errors or missing leaders, which may be resolved in a moment.
    const forget = (): void => void this.#answers.delete(key);
    answer.then((found) => {
      if (
        found.topics.some(
          ({ errorCode, partitions }) => errorCode !== 0 || partitions.some((each) => each.leaderId < 0),
        )
      )
        forget();
    }, forget);
    return answer;
  }
}
