// Tells the texts that a service refuses from an outage. Many answers can mean either: llama.cpp gives 500 for a whole
// batch if one text is too long, and a text can also crash a service, or make it too slow.
import { type EmbeddingService, ServiceError } from './embedding-service.ts';
import type { Failure } from './record-content.ts';

/** Text Embeddings Inference takes no more in one request. */
export const BATCH_TEXTS = 32;
/** A text that every working service takes. After a failure only this is sent, so an outage costs nearly nothing. */
const PROBE = 'test';
/** A text is refused when it has failed this often right after a probe has passed; once, if the status blames it. */
const STRIKES_MAX = 3;
const TOO_MANY_REQUESTS = 429;
/** Services count tokens, whose number only they know. So a refused text is shortened, down to this length. */
const SHORTENED_LENGTH_MIN = 200;

/** Sends the texts of one partition. It keeps its state through an outage, after which the same texts come again. */
export class TextBatches {
  readonly #service: Pick<EmbeddingService, 'embed'>;
  #size = BATCH_TEXTS;
  #needsProbe = false;
  #strikes = 0;
  /** That of the next text, after it was refused. */
  #lengthMax: number | undefined;

  constructor(service: Pick<EmbeddingService, 'embed'>) {
    this.#service = service;
  }

  /** Yields a result for each text. `dimensions`: of the topic's vectors, if known. Throws ServiceError in an outage. */
  async *embed(texts: readonly string[], dimensions: number | undefined): AsyncGenerator<Float32Array | Failure, void> {
    let length = dimensions;
    for (let at = 0; at < texts.length;) {
      const isProbed = this.#needsProbe;
      if (isProbed) await this.#service.embed([PROBE], length);
      const batch =
        this.#lengthMax === undefined
          ? texts.slice(at, at + this.#size)
          : [texts[at]!.slice(0, this.#lengthMax).toWellFormed()];
      let results: readonly (Float32Array | Failure)[];
      try {
        const vectors = await this.#service.embed(batch, length);
        [results, length] = [vectors, vectors[0]!.length];
        [this.#size, this.#needsProbe] = [Math.min(BATCH_TEXTS, 2 * this.#size), false];
      } catch (error) {
        if (!(error instanceof ServiceError)) throw error;
        [this.#size, this.#needsProbe] = [Math.ceil(batch.length / 2), true];
        if (error.status === TOO_MANY_REQUESTS || error.retryAfterMs > 0) throw error;
        if (batch.length > 1 || !isProbed || (++this.#strikes < STRIKES_MAX && !error.blamesInput)) continue;
        if (error.blamesInput && batch[0]!.length > SHORTENED_LENGTH_MIN) {
          this.#lengthMax = Math.floor(0.7 * batch[0]!.length);
          continue;
        }
        results = [{ failure: error.message }];
      }
      [this.#strikes, this.#lengthMax] = [0, undefined];
      at += batch.length;
      yield* results;
    }
  }
}
