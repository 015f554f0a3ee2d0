/** Names what a log line reports, for programs such as the simulator's checks: the sentence may be reworded at any time. */
export type LogEvent =
  // Log
  | 'damage repaired'
  | 'unclean close'
  | 'wal moved'
  // Replication
  | 'acknowledged entries missing'
  | 'became leader'
  | 'members changed'
  | 'only replica continues'
  | 'snapshot continued'
  | 'snapshot fetch failed'
  | 'snapshot installed'
  | 'write failed'
  // Cluster
  | 'balancer move'
  | 'former folder returned'
  | 'node returned empty'
  | 'old folder found'
  | 'replica rebuild'
  | 'stray log deleted'
  | 'upgrade finalized'
  // Broker
  | 'internal error'
  // Audit lines of the console
  | 'change'
  | 'failed login'
  | 'login'
  | 'logout';

/**
 * Structured fields of a log line. Lines about a partition name topic, partition, term and offset where they apply. The
 * names of pino's own fields are reserved: a second `level` would hide the severity.
 */
export type LogFields = Readonly<Record<string, unknown>> & {
  readonly event?: LogEvent | undefined;
  readonly level?: never;
  readonly time?: never;
  readonly msg?: never;
};

/**
 * The part of pino that the modules use. The fields come first, then a sentence for an operator: what happened, where,
 * and what to do.
 */
export interface Logger {
  debug(fields: LogFields, message: string): void;
  info(fields: LogFields, message: string): void;
  warn(fields: LogFields, message: string): void;
  error(fields: LogFields, message: string): void;
  fatal(fields: LogFields, message: string): void;
}

/** Discards everything; for tests and embedding. */
export const silentLogger: Logger = { debug() {}, info() {}, warn() {}, error() {}, fatal() {} };
