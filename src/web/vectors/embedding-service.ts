// The client of a service with OpenAI's /v1/embeddings.
import { type LiveConfig, VECTOR_DIMENSIONS_MAX, type VectorSource } from '../../config/index.ts';
import { vectorOf } from './record-content.ts';

const TIMEOUT_MS = 120_000;
const REASON_LENGTH_MAX = 300;
const RETRY_AFTER_MS_MAX = 3_600_000;

export interface ServiceAddress {
  /** Null until an operator sets it. */
  readonly endpoint: string | null;
  readonly apiKey: string | null;
}

/** The service cannot make vectors now. `status` is that of its answer, if it has given one. */
export class ServiceError extends Error {
  readonly status: number;
  /** How long the service has asked to be left alone. */
  retryAfterMs = 0;

  constructor(message: string, status = 0) {
    super(message);
    this.status = status;
  }

  get blamesInput(): boolean {
    // llama.cpp answers 500 to a text that is too long.
    return (
      [400, 413, 422].includes(this.status) || (this.status === 500 && this.message.includes('too large to process'))
    );
  }
}

export function serviceAddress(config: LiveConfig): ServiceAddress {
  return {
    endpoint: config.string('embedding.endpoint') || null,
    apiKey: config.string('embedding.api.key').trim() || null,
  };
}

export class EmbeddingService {
  readonly #address: ServiceAddress;
  readonly #source: VectorSource;

  constructor(address: ServiceAddress, source: VectorSource) {
    this.#address = address;
    this.#source = source;
  }

  /** `known`: the length of the topic's vectors, if it has some. Throws ServiceError. */
  async embed(texts: readonly string[], known?: number, signal?: AbortSignal): Promise<Float32Array[]> {
    const { model, dimensions } = this.#source;
    const text = await this.#post({ model, input: texts, ...(dimensions !== null && { dimensions }) }, signal);
    const vectors = vectorsIn(text, texts.length);
    if (vectors === undefined)
      throw new ServiceError(
        'embedding.endpoint does not answer with one vector for each text: it must be a service with OpenAI’s /v1/embeddings',
      );
    const { length } = vectors[0]!;
    if (dimensions !== null && length !== dimensions)
      throw new ServiceError(
        `the embedding service returns ${length} dimensions, not ${dimensions}: correct or remove vector.dimensions`,
      );
    if (known !== undefined && length !== known)
      throw new ServiceError(
        `the embedding service returns ${length} dimensions, but the topic's vectors have ${known}: if its model has changed, set vector.model to a new name`,
      );
    return vectors;
  }

  async #post(body: object, signal: AbortSignal | undefined): Promise<string> {
    const { endpoint, apiKey } = this.#address;
    if (endpoint === null)
      throw new ServiceError('this node has no embedding service: start all nodes with embedding.endpoint');
    const url = new URL(endpoint);
    const path = url.pathname.replace(/\/+$/, '');
    if (!path.endsWith('/embeddings')) url.pathname = `${path || '/v1'}/embeddings`;
    const reasonOf = (text: string): string =>
      (apiKey ? text.replaceAll(apiKey, '***') : text).replace(/\s+/g, ' ').slice(0, REASON_LENGTH_MAX);
    let response: Response;
    let text: string;
    try {
      response = await fetch(url, {
        method: 'POST',
        headers: { 'content-type': 'application/json', ...(apiKey && { authorization: `Bearer ${apiKey}` }) },
        body: JSON.stringify(body),
        // Records go only to the address that the operator has set.
        redirect: 'manual',
        signal: AbortSignal.any([AbortSignal.timeout(TIMEOUT_MS), ...(signal === undefined ? [] : [signal])]),
      });
      text = await response.text();
    } catch (error) {
      const { message, cause } = error as Error & { readonly cause?: { readonly code?: string } };
      throw new ServiceError(`embedding.endpoint does not answer (${reasonOf(cause?.code ?? message)})`);
    }
    if (response.ok) return text;
    const reason = reasonOf(messageIn(text));
    const error = new ServiceError(`the embedding service answers ${response.status}: ${reason}`, response.status);
    // Seconds, or a date.
    const after = response.headers.get('retry-after') ?? '0';
    const waitMs = /^[\d.]+$/.test(after) ? 1_000 * Number(after) : Date.parse(after) - Date.now();
    error.retryAfterMs = Math.min(waitMs || 0, RETRY_AFTER_MS_MAX);
    throw error;
  }
}

// biome-ignore lint/suspicious/noExplicitAny: each use checks what it gets
function parsed(text: string): any {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** OpenAI has `error.message`; other services have `error` or `message`. */
function messageIn(text: string): string {
  const body = parsed(text);
  return [body?.error?.message, body?.error, body?.message].find((each) => typeof each === 'string') ?? text;
}

/** Some services leave out `index`. */
function vectorsIn(text: string, count: number): Float32Array[] | undefined {
  const data = parsed(text)?.data;
  if (!Array.isArray(data) || data.length !== count) return undefined;
  const byIndex = new Map(data.map((each, at) => [each?.index ?? at, each?.embedding]));
  const vectors = data.map((_, at) => (Array.isArray(byIndex.get(at)) ? vectorOf(byIndex.get(at)) : undefined));
  const length = vectors[0]?.length ?? 0;
  const areAlike = length > 0 && length <= VECTOR_DIMENSIONS_MAX && vectors.every((each) => each?.length === length);
  return areAlike ? (vectors as Float32Array[]) : undefined;
}
