import type { Writable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { toJson } from '../../../decoding/index.ts';
import { ConsoleApi, ConsoleError } from '../../connection/console-api.ts';
import { InterruptedError } from '../../failure.ts';
import { displayText } from '../../output/display-text.ts';
import { note } from '../../output/output.ts';
import { Printer } from '../../output/printer.ts';
import { terminal } from '../../output/terminal.ts';
import { hitLine } from './hit-table.ts';
import type { Hit, Search, SearchOptions } from './search-client.ts';

const POLL_MS = 500;

interface Followed {
  readonly hits: readonly Hit[];
  readonly position: string;
  readonly hasMore: boolean;
  readonly warnings: readonly string[];
}

/** Prints the newest matches, and then each new one until Ctrl-C. If its node fails, it continues at another. */
export async function followSearch(
  { url, topics, query }: Search,
  options: SearchOptions,
  output: Writable,
): Promise<void> {
  const printer = new Printer(output);
  const { interrupted: signal } = terminal();
  let api = new ConsoleApi(url, options);
  let position: string | undefined;
  let failure: string | undefined;
  while (signal?.aborted !== true) {
    try {
      const json = { topics, query, position, newest: options.limit };
      const answer = await api.ask<Followed>('search/follow', { json });
      [position, failure] = [answer.position, undefined];
      for (const text of answer.warnings) note(`warning: ${text}`);
      if (!(await printer.print(answer.hits.map((hit) => lineOf(hit, options))))) return;
      if (answer.hasMore) continue;
    } catch (error) {
      if (error instanceof InterruptedError) return;
      if (!(error instanceof ConsoleError) || position === undefined || (error.status ?? 500) < 500) throw error;
      if (error.message !== failure) note(`${error.message}; trying again`);
      failure = error.message;
      api = await ConsoleApi.find(options as never, 'search').catch(() => api);
    }
    await sleep(POLL_MS, undefined, { signal }).catch(() => {});
  }
}

/** Prints a record between those before and after it. */
export async function showAround({ url, topics }: Search, options: SearchOptions, output: Writable): Promise<void> {
  const { around, same, limit: count } = options;
  const json = { topic: topics, ...around, count, same };
  const { hits } = await new ConsoleApi(url, options).ask<Pick<Followed, 'hits'>>('search/around', { json });
  const isChosen = ({ _source }: Hit) =>
    _source!['partition'] === around!.partition && _source!['offset'] === around!.offset;
  await new Printer(output).print(hits.map((hit) => lineOf(hit, options, isChosen(hit) ? '> ' : '  ')));
}

function lineOf(hit: Hit, { output, fields }: SearchOptions, mark = ''): Buffer {
  return Buffer.from(`${output === 'json' ? toJson(hit._source) : mark + displayText(hitLine(hit, fields))}\n`);
}
