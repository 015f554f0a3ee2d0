import { findOffsets, type KafkaClient, LATEST } from '../../client/index.ts';
import { ConsoleApi } from '../connection/console-api.ts';
import { consoleAddress } from '../connection/node-http.ts';
import type { GlobalOptions } from '../connection/session.ts';
import { CommandError } from '../failure.ts';
import { note } from '../output/output.ts';
import type { ConsumedRecord } from './record.ts';
import type { CodingOptions } from './record-coding.ts';

/** The server's limit for one search. */
const HITS_MAX = 1_000;

type Options = GlobalOptions & Pick<CodingOptions, 'keyFormat' | 'valueFormat'> & { readonly url?: string };

interface Line {
  readonly records: readonly { readonly offset: number }[];
  readonly isComplete?: boolean;
  readonly error?: string;
  readonly warnings?: readonly string[];
}

/** The matches among some offsets of a partition. */
interface Searched {
  readonly from: number;
  readonly to: number;
  readonly offsets: ReadonlySet<number>;
}

/**
 * Says whether records match a query in the console's syntax. The server decides, since words and types depend on the
 * topic's settings and schemas. Each request searches ahead in a partition.
 */
export class QueryMatches {
  readonly #client: KafkaClient;
  readonly #api: ConsoleApi;
  readonly #topic: string;
  readonly #parameters: Readonly<Record<string, string>>;
  readonly #searched = new Map<number, Searched>();
  readonly #warnings = new Set<string>();

  private constructor(client: KafkaClient, api: ConsoleApi, topic: string, parameters: Record<string, string>) {
    this.#client = client;
    this.#api = api;
    this.#topic = topic;
    this.#parameters = parameters;
  }

  /** Throws CommandError if the query has a mistake. */
  static async open(client: KafkaClient, topic: string, query: string, options: Options): Promise<QueryMatches> {
    const { url, security, keyFormat, valueFormat } = options;
    const api = new ConsoleApi(url ?? (await consoleAddress(client, security, 'a query', '--url')), options);
    const formats = { ...(keyFormat && { keyFormat }), ...(valueFormat && { valueFormat }) };
    const matches = new QueryMatches(client, api, topic, { query, ...formats, maxLength: '1', limit: `${HITS_MAX}` });
    await matches.#search({ offset: `${Number.MAX_SAFE_INTEGER}` });
    return matches;
  }

  /** Asynchronous only if it has to ask. */
  has({ partition, offset }: ConsumedRecord): boolean | Promise<boolean> {
    const [known, at] = [this.#searched.get(partition), Number(offset)];
    return known !== undefined && at >= known.from && at < known.to ? known.offsets.has(at) : this.#ask(partition, at);
  }

  async #ask(partition: number, from: number): Promise<boolean> {
    // A search that begins later goes at least this far.
    const end = (await findOffsets(this.#client, this.#topic, [partition], LATEST, false)).get(partition)!.offset;
    const found = await this.#search({ partitions: `${partition}`, offset: `${from}` });
    const offsets = new Set(found);
    this.#searched.set(partition, { from, to: found.length === 0 ? end : found.at(-1)! + 1, offsets });
    return offsets.has(from);
  }

  /** The first matches that the server finds, which need not wait for the rest of a large topic. */
  async #search(place: Record<string, string>): Promise<number[]> {
    const path = `topics/${this.#topic}/records/search?${new URLSearchParams({ ...this.#parameters, ...place })}`;
    for await (const { records, isComplete, error, warnings = [] } of this.#api.lines<Line>(path)) {
      if (error !== undefined) throw new CommandError(error);
      for (const text of new Set(warnings).difference(this.#warnings)) {
        this.#warnings.add(text);
        note(`warning: ${text}`);
      }
      if (records.length > 0 || isComplete) return records.map(({ offset }) => offset);
    }
    throw new CommandError(`${this.#api.url} has ended the answer too early`);
  }
}
