/** Each kind has its own space in the audit, so that many changes of one kind cannot displace those of another. */
export const AUDIT_KINDS = [
  'topic',
  'group',
  'broker',
  'acl',
  'user',
  'quota',
  'schema',
  'link',
  'node',
  'move',
  'connector',
] as const;
export type AuditKind = (typeof AUDIT_KINDS)[number];

/** Tag in the request header with which the console names the user and address that it acts for. */
export const FORWARDED_FOR_TAG = 10_000;

/** Who made a change. */
export interface AuditActor {
  /** The authenticated identity, such as `User:alice`. */
  readonly principal: string;
  /** The address of the connection. */
  readonly host: string;
  /** `admin` is the gRPC service for cluster commands; `node` means that the cluster acted by itself. */
  readonly via: 'kafka' | 'admin' | 'registry' | 'http' | 'node';
  readonly clientId: string | null;
  /** User and address of the console's visitor. Any client can claim this, so it never replaces `principal` or `host`. */
  readonly forwardedFor: string | null;
}

export interface AuditValue {
  readonly name: string;
  /** Null: not set. */
  readonly before: string | null;
  readonly after: string | null;
}

export interface AuditChange {
  readonly kind: AuditKind;
  readonly name: string;
  readonly action: string;
  readonly values: readonly AuditValue[];
  /** The request timed out, so the change may or may not have been made. */
  readonly isUncertain?: boolean;
}

export interface AuditEntry extends AuditActor, AuditChange {
  /** Unique; ids sort by time. */
  readonly id: string;
  readonly timeMs: number;
  /** The node that received the request. */
  readonly nodeId: number;
}

export interface AuditQuery {
  /** '' for all kinds. */
  readonly kind: string;
  /** Words that an entry must all contain, in any case. */
  readonly filter: string;
  readonly sinceMs: number;
  readonly offset: number;
  readonly limit: number;
}

export interface AuditPage {
  /** Number of matching entries. */
  readonly total: number;
  /** False if the node could not reach the controller, and so may lack recent entries. */
  readonly isCurrent: boolean;
  /** The newest first. */
  readonly entries: readonly AuditEntry[];
}

/** Formats values as `name: old -> new`, separated by commas. */
export function auditValuesText(values: readonly AuditValue[]): string {
  return values.map(({ name, before, after }) => `${name}: ${before ?? 'none'} -> ${after ?? 'none'}`).join(', ');
}
