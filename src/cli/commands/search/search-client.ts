import { parseJson } from '../../../decoding/index.ts';
import { askNode, loginFailure, whyUnavailable } from '../../connection/node-http.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { CommandError, InterruptedError } from '../../failure.ts';
import { terminal } from '../../output/terminal.ts';

/** Hits in a page of a scroll. A sorted page costs a whole search, so it is larger. */
const [PAGE_HITS, SORTED_PAGE_HITS] = [1_000, 10_000];

export interface SearchOptions extends GlobalOptions {
  readonly meaning?: string;
  readonly fields?: readonly string[];
  readonly sort?: readonly string[];
  readonly limit: number;
  readonly all?: boolean;
  readonly count?: boolean;
  readonly current?: boolean;
  readonly follow?: boolean;
  readonly around?: { readonly partition: number; readonly offset: number };
  readonly same?: readonly string[];
  readonly timeout: number;
  readonly allowPartial?: boolean;
  readonly url?: string;
}

export interface Search {
  readonly url: string;
  readonly topics: string;
  readonly query: string;
}

export interface Hit {
  readonly _source?: Readonly<Record<string, unknown>>;
  readonly fields?: Readonly<Record<string, readonly unknown[]>>;
}

export interface Page {
  readonly _scroll_id?: string;
  readonly timed_out: boolean;
  readonly hits: {
    readonly total?: { readonly value: number; readonly relation: string };
    readonly hits: readonly Hit[];
  };
  readonly warnings?: readonly string[];
  readonly hints?: readonly string[];
}

/** The responses to a search: one, or with `all` those of a scroll. Throws CommandError. */
export async function* pagesOf({ url, topics, query }: Search, options: SearchOptions): AsyncGenerator<Page, void> {
  const { meaning, fields, sort, all = false, count = false } = options;
  const size = count ? 0 : all ? (sort === undefined ? PAGE_HITS : SORTED_PAGE_HITS) : options.limit;
  const filter = query.trim() === '' ? undefined : { chronik_query: { query } };
  const body = {
    query: meaning === undefined ? filter : { semantic: { query: meaning, k: size, filter } },
    size,
    sort,
    current: options.current,
    source_form: 'record',
    timeout: `${options.timeout}s`,
    track_total_hits: count || (all ? false : undefined),
    ...(fields !== undefined && (options.output === 'json' ? { _source: fields } : { _source: false, fields })),
  };
  const parameters = `allow_partial_search_results=${options.allowPartial === true}${all ? '&scroll=1m' : ''}`;
  // The comma keeps a topic with the name of another route, such as subjects, from reaching that route.
  let page = await post(url, `/${encodeURIComponent(topics)},/_search?${parameters}`, body, options);
  yield page;
  while (all && page.hits.hits.length > 0) {
    page = await post(url, '/_search/scroll', { scroll_id: page._scroll_id }, options);
    yield page;
  }
}

async function post(url: string, path: string, json: object, { security }: SearchOptions): Promise<Page> {
  const { interrupted } = terminal();
  const failed = (error: Error): never => {
    if (interrupted?.aborted === true) throw new InterruptedError('interrupted');
    throw error instanceof CommandError ? error : new CommandError(`${url} has ended the answer too early`);
  };
  const response = await askNode(url + path, security, { json, signal: interrupted }).catch(failed);
  // Numbers keep all their digits.
  if (response.ok) return parseJson(await response.text().catch(failed)) as Page;
  const unavailable = await whyUnavailable(url, response);
  if (unavailable !== undefined) throw new CommandError(unavailable);
  const { error } = (await response.json().catch(() => ({}))) as {
    readonly error?: string | { readonly reason: string };
  };
  const reason = typeof error === 'object' ? error.reason : error;
  if (response.status === 401) throw loginFailure(url, security, reason);
  const advice =
    reason?.startsWith('the answer would be incomplete') === true ? '; --allow-partial prints the rest' : '';
  throw new CommandError((reason ?? `${url} answers ${response.status}`) + advice);
}
