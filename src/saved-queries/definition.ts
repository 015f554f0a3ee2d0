import { HttpError } from '../base/index.ts';

/** A saved query as users write it: in the HTTP API, in seed files, and as the options of `chronik query save`. */
export interface Definition {
  readonly description?: string;
  readonly sql?: string;
  /** A search in the console's syntax, in `topics`. */
  readonly search?: string;
  readonly topics?: string;
  /** Durations are texts such as 5m. */
  readonly every?: string;
  readonly window?: string;
  readonly newRecords?: boolean;
  /** How long a run waits for records that are on their way. */
  readonly delay?: string;
  /** The topic for a schedule's rows, or for an alert's changes of state. */
  readonly into?: string;
  readonly key?: readonly string[];
  readonly above?: number;
  readonly below?: number;
  readonly silent?: boolean;
  readonly by?: readonly string[];
  readonly for?: string;
  readonly notify?: readonly string[];
}

const DURATION_FIELDS = ['every', 'window', 'delay', 'for'] as const;
export const TEXT_FIELDS = ['description', 'sql', 'search', 'topics', ...DURATION_FIELDS, 'into'] as const;
export const LIST_FIELDS = ['key', 'by', 'notify'] as const;
export const DEFINITION_FIELDS = [...TEXT_FIELDS, 'newRecords', 'above', 'below', 'silent', ...LIST_FIELDS] as const;
/** Gets the changes of alerts that name no topic. The node writes it, so that an owner needs no right to. */
export const ALERTS_TOPIC = '_alerts';
/** Owns the queries that were saved without a login. */
export const ANONYMOUS = 'ANONYMOUS';

/** Also the name of a view, for which PostgreSQL allows 63 bytes. */
const NAME = /^[a-z][a-z\d_-]{0,62}$/;
const UNITS_MS = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };
const DURATION_MS_MAX = 366 * UNITS_MS.d;
/** Every node keeps all definitions in memory. */
const LENGTH_MAX = 20_000;
const BY_MAX = 3;

export function isAlert({ above, below, silent }: Definition): boolean {
  return above !== undefined || below !== undefined || silent === true;
}

/** Zero for a duration that is not given, NaN for an invalid one. */
export function durationMs(text: string | undefined): number {
  if (text === undefined) return 0;
  const [, count, unit] = /^(\d+)([smhd])$/.exec(text) ?? [];
  return Number(count) * UNITS_MS[unit as keyof typeof UNITS_MS];
}

/** Such as "above 10 in 5m". */
export function conditionText({ above, below, silent, window }: Definition): string {
  const limit = silent ? 'silent' : above === undefined ? `below ${below}` : `above ${above}`;
  return window === undefined ? limit : `${limit} ${silent ? 'for' : 'in'} ${window}`;
}

/** Adds the defaults, and drops what is empty. Equal definitions get equal JSON. Throws HttpError. */
export function completeDefinition(name: string, given: Definition): Definition {
  const isSet = (value: unknown): boolean =>
    value !== undefined && value !== false && (value as { readonly length?: number }).length !== 0;
  const own: { -readonly [Field in keyof Definition]: Definition[Field] } = Object.fromEntries(
    Object.entries(given).filter(([, value]) => isSet(value)),
  );
  if (own.topics !== undefined) own.search ??= '';
  if (isAlert(own)) own.every ??= '1m';
  if (own.topics !== undefined && own.every !== undefined && own.window === undefined && !own.newRecords) {
    if (isAlert(own)) own.window = own.every;
    else own.newRecords = true;
  }
  if (own.window !== undefined) own.delay ??= '5s';
  const problem = NAME.test(name)
    ? problemOf(own)
    : 'a name has up to 63 small letters, digits, _ and -, and begins with a letter';
  if (problem !== undefined) throw new HttpError(400, problem);
  return Object.fromEntries(Object.entries(own).sort(([a], [b]) => (a < b ? -1 : 1)));
}

function problemOf(own: Definition): string | undefined {
  const has = (...fields: readonly (keyof Definition)[]) => fields.filter((field) => own[field] !== undefined);
  if (JSON.stringify(own).length > LENGTH_MAX) return `a saved query can have at most ${LENGTH_MAX} characters`;
  if (has('sql', 'search').length !== 1) return 'a saved query needs either sql, or topics and a search';
  if (own.search !== undefined && own.topics === undefined) return 'a search needs topics, such as logs-*';
  for (const field of DURATION_FIELDS) {
    const [ms, min] = [durationMs(own[field]), field === 'every' || field === 'window' ? 1_000 : 0];
    if (own[field] !== undefined && !(ms >= min && ms <= DURATION_MS_MAX))
      return `${field} must be a duration from ${min / 1_000}s to 366d, such as 30s, 5m, 2h or 1d`;
  }
  const [ofSchedule] = has('window', 'newRecords', 'delay', 'into', 'key', 'notify');
  if (own.every === undefined && ofSchedule !== undefined) return `${ofSchedule} needs a schedule: add every`;
  if (has('window', 'newRecords').length > 1) return 'a run reads either a window or the new records';
  if (has('above', 'below', 'silent').length > 1) return 'an alert has only one of above, below and silent';
  if (own.into !== undefined && !/^[a-zA-Z\d][\w.-]{0,248}$/.test(own.into))
    return 'into must be the name of a topic that begins with a letter or digit';
  const repeated = LIST_FIELDS.find((field) => new Set(own[field]).size < (own[field]?.length ?? 0));
  if (repeated !== undefined) return `${repeated} has a name twice`;
  return isAlert(own) ? alertProblem(own) : scheduleProblem(own);
}

function alertProblem({ key, by = [], sql }: Definition): string | undefined {
  if (key !== undefined) return 'key is for the rows of a schedule; an alert writes its changes of state';
  if (by.length > BY_MAX) return `by can have at most ${BY_MAX} fields`;
  if (by.length > 0 && sql !== undefined)
    return 'by is for searches; in SQL, the last column is the value, and the others are the group';
  return undefined;
}

function scheduleProblem(own: Definition): string | undefined {
  if (own.by !== undefined || own.for !== undefined) return 'by and for need a condition: above, below or silent';
  if (own.every !== undefined && own.into === undefined)
    return 'a schedule needs into, the topic for its rows, or a condition: above, below or silent';
  return undefined;
}
