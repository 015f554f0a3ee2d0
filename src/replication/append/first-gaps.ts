/** Maximum number of gaps remembered in one term. Further gaps are reported at once. */
const GAPS_MAX = 1_000;

/**
 * The gaps in sequence numbers that a leader has seen since a change of leader. librdkafka can send a batch to the new
 * leader before an earlier one that the old leader has refused. If the batch gets a retriable error, the producer
 * sends both again in order. A real gap comes back, and is reported then.
 */
export class FirstGaps {
  readonly #seen = new Set<string>();

  /** Notes the gap before a batch. Returns true if it is new. */
  add(producerId: number | bigint, producerEpoch: number, baseSequence: number): boolean {
    const key = `${producerId} ${producerEpoch} ${baseSequence}`;
    if (this.#seen.has(key) || this.#seen.size >= GAPS_MAX) return false;
    this.#seen.add(key);
    return true;
  }
}
