import { BrokerUnavailableError, type ConnectionSecurity, KafkaError, tlsFailure } from '../client/index.ts';

/** A command failed; `message` is shown to the user. Exit code 1. */
export class CommandError extends Error {
  override readonly name = 'CommandError';
}

/** The command line is invalid. Exit code 2. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}

/** Ctrl-C, or the like, ended the work. Exit code 130. */
export class InterruptedError extends Error {
  override readonly name = 'InterruptedError';
}

/** The shell's exit code for a command ended by SIGINT. */
export const EXIT_INTERRUPTED = 130;

/** Error codes of the client library, repeated here so that checking errors does not load it. */
const LIBRARY_NETWORK = 'PLT_KFK_NETWORK';
const LIBRARY_ERROR = /^PLT_KFK_/;

/**
 * Describes an error in one line, preferring the broker's message, then the error's name, then the system's message.
 */
export function explain(error: unknown, bootstrap: string, security: ConnectionSecurity = {}): string {
  const all = leaves(error);
  // Ignore INVALID_FETCH_SESSION_EPOCH, which follows from any other error in a fetch.
  const news = all.filter((cause) => !isLibraryAnswer(cause) || cause.apiId !== 'INVALID_FETCH_SESSION_EPOCH');
  const causes = news.length > 0 ? news : all;
  // An error response from one broker says more than a timeout of another.
  const answers = causes.flatMap((cause) => brokersWords(cause) ?? []);
  // The message of a refused batch repeats that of its first record, and adds the code.
  const distinct = [...new Set(answers)].filter(
    (words, _, all) => !all.some((other) => other.startsWith(`${words} (`)),
  );
  if (distinct.length > 0) return [...distinct, ...adviceFor(distinct)].join('; ');
  const unencrypted = [...new Set(causes.flatMap((cause) => tlsWords(cause, bootstrap) ?? []))];
  if (unencrypted.length > 0) return unencrypted.join('; ');
  const silent = [...new Set(causes.flatMap((cause) => refusedBy(cause) ?? []))];
  if (silent.length > 0)
    return `no broker answers at ${silent.join(', ')}; is it running? Choose another with --bootstrap HOST:PORT`;
  if (causes.some(isClosed)) return `${bootstrap} closed the connection; ${whyClosed(security)}`;
  if (causes.some(isTimeout))
    return `no answer in time from ${bootstrap}, or from a broker that it named; is one of them hanging? Choose another with --bootstrap HOST:PORT`;
  return [...new Set(causes.map((cause) => (cause instanceof Error ? cause.message : String(cause))))].join('; ');
}

/** What to do about a broker's error. Brokers do not say which right is missing, and do not know this command. */
const ADVICE: readonly (readonly [RegExp, string])[] = [
  [/TOPIC_AUTHORIZATION_FAILED/, aclAdvice('topic')],
  [/GROUP_AUTHORIZATION_FAILED/, aclAdvice('group')],
  [/CLUSTER_AUTHORIZATION_FAILED/, aclAdvice('cluster')],
  [/TRANSACTIONAL_ID_AUTHORIZATION_FAILED/, aclAdvice('transactional id')],
  [/its value does not begin with a schema id/, '"chronik produce" does that with --value-format schema'],
  [/its key does not begin with a schema id/, '"chronik produce" does that with --key-format schema'],
];

function aclAdvice(resource: string): string {
  return `your user lacks a right on the ${resource}, which an administrator grants with "chronik acl add"`;
}

function adviceFor(answers: readonly string[]): string[] {
  return ADVICE.filter(([pattern]) => answers.some((words) => pattern.test(words))).map(([, advice]) => advice);
}

function tlsWords(error: unknown, bootstrap: string): string | undefined {
  if (error instanceof BrokerUnavailableError) return error.failure === 'tls' ? error.message : undefined;
  const failure = tlsFailure(error);
  return failure === undefined ? undefined : `${bootstrap}: ${failure}`;
}

/** Suggests causes, since a broker gives no reason when it closes a connection that lacks TLS or authentication. */
function whyClosed({ tls, login }: ConnectionSecurity): string {
  if (tls === undefined && login === undefined)
    return 'is it the port for Kafka clients, and does it ask for a login (--command-config)?';
  if (tls === undefined)
    return 'is it the port for Kafka clients, and does it ask for TLS (security.protocol=SASL_SSL)?';
  const certificate =
    tls.cert === undefined
      ? ', and without a client certificate (ssl.keystore.location)'
      : ', and does it accept the client certificate';
  return `does this port speak TLS${login === undefined ? ' without a login' : ''} (security.protocol)${certificate}? Its log says why`;
}

/** The broker that could not be reached, as host:port. */
function refusedBy(error: unknown): string | undefined {
  if (error instanceof BrokerUnavailableError) return error.failure === 'refused' ? error.address : undefined;
  if (codeOf(error) !== LIBRARY_NETWORK) return undefined;
  const { cause, message } = error as Error;
  return codeOf(cause) === 'ECONNREFUSED' ? /^Connection to (\S+) failed/.exec(message)?.[1] : undefined;
}

function isClosed(error: unknown): boolean {
  if (error instanceof BrokerUnavailableError) return error.failure === 'closed';
  if (codeOf(error) === 'ECONNRESET') return true;
  return codeOf(error) === LIBRARY_NETWORK && /^Connection closed/.test((error as Error).message);
}

function isTimeout(error: unknown): boolean {
  if (error instanceof BrokerUnavailableError) return error.failure === 'silent';
  return LIBRARY_ERROR.test(String(codeOf(error))) && (error as Error).constructor.name === 'TimeoutError';
}

function codeOf(error: unknown): unknown {
  return (error as { readonly code?: unknown } | null | undefined)?.code;
}

/** Replacements for the library's error messages, which are Apache Kafka's. */
const WORDS: Readonly<Record<string, string>> = {
  KAFKA_STORAGE_ERROR:
    "the broker's disk is full or fails, or it cannot read older records from the object store; its log says why",
};

/** Returns the message of a broker's error response; undefined for other errors. */
function brokersWords(error: unknown): string | undefined {
  if (error instanceof KafkaError) return error.message;
  if (!isLibraryAnswer(error)) return undefined;
  const words = error.serverErrorMessage ?? WORDS[error.apiId];
  // Errors of single records have no code, so the library reports them as UNKNOWN_SERVER_ERROR.
  if (words != null && error.apiId === 'UNKNOWN_SERVER_ERROR') return words;
  const text = words ?? error.message;
  return text === error.apiId ? text : `${text} (${error.apiId})`;
}

interface LibraryAnswer {
  readonly apiId: string;
  readonly serverErrorMessage?: string | null;
  readonly message: string;
}

function isLibraryAnswer(error: unknown): error is LibraryAnswer {
  return typeof (error as { readonly apiCode?: unknown } | null | undefined)?.apiCode === 'number';
}

/** The errors inside aggregates and causes. Depth bounded: errors do not nest deeper than a handful. */
function leaves(error: unknown, depth = 0): unknown[] {
  if (depth > 8) return [error];
  if (error instanceof AggregateError) return error.errors.flatMap((each: unknown) => leaves(each, depth + 1));
  const isWrapper =
    LIBRARY_ERROR.test(String(codeOf(error))) && !isLibraryAnswer(error) && refusedBy(error) === undefined;
  const { cause } = (error ?? {}) as { readonly cause?: unknown };
  return isWrapper && cause !== undefined ? leaves(cause, depth + 1) : [error];
}
