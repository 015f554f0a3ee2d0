import type { Decoder } from '../../../decoding/index.ts';
import type { FairLimiter, UserName } from '../../api/index.ts';
import type { FilterMatcher } from '../filter/make-filter.ts';
import { RequestCaveats } from './caveats.ts';
import type { FoundRecord } from './found-record.ts';
import { type AskedFilter, faultsOf } from './matches.ts';
import { decodeRecord } from './preview.ts';
import { recordJson } from './record-json.ts';
import { filteredInTurns } from './tail-filter.ts';
import type { TailReader } from './tail-reader.ts';

/** Proxies close connections on which nothing happens. */
const SILENCE_MS_MAX = 15_000;
/** With a limit, records come in this many portions a second. */
const PORTIONS = 5;

interface TailOptions {
  readonly reader: TailReader;
  readonly topic: string;
  readonly decoder: Decoder;
  readonly matcher: FilterMatcher | undefined;
  readonly query: AskedFilter & { readonly values: 'json' | 'text'; readonly maxLength: number; readonly rate: number };
  readonly signal: AbortSignal;
  /** Shared by the filters of all tails. */
  readonly turns: FairLimiter;
  readonly user: UserName;
  /** Where the reader is, so that a client that reconnects goes on there. */
  readonly mark: () => string;
}

/** Server-sent events with the records that arrive, until the signal is aborted. */
export async function* tailEvents(options: TailOptions): AsyncGenerator<string, void> {
  const { reader, topic, decoder, matcher, query, signal, mark } = options;
  const form = query.values === 'text' ? 'text' : 'details';
  const json = { topic, form, lengthMax: query.maxLength } as const;
  const rate = new Rate(query.rate);
  let spokenMs = performance.now();
  const caveats = new RequestCaveats(topic, query);
  let told = '{}';
  // Tells the browser at once that the connection stands.
  yield `retry: 1000\nid: ${mark()}\n\n`;
  while (!signal.aborted) {
    let text = '';
    try {
      const { records, skipped } = await reader.next();
      const matching = matcher === undefined ? records : await filteredInTurns(matcher, records, options);
      const current = JSON.stringify(caveats.with(reader.gaps, faultsOf([matcher?.summary?.()])));
      if (current !== told) text += `event: caveats\ndata: ${current}\n\n`;
      told = current;
      const taken = rate.take(matching);
      for (const found of taken)
        text += `data: ${recordJson(await decodeRecord(decoder, found, query, true), json)}\n\n`;
      const leftOut = skipped + matching.length - taken.length;
      if (leftOut > 0) text += `event: skipped\ndata: {"count":${leftOut}}\n\n`;
    } catch (error) {
      if (!signal.aborted) yield `event: failed\ndata: ${JSON.stringify({ error: (error as Error).message })}\n\n`;
      return;
    }
    if (text !== '') text += `id: ${mark()}\n\n`;
    else if (performance.now() - spokenMs > SILENCE_MS_MAX) text = ': nothing new\n\n';
    if (text === '') continue;
    spokenMs = performance.now();
    yield text;
  }
}

/** Lets through the newest records, as many as a limit allows. */
class Rate {
  readonly #perPortion: number;
  #endMs = 0;
  #left = 0;

  constructor(perSecond: number) {
    this.#perPortion = perSecond === 0 ? Number.POSITIVE_INFINITY : Math.ceil(perSecond / PORTIONS);
  }

  take(records: readonly FoundRecord[]): readonly FoundRecord[] {
    const nowMs = performance.now();
    if (nowMs >= this.#endMs) {
      this.#endMs = nowMs + 1_000 / PORTIONS;
      this.#left = this.#perPortion;
    }
    const taken = this.#left === 0 ? [] : records.slice(-this.#left);
    this.#left -= taken.length;
    return taken;
  }
}
