import type { SchemaType } from '../../../schemas/index.ts';
import type { Change, ConfigValue, Reference, SchemaValue } from '../storage/records.ts';
import { confluentGuid, earlierGuid, toGuid } from './guids.ts';
import { canonicalSubject, contextOf, DEFAULT_CONTEXT, isAt, subjectFrom } from './subject-names.ts';

/** A schema as a version of a subject. */
export interface SchemaVersion {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly type: SchemaType;
  readonly isDeleted: boolean;
  /** Equal for equal schemas, whatever their subject. */
  readonly guid: string;
  /** Those of the value, with the context of each subject. */
  readonly references: readonly Reference[];
  /** As it is in the topic. */
  readonly value: SchemaValue;
}

/** Key of the settings of the default context. */
const GLOBAL = '';

/** Offsets that a partition skips when it may have lost its newest records, as after a restore. */
const SKIPPED_OFFSETS = 1_000_000_000;
/** Ids skipped with them: records and clients may still use those of the lost schemas. */
const SKIPPED_IDS = 10_000;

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
  readonly #isShared = { CONFIG: false, MODE: false };
  readonly #highestIds = new Map<string, number>();
  /** A context stays when its subjects go, until it is deleted. */
  readonly #contexts = new Set<string>();
  #skips = 0;
  #sortedSubjects: readonly string[] | undefined;
  #sortedContexts: readonly string[] | undefined;

  clear(): void {
    for (const map of [this.#subjects, this.#byId, this.#byGuid, this.#referrers]) map.clear();
    for (const map of [this.#configs, this.#modes, this.#highestIds, this.#contexts]) map.clear();
    Object.assign(this.#isShared, { CONFIG: false, MODE: false });
    this.#skips = 0;
    this.#sortedSubjects = undefined;
    this.#sortedContexts = undefined;
  }

  /** Called with the offset of each change before it is applied, and with the end of the topic. */
  reach(offset: number): void {
    const skips = Math.round(offset / SKIPPED_OFFSETS) - this.#skips;
    if (skips <= 0) return;
    this.#skips += skips;
    for (const [context, id] of this.#highestIds) this.#highestIds.set(context, id + skips * SKIPPED_IDS);
  }

  apply(change: Change): void {
    if ((change.keytype === 'CONFIG' || change.keytype === 'MODE') && change.subject === null)
      this.#isShared[change.keytype] = change.isShared === true;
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
        for (const { subject, version, isDeleted } of this.versionsAt(change.subject))
          if (isDeleted) this.#remove(subject, version);
        return;
      case 'CONTEXT':
        if (change.value === null) this.#contexts.delete(change.context);
        else this.#contexts.add(change.context);
        this.#sortedContexts = undefined;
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

  /** The newest version of a subject that is not deleted. */
  latest(subject: string): SchemaVersion | undefined {
    return this.versions(subject).findLast((each) => !each.isDeleted);
  }

  /** Versions of a subject, of a context, or of everything (null). */
  versionsAt(place: string | null): SchemaVersion[] {
    return this.subjects().flatMap((subject) => (isAt(subject, place) ? this.versions(subject) : []));
  }

  /** The versions with this id, the oldest first. */
  withId(context: string, id: number): readonly SchemaVersion[] {
    return this.#byId.get(idKey(context, id)) ?? [];
  }

  /** The versions that have a GUID, or would have it in Confluent's registry or in Chronik 0.2. */
  withGuid(guid: string): readonly SchemaVersion[] {
    return this.#byGuid.get(guid) ?? [];
  }

  /** The schema that a GUID stands for. Confluent also takes it in capitals and without hyphens. */
  byGuid(text: string): SchemaVersion | undefined {
    const guid = /^[\da-f]{32}$/i.test(text) ? toGuid(Buffer.from(text, 'hex')) : text.toLowerCase();
    const found = this.withGuid(guid);
    return found.find((each) => each.guid === guid) ?? found[0];
  }

  /** Versions that reference this one. */
  referrers(subject: string, version: number): readonly SchemaVersion[] {
    return [...(this.#referrers.get(subject) ?? [])].filter(({ references }) =>
      references.some((each) => each.subject === subject && each.version === version),
    );
  }

  highestId(context: string): number {
    return this.#highestIds.get(context) ?? this.#skips * SKIPPED_IDS;
  }

  highestIds(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#highestIds);
  }

  /** The subject's own configuration; null selects the default context. */
  config(subject: string | null): ConfigValue | undefined {
    return this.#configs.get(subject ?? GLOBAL);
  }

  mode(subject: string | null): string | undefined {
    return this.#modes.get(subject ?? GLOBAL);
  }

  /** Whether named contexts inherit this setting of the default context: one from Chronik 0.2 does, until it is removed. */
  isShared(setting: 'CONFIG' | 'MODE'): boolean {
    return this.#isShared[setting];
  }

  /** Subjects and contexts that have a configuration. */
  configured(): string[] {
    return [...this.#configs.keys()].filter((place) => place !== GLOBAL);
  }

  /** The same for modes. */
  withMode(): string[] {
    return [...this.#modes.keys()].filter((place) => place !== GLOBAL);
  }

  /** The default one first. */
  contexts(): readonly string[] {
    this.#sortedContexts ??= [...new Set([DEFAULT_CONTEXT, ...this.#contexts])].sort();
    return this.#sortedContexts;
  }

  #add(stored: SchemaValue): void {
    const { subject, version, id } = stored;
    const context = contextOf(subject);
    const guids = guidsOf(stored);
    // A schema has one text in memory, however many subjects have it.
    const text = this.#byGuid.get(guids[0]!)?.[0]?.value.schema;
    const added = toVersion(text === stored.schema ? { ...stored, schema: text } : stored, guids[0]!);
    if (!this.#contexts.has(context)) this.#sortedContexts = undefined;
    this.#contexts.add(context);
    const versions = this.#subjects.get(subject);
    if (versions === undefined) {
      this.#subjects.set(subject, [added]);
      this.#sortedSubjects = undefined;
    } else {
      const at = versions.findLastIndex((each) => each.version < version) + 1;
      versions.splice(at, 0, added);
    }
    append(this.#byId, idKey(context, id), added);
    for (const guid of guids) append(this.#byGuid, guid, added);
    for (const reference of added.references) {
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
    for (const guid of guidsOf(removed.value)) withdraw(this.#byGuid, guid, removed);
    for (const reference of removed.references) this.#referrers.get(reference.subject)?.delete(removed);
  }

  #noteId(context: string, id: number): void {
    if (id > this.highestId(context)) this.#highestIds.set(context, id);
  }
}

/** The one that answers name comes first. */
function guidsOf(value: SchemaValue): string[] {
  const earlier = earlierGuid(value);
  return [...new Set([value.guid ?? earlier, earlier, confluentGuid(value)])];
}

export function toVersion(value: SchemaValue, guid: string): SchemaVersion {
  const { subject, version, id, schemaType: type = 'AVRO' } = value;
  // For Chronik 0.2, which stored no GUID, a reference without a context meant the default one.
  const full = (name: string): string =>
    value.guid === undefined ? canonicalSubject(name) : subjectFrom(subject, name);
  const references = (value.references ?? []).map((each) => ({ ...each, subject: full(each.subject) }));
  return { subject, version, id, type, isDeleted: value.deleted === true, guid, references, value };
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
