import type { SchemaType } from '../../../schemas/index.ts';
import type { SchemaRegistry } from '../schema-registry.ts';
import type { SchemaState } from '../state/schema-state.ts';
import { effectiveConfig, effectiveMode, type Source } from '../state/settings.ts';
import { topicOf } from './answers.ts';

/** A subject in the console's list. */
export interface SubjectRow {
  readonly subject: string;
  readonly type: SchemaType;
  /** Versions that are not deleted. */
  readonly versions: number;
  readonly latest: number;
  readonly id: number;
  readonly isDeleted: boolean;
  readonly compatibility: string;
  readonly compatibilitySource: Source;
  readonly mode: string;
  /** The topic that uses it, by the default strategy for names. */
  readonly topic: string | null;
}

export interface ListQuery {
  readonly filter: string;
  readonly sort: string;
  readonly offset: number;
  readonly limit: number;
  readonly type: string;
  readonly deleted: boolean;
}

/** Filters, sorts and cuts the list of subjects. */
export function listSubjects(registry: SchemaRegistry, state: SchemaState, query: ListQuery) {
  const words = query.filter.toLowerCase().split(/\s+/).filter(Boolean);
  const found: SubjectRow[] = [];
  let deletedCount = 0;
  for (const subject of state.subjects()) {
    const name = subject.toLowerCase();
    if (!words.every((word) => name.includes(word))) continue;
    const row = rowOf(registry, state, subject);
    if (query.type !== '' && row.type !== query.type) continue;
    if (row.isDeleted) deletedCount++;
    if (row.isDeleted === query.deleted) found.push(row);
  }
  const key = query.sort.replace(/^-/, '') as keyof SubjectRow;
  const sign = query.sort.startsWith('-') ? -1 : 1;
  // The list is in the order of the names already, and sorting keeps it among equals.
  if (key !== 'subject') found.sort((a, b) => sign * compare(a[key], b[key]));
  else if (sign === -1) found.reverse();
  const { offset, limit } = query;
  return { total: found.length, offset, deletedCount, subjects: found.slice(offset, offset + limit) };
}

function compare(a: unknown, b: unknown): number {
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  return String(a ?? '').localeCompare(String(b ?? ''));
}

export function rowOf(registry: SchemaRegistry, state: SchemaState, subject: string): SubjectRow {
  const versions = state.versions(subject);
  const active = versions.filter(({ isDeleted }) => !isDeleted);
  const latest = active.at(-1) ?? versions.at(-1)!;
  const { config, source } = effectiveConfig(state, subject, registry.store.defaultLevel);
  return {
    subject,
    type: latest.type,
    versions: active.length,
    latest: latest.version,
    id: latest.id,
    isDeleted: active.length === 0,
    compatibility: config.compatibilityLevel,
    compatibilitySource: source,
    mode: effectiveMode(state, subject).mode,
    topic: topicOf(subject) ?? null,
  };
}
