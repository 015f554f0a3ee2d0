import { createHash } from 'node:crypto';
import type { SchemaType } from '../../api/index.ts';
import type { Change, ConfigValue, Reference, SchemaValue } from '../storage/records.ts';
import { contextOf, DEFAULT_CONTEXT } from './subject-names.ts';

/** A schema as a version of a subject. */
export interface SchemaVersion {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly type: SchemaType;
  readonly isDeleted: boolean;
  /** Equal for equal schemas, whatever their subject. */
  readonly guid: string;
  /** As it is in the topic. */
  readonly value: SchemaValue;
}

/** Key of the settings for all subjects. */
const GLOBAL = '';

/** What the topic _schemas says, record by record. */
export class SchemaState {
  /** By version. A subject without any is not here. */
  readonly #subjects = new Map<string, SchemaVersion[]>();
  readonly #byId = new Map<string, SchemaVersion[]>();
  readonly #byGuid = new Map<string, SchemaVersion[]>();
  /** Versions that name a subject in their references. */
  readonly #referrers = new Map<string, Set<SchemaVersion>>();
  readonly #configs = new Map<string, ConfigValue>();
  readonly #modes = new Map<string, string>();
  readonly #highestIds = new Map<string, number>();
  #sortedSubjects: readonly string[] | undefined;

  clear(): void {
    for (const map of [this.#subjects, this.#byId, this.#byGuid, this.#referrers]) map.clear();
    for (const map of [this.#configs, this.#modes, this.#highestIds]) map.clear();
    this.#sortedSubjects = undefined;
  }

  apply(change: Change): void {
    switch (change.keytype) {
      case 'SCHEMA':
        this.#remove(change.subject, change.version);
        if (change.value !== null) this.#add(change.value);
        return;
      case 'CONFIG':
        set(this.#configs, change.subject ?? GLOBAL, change.value ?? undefined);
        return;
      case 'MODE':
        set(this.#modes, change.subject ?? GLOBAL, change.value?.mode);
        return;
      case 'DELETE_SUBJECT':
        for (const { version, value } of [...this.versions(change.subject)]) {
          if (change.value === null || version > change.value.version) continue;
          this.#remove(change.subject, version);
          this.#add({ ...value, deleted: true });
        }
        return;
      case 'CLEAR_SUBJECT':
        if (change.value === null) return;
        for (const { version, isDeleted } of [...this.versions(change.subject)])
          if (isDeleted) this.#remove(change.subject, version);
        return;
      case 'NOOP':
        for (const [context, id] of Object.entries(change.value?.highestIds ?? {})) this.#noteId(context, id);
    }
  }

  /** All subjects in the order of their names, also those whose versions are all deleted. */
  subjects(): readonly string[] {
    this.#sortedSubjects ??= [...this.#subjects.keys()].sort();
    return this.#sortedSubjects;
  }

  /** Versions of a subject in their order, with deleted ones. */
  versions(subject: string): readonly SchemaVersion[] {
    return this.#subjects.get(subject) ?? [];
  }

  /** The versions with this id, the oldest first. */
  withId(context: string, id: number): readonly SchemaVersion[] {
    return this.#byId.get(idKey(context, id)) ?? [];
  }

  /** The versions with this content. */
  withGuid(guid: string): readonly SchemaVersion[] {
    return this.#byGuid.get(guid) ?? [];
  }

  /** Versions that reference this one. */
  referrers(subject: string, version: number): readonly SchemaVersion[] {
    return [...(this.#referrers.get(subject) ?? [])].filter(({ value }) =>
      value.references!.some((each) => each.subject === subject && each.version === version),
    );
  }

  highestId(context: string): number {
    return this.#highestIds.get(context) ?? 0;
  }

  highestIds(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#highestIds);
  }

  /** What is set for a subject itself; null: for all subjects. */
  config(subject: string | null): ConfigValue | undefined {
    return this.#configs.get(subject ?? GLOBAL);
  }

  mode(subject: string | null): string | undefined {
    return this.#modes.get(subject ?? GLOBAL);
  }

  contexts(): string[] {
    const named = new Set(this.subjects().map(contextOf));
    return [DEFAULT_CONTEXT, ...[...named].filter((each) => each !== DEFAULT_CONTEXT)];
  }

  #add(stored: SchemaValue): void {
    const { subject, version, id } = stored;
    const context = contextOf(subject);
    const guid = stored.guid ?? contentId(stored);
    // A schema has one text in memory, however many subjects have it.
    const text = this.#byGuid.get(guid)?.[0]?.value.schema;
    const added: SchemaVersion = {
      subject,
      version,
      id,
      type: stored.schemaType ?? 'AVRO',
      isDeleted: stored.deleted === true,
      guid,
      value: text === stored.schema ? { ...stored, schema: text } : stored,
    };
    const versions = this.#subjects.get(subject);
    if (versions === undefined) {
      this.#subjects.set(subject, [added]);
      this.#sortedSubjects = undefined;
    } else {
      const at = versions.findLastIndex((each) => each.version < version) + 1;
      versions.splice(at, 0, added);
    }
    append(this.#byId, idKey(context, id), added);
    append(this.#byGuid, guid, added);
    for (const reference of stored.references ?? []) {
      const referrers = this.#referrers.get(reference.subject);
      if (referrers === undefined) this.#referrers.set(reference.subject, new Set([added]));
      else referrers.add(added);
    }
    this.#noteId(context, id);
  }

  #remove(subject: string, version: number): void {
    const versions = this.#subjects.get(subject);
    const removed = versions?.find((each) => each.version === version);
    if (versions === undefined || removed === undefined) return;
    if (versions.length === 1) {
      this.#subjects.delete(subject);
      this.#sortedSubjects = undefined;
    } else versions.splice(versions.indexOf(removed), 1);
    withdraw(this.#byId, idKey(contextOf(subject), removed.id), removed);
    withdraw(this.#byGuid, removed.guid, removed);
    for (const reference of removed.value.references ?? []) this.#referrers.get(reference.subject)?.delete(removed);
  }

  #noteId(context: string, id: number): void {
    if (id > this.highestId(context)) this.#highestIds.set(context, id);
  }
}

/** An id of a schema's content, in the form of a UUID. Schemas that differ in anything but their place have different ones. */
export function contentId(value: {
  readonly schemaType?: string;
  readonly references?: readonly Reference[];
  readonly metadata?: unknown;
  readonly ruleSet?: unknown;
  readonly schema: string;
}): string {
  const { schemaType = 'AVRO', references = [], metadata = null, ruleSet = null, schema } = value;
  const named = references.map(({ name, subject, version }) => [name, subject, version]);
  const digest = createHash('md5')
    .update(JSON.stringify([schemaType, named, metadata, ruleSet]))
    .update(schema);
  return digest.digest('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

function idKey(context: string, id: number): string {
  return `${context}:${id}`;
}

function set<Value>(map: Map<string, Value>, key: string, value: Value | undefined): void {
  if (value === undefined) map.delete(key);
  else map.set(key, value);
}

function append(map: Map<string, SchemaVersion[]>, key: string, version: SchemaVersion): void {
  const list = map.get(key);
  if (list === undefined) map.set(key, [version]);
  else list.push(version);
}

function withdraw(map: Map<string, SchemaVersion[]>, key: string, version: SchemaVersion): void {
  const list = map.get(key);
  if (list?.length === 1) map.delete(key);
  else list?.splice(list.indexOf(version), 1);
}
