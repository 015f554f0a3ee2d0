import type { Decoder } from '../../../decoding/index.ts';
import type { Matcher } from '../../scan/index.ts';
import type { Formats } from '../reading/preview.ts';
import { ScriptMatcher } from './script-matcher.ts';
import { TextMatcher } from './text-matcher.ts';

/** What records must have. */
export type Filter = Formats & { readonly topic: string } & ({ readonly script: string } | { readonly text: string });

export interface FilterMatcher extends Matcher {
  match(...parameters: Parameters<Matcher['match']>): boolean | Promise<boolean>;
}

/** Throws FilterError if the script is no JavaScript. */
export async function makeFilter(filter: Filter, decoder: Decoder): Promise<FilterMatcher> {
  const own = decoder.forTopic(filter.topic);
  return 'text' in filter
    ? new TextMatcher(filter.text, own, filter)
    : ScriptMatcher.create(filter.script, filter.topic, own, filter);
}
