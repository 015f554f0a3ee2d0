import type { RemoteUser } from '../../api/index.ts';

/** How search compares a field. `text` keeps a rule from making it a keyword; `seconds` is a date in that unit. */
export type FieldKind = 'keyword' | 'text' | 'date' | 'seconds';

/** A dynamic template: the kind of the strings that no mapping names. The conditions are patterns with `*`. */
export interface FieldRule {
  readonly kind: FieldKind;
  /** For the last part of the name. */
  readonly match: readonly string[];
  readonly unmatch: readonly string[];
  readonly pathMatch: readonly string[];
  readonly pathUnmatch: readonly string[];
}

/** What search takes from an Elasticsearch mapping. */
export interface Mapping {
  /** By dotted name. `source` is the field whose values a multi-field or an alias has. */
  readonly fields: readonly (readonly [name: string, kind: FieldKind, source?: string])[];
  readonly rules: readonly FieldRule[];
}

/** What templates say about a topic. */
export interface TopicPlan {
  readonly mapping: Mapping;
  readonly partitions?: number;
  /** Besides the leader. */
  readonly replicas?: number;
  readonly policy?: string;
  /** -1: for ever. */
  readonly retentionMs?: number;
}

export interface Template extends TopicPlan {
  /** As they were given. */
  readonly indexPatterns: readonly string[];
  /** Also with `daily` in place of a date. */
  readonly patterns: readonly string[];
  readonly priority: number;
  readonly components: readonly string[];
}

export type PipelineStep =
  | { readonly type: 'remove'; readonly field: string; readonly mayMiss: boolean }
  | { readonly type: 'rename'; readonly field: string; readonly mayMiss: boolean; readonly target: string }
  | { readonly type: 'set'; readonly field: string; readonly json: string; readonly overrides: boolean };

/** The stored content of each kind. `json` is the request, which GET returns. */
export interface SetupContents {
  readonly index_template: Template;
  readonly template: Template;
  readonly component_template: Template;
  /** Its name is the id of its topic. */
  readonly mapping: Mapping;
  readonly pipeline: { readonly steps: readonly PipelineStep[]; readonly json: string };
  readonly policy: { readonly retentionMs: number; readonly json: string };
}

export type SetupKind = keyof SetupContents;

export interface Setup<Kind extends SetupKind = SetupKind> {
  readonly kind: Kind;
  readonly name: string;
  /** Null for that of an administrator, which all users see. Others see only their own, so that none can replace another's. */
  readonly owner: string | null;
  /** The user whose rights limit a template, or who last added to a mapping. Absent for an administrator's template. */
  readonly author?: RemoteUser | undefined;
  readonly content: SetupContents[Kind];
}
