import type { NodeFacts } from '../api/index.ts';

export { bytesText as sized, counted, listed, period } from '../../base/index.ts';

/** The effects of a change. Its route returns this both for `?dryRun=true` and for the change itself. */
export interface Preview {
  /** The effects as sentences; empty if nothing would change. */
  readonly effects: readonly string[];
  /** Effects that the user may not expect. */
  readonly warnings?: readonly string[];
  /** Why the change would be refused now, and what to do about it. */
  readonly refusal?: string;
  /** The equivalent `chronik` command. */
  readonly command?: string;
  /** Text that the user must type first, because the change is irreversible. */
  readonly confirm?: string;
}

export interface DryRunQuery {
  readonly dryRun: boolean;
}

/** JSON schema of the `dryRun` parameter. */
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
