/** Maximum number of topics whose decoders or encoders are cached. */
const TOPICS_MAX = 100;

/** A cache with one value for each recent topic, since a schema id may mean a different schema in each topic. */
export class ByTopic<Value> {
  readonly #values = new Map<string, Value>();
  readonly #make: (topic: string) => Value;

  constructor(make: (topic: string) => Value) {
    this.#make = make;
  }

  get(topic: string): Value {
    const known = this.#values.get(topic);
    if (known !== undefined) return known;
    if (this.#values.size >= TOPICS_MAX) this.#values.delete(this.#values.keys().next().value!);
    const made = this.#make(topic);
    this.#values.set(topic, made);
    return made;
  }

  values(): Iterable<Value> {
    return this.#values.values();
  }
}
