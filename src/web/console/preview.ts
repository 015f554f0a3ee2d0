import type { NodeFacts } from '../api/index.ts';

export { bytesText as sized, counted, listed, period } from '../../base/index.ts';

/** What a change would do. The answer of its route to `?dryRun=true`, and to the change itself. */
export interface Preview {
  /** In sentences, with numbers. Empty: there is nothing to do. */
  readonly effects: readonly string[];
  /** What may be unexpected. */
  readonly warnings?: readonly string[];
  /** Why it would be refused now, and what to do about it. */
  readonly refusal?: string;
  /** The same change as a command. */
  readonly command?: string;
  /** The console asks to type this first, because the change can't be taken back. */
  readonly confirm?: string;
}

export interface DryRunQuery {
  readonly dryRun: boolean;
}

/** Its JSON schema, for the routes of changes. */
export const dryRunQuery = {
  dryRun: { type: 'boolean', default: false, description: 'only says what would happen' },
} as const;

const KAFKA_PORT = 9092;

/** `chronik WORDS…` as it is typed in a shell, for this cluster. */
export function chronikCommand({ advertisedHost, kafka }: NodeFacts, ...words: readonly (string | number)[]): string {
  const bootstrap = kafka.port === KAFKA_PORT ? [] : ['-b', `${advertisedHost}:${kafka.port}`];
  return ['chronik', ...words, ...bootstrap].map((word) => quoted(String(word))).join(' ');
}

function quoted(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}
