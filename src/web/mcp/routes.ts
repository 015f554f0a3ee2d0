import type { IncomingMessage } from 'node:http';
import { parseJson } from '../../decoding/index.ts';
import type { InnerServer } from './inner-server.ts';

/** Of the answer of one route, with its lines of progress. */
const ANSWER_BYTES_MAX = 8 * 1024 * 1024;

type Query = Readonly<Record<string, string | number | boolean | undefined>>;

/** The HTTP routes as the caller of a tool may use them. Numbers keep their digits. A refusal is thrown with its message. */
export class Routes {
  readonly #inner: InnerServer;
  readonly #outer: IncomingMessage;
  readonly #signal: AbortSignal;

  constructor(inner: InnerServer, outer: IncomingMessage, signal: AbortSignal) {
    this.#inner = inner;
    this.#outer = outer;
    this.#signal = signal;
  }

  async get<Answer = object>(path: string, query: Query = {}): Promise<Answer> {
    return parseJson(await this.#read(withQuery(path, query))) as Answer;
  }

  async post<Answer>(path: string, body: object): Promise<Answer> {
    return parseJson(await this.#read(path, body)) as Answer;
  }

  /** The lines of an answer that arrive within `timeMs`. */
  async lines<Line>(path: string, query: Query, timeMs: number): Promise<Line[]> {
    const text = await this.#read(withQuery(path, query), undefined, AbortSignal.timeout(timeMs));
    const complete = text.split('\n').slice(0, -1);
    return complete.map((line) => parseJson(line) as Line);
  }

  async #read(path: string, body?: object, late?: AbortSignal): Promise<string> {
    const signal = late === undefined ? this.#signal : AbortSignal.any([this.#signal, late]);
    const chunks: Buffer[] = [];
    let bytes = 0;
    let status = 200;
    try {
      const response = await this.#inner.send(this.#outer, path, body, signal);
      status = response.statusCode!;
      for await (const chunk of response) {
        bytes += chunk.length;
        if (bytes > ANSWER_BYTES_MAX) throw tooLarge(ANSWER_BYTES_MAX);
        chunks.push(chunk);
      }
    } catch (error) {
      if (late?.aborted !== true) throw error;
    }
    const text = Buffer.concat(chunks).toString();
    if (status !== 200) throw new Error(messageOf(status, text));
    return text;
  }
}

/** A path in which every value is one segment. */
export function path(parts: TemplateStringsArray, ...values: readonly (string | number)[]): string {
  return String.raw(parts, ...values.map((value) => encodeURIComponent(value)));
}

export function tooLarge(bytesMax: number): Error {
  return new Error(
    `the result is larger than ${bytesMax / 1024 / 1024} MB: ask for fewer records, rows or fields, or cut values with maxLength of read_records`,
  );
}

function withQuery(address: string, query: Query): string {
  const given = Object.entries(query).filter(([, value]) => value !== undefined);
  return `${address}?${new URLSearchParams(given.map(([name, value]): [string, string] => [name, String(value)]))}`;
}

/** The console, search, SQL and the registry each have their own form of errors. */
function messageOf(status: number, text: string): string {
  if (!text.startsWith('{')) return `the request has failed with status ${status}`;
  const { error, message, hint } = JSON.parse(text);
  return [message ?? error?.reason ?? error, hint].filter(Boolean).join('; ');
}
