import type { SchemaType } from '../api/index.ts';
import { type ParsedSchema, parseSchema } from '../schemas/index.ts';
import { COMPATIBLE, checkCompatibility, type Verdict } from './compatibility.ts';
import { errors, RegistryError } from './errors.ts';
import { resolveReferences } from './references.ts';
import type { SchemaRegistry } from './schema-registry.ts';
import type { Decision } from './schema-store.ts';
import { contentId, type SchemaState, type SchemaVersion } from './state/schema-state.ts';
import { effectiveConfig, effectiveMode } from './state/settings.ts';
import { contextOf } from './state/subject-names.ts';
import type { Reference, SchemaValue } from './storage/records.ts';

/** A schema as a client sends it. */
export interface SchemaRequest {
  readonly type: SchemaType;
  readonly schema: string;
  readonly references: readonly Reference[];
  readonly metadata?: unknown;
  readonly ruleSet?: unknown;
  /** Only while schemas are imported. */
  readonly id?: number | undefined;
  readonly version?: number | undefined;
  readonly normalize: boolean;
}

interface Candidate {
  readonly parsed: ParsedSchema;
  /** As it would be stored. */
  readonly text: string;
  readonly references: readonly Reference[];
}

/** Registers a schema, or finds the version that has it. */
export async function register(
  registry: SchemaRegistry,
  subject: string,
  request: SchemaRequest,
): Promise<SchemaVersion> {
  // Most producers register what is there already.
  const state = await registry.store.read();
  if (request.id === undefined) {
    const candidate = await toCandidate(registry, state, subject, request);
    const existing = await findSame(registry, state.versions(subject), candidate, request, false);
    if (existing !== undefined) return existing;
  }
  const added = await registry.change((latest) => decideRegistration(registry, latest, subject, request));
  const { id, version } = added;
  return state.versions(subject).find((each) => each.version === version && each.id === id) ?? toVersion(added);
}

/** What registering a schema would write, if anything, and the version that it would be. */
export async function decideRegistration(
  registry: SchemaRegistry,
  state: SchemaState,
  subject: string,
  request: SchemaRequest,
): Promise<Decision<SchemaValue>> {
  const candidate = await toCandidate(registry, state, subject, request);
  const versions = state.versions(subject);
  const isImport = checkMode(state, subject, request, candidate);
  const same = isImport ? undefined : await findSame(registry, versions, candidate, request, false);
  if (same !== undefined) return { changes: [], result: same.value };
  const active = versions.filter((each) => !each.isDeleted);
  if (!isImport) {
    const { isCompatible, messages } = await compareWith(registry, state, subject, candidate.parsed, active, request);
    if (!isCompatible) {
      const details = messages.join(', ');
      throw new RegistryError(
        409,
        `Schema being registered is incompatible with an earlier schema for subject "${subject}", details: [${details}]`,
      );
    }
  }
  const content = toContent(candidate, request, active.at(-1)?.value);
  const given = isImport ? request.version : undefined;
  const version = given ?? (versions.at(-1)?.version ?? 0) + 1;
  const replaced = versions.find((each) => each.version === version);
  if (replaced !== undefined && replaced.guid !== contentId(content))
    throw errors.notPermitted(`Subject '${subject}' has another schema as version ${version} already`);
  const value: SchemaValue = {
    subject,
    version,
    id: chooseId(state, subject, request, content),
    ...content,
    deleted: false,
  };
  return { changes: [{ keytype: 'SCHEMA', subject, version, value }], result: value };
}

/** Returns whether this is an import, with the id given. Throws if the mode does not allow the registration. */
function checkMode(state: SchemaState, subject: string, { id }: SchemaRequest, { text }: Candidate): boolean {
  const { mode } = effectiveMode(state, subject);
  if (mode === 'READONLY' || mode === 'READONLY_OVERRIDE')
    throw errors.notPermitted(`Subject '${subject}' is in read-only mode`);
  if (mode === 'FORWARD')
    throw errors.notPermitted(`Subject '${subject}' is in forward mode: register schemas at their origin`);
  if (mode === 'IMPORT' && id === undefined)
    throw errors.notPermitted(`Subject '${subject}' is in import mode: give the id of the schema`);
  // What was read from the registry can be sent back as it is.
  const isOwn = id !== undefined && state.withId(contextOf(subject), id).some(({ value }) => value.schema === text);
  if (mode !== 'IMPORT' && id !== undefined && !isOwn)
    throw errors.notPermitted(`Subject '${subject}' is not in import mode`);
  return mode === 'IMPORT';
}

function chooseId(
  state: SchemaState,
  subject: string,
  { id }: SchemaRequest,
  content: ReturnType<typeof toContent>,
): number {
  const context = contextOf(subject);
  const guid = contentId(content);
  if (id !== undefined) {
    const other = state.withId(context, id)[0];
    if (other !== undefined && other.guid !== guid)
      throw errors.notPermitted(`Overwrite new schema with id ${id} is not permitted: it is that of another schema`);
    return id;
  }
  const same = state.withGuid(guid).find((each) => contextOf(each.subject) === context);
  return same?.id ?? state.highestId(context) + 1;
}

/** Metadata and rules that are not given stay those of the version before. */
function toContent({ parsed, text, references }: Candidate, request: SchemaRequest, before: SchemaValue | undefined) {
  const metadata = request.metadata ?? before?.metadata;
  const ruleSet = request.ruleSet ?? before?.ruleSet;
  return {
    ...(parsed.type === 'AVRO' ? {} : { schemaType: parsed.type }),
    ...(references.length === 0 ? {} : { references }),
    ...(metadata === undefined ? {} : { metadata }),
    ...(ruleSet === undefined ? {} : { ruleSet }),
    schema: text,
  };
}

async function toCandidate(
  registry: SchemaRegistry,
  state: SchemaState,
  subject: string,
  request: SchemaRequest,
): Promise<Candidate> {
  const references = request.references.map((reference) => pinned(state, reference));
  const parsed = await parseSchema(request.type, request.schema, resolveReferences(state, references), true);
  const isNormalized =
    request.normalize || effectiveConfig(state, subject, registry.store.defaultLevel).config.normalize === true;
  return { parsed, text: isNormalized ? parsed.normalized() : parsed.text, references };
}

/** Version -1 is the latest one now, and stays that one. */
function pinned(state: SchemaState, reference: Reference): Reference {
  if (reference.version !== -1) return reference;
  const latest = state.versions(reference.subject).findLast((each) => !each.isDeleted);
  return latest === undefined ? reference : { ...reference, version: latest.version };
}

/** Finds the newest version with this schema. Metadata and rules only count if they are given. */
async function findSame(
  registry: SchemaRegistry,
  versions: readonly SchemaVersion[],
  { parsed, text, references }: Candidate,
  { metadata, ruleSet }: SchemaRequest,
  withDeleted: boolean,
): Promise<SchemaVersion | undefined> {
  const isSame = (left: unknown, right: unknown): boolean => JSON.stringify(left) === JSON.stringify(right);
  const possible = versions.filter(
    ({ type, isDeleted, value }) =>
      type === parsed.type &&
      (withDeleted || !isDeleted) &&
      isSame(toTuples(references), toTuples(value.references ?? [])) &&
      (metadata === undefined || isSame(metadata, value.metadata)) &&
      (ruleSet === undefined || isSame(ruleSet, value.ruleSet)),
  );
  const exact = possible.findLast(({ value }) => value.schema === text);
  if (exact !== undefined) return exact;
  // Another registry may have written the same schema a little differently.
  return registry.store.findText(possible, [text, parsed.text]);
}

function toTuples(references: readonly Reference[]): unknown[] {
  return references.map(({ name, subject, version }) => [name, subject, version]);
}

/** Finds the version of a subject that has a schema. */
export async function lookUp(
  registry: SchemaRegistry,
  subject: string,
  request: SchemaRequest,
  withDeleted: boolean,
): Promise<SchemaVersion> {
  const state = await registry.store.read();
  const versions = state.versions(subject);
  if (!versions.some((each) => withDeleted || !each.isDeleted)) throw errors.noSubject(subject);
  const candidate = await toCandidate(registry, state, subject, request);
  const found = await findSame(registry, versions, candidate, request, withDeleted);
  if (found === undefined) throw errors.noSchema();
  return found;
}

/** Compares a schema with versions of a subject, as its level asks for, without registering it. */
export async function testCompatibility(
  registry: SchemaRegistry,
  subject: string,
  request: SchemaRequest,
  versions: readonly SchemaVersion[],
): Promise<Verdict> {
  const state = await registry.store.read();
  const { parsed } = await toCandidate(registry, state, subject, request);
  return compareWith(registry, state, subject, parsed, versions, request);
}

function compareWith(
  registry: SchemaRegistry,
  state: SchemaState,
  subject: string,
  parsed: ParsedSchema,
  versions: readonly SchemaVersion[],
  { metadata }: SchemaRequest,
): Promise<Verdict> {
  const { config } = effectiveConfig(state, subject, registry.store.defaultLevel);
  const group = config.compatibilityGroup;
  // Versions of other groups may break with this one: that is what groups are for.
  const compared =
    group === undefined
      ? versions
      : versions.filter(({ value }) => propertyOf(value.metadata, group) === propertyOf(metadata, group));
  if (compared.length === 0) return Promise.resolve(COMPATIBLE);
  const earlier = compared.map((version) => ({ version, parse: () => registry.store.parse(version) }));
  return checkCompatibility(parsed, earlier, config.compatibilityLevel, config.compatibilityPolicy);
}

function propertyOf(metadata: unknown, name: string): unknown {
  return (metadata as { readonly properties?: Record<string, unknown> } | undefined)?.properties?.[name];
}

function toVersion(value: SchemaValue): SchemaVersion {
  const { subject, version, id, schemaType = 'AVRO' } = value;
  return { subject, version, id, type: schemaType, isDeleted: false, guid: contentId(value), value };
}
