import { trySchemaChecks } from '../../decoding/index.ts';
import type { SchemaType } from '../../schemas/index.ts';
import { type ParsedSchema, parseSchema, type Tagged } from '../../schemas/index.ts';
import {
  type Contract,
  contractOf,
  isSameContract,
  mergeMetadata,
  mergeRuleSets,
  toMetadata,
  toRuleSet,
  VERSION_PROPERTY,
  withVersion,
} from './contract.ts';
import { errors, InvalidSchemaError } from './errors.ts';
import { findReferenced, resolveReferences } from './references.ts';
import type { SchemaStore } from './schema-store.ts';
import { inAnyContext } from './state/contexts.ts';
import type { SchemaState, SchemaVersion } from './state/schema-state.ts';
import { type EffectiveConfig, effectiveConfig, effectiveMode } from './state/settings.ts';
import { canonicalSubject, subjectFrom } from './state/subject-names.ts';
import type { Reference } from './storage/records.ts';

/** A schema as a client sends it. */
export interface SchemaRequest extends Contract {
  readonly type: SchemaType;
  /** Empty: use the schema of the latest version. */
  readonly schema: string;
  readonly references: readonly Reference[];
  /** Set only in IMPORT mode. */
  readonly id?: number | undefined;
  /** The required version number, or -1 for the next one. */
  readonly version?: number | undefined;
  readonly normalize: boolean;
  /** Skips the compatibility check. */
  readonly isForced?: boolean;
  readonly tags?:
    | { readonly added: readonly Tagged[]; readonly removed: readonly Tagged[]; readonly arePropagated: boolean }
    | undefined;
}

/** A subject with its effective configuration and mode. */
export interface Target {
  readonly store: SchemaStore;
  readonly state: SchemaState;
  readonly subject: string;
  readonly config: EffectiveConfig;
  readonly mode: string;
}

export interface Candidate extends Contract {
  readonly parsed: ParsedSchema;
  /** Text and references as they would be stored. */
  readonly text: string;
  readonly references: readonly Reference[];
  readonly isNormalized: boolean;
  /** The references, with each subject qualified by its context. */
  readonly resolved: readonly Reference[];
}

export function targetOf(store: SchemaStore, state: SchemaState, subject: string): Target {
  const { config } = effectiveConfig(state, subject, store.defaultLevel);
  return { store, state, subject, config, mode: effectiveMode(state, subject).mode };
}

/** Parses a request. A schema that may already exist is parsed leniently, since older registries accepted more. */
export async function toCandidate(target: Target, request: SchemaRequest, isNew: boolean): Promise<Candidate> {
  const { state, subject, config, mode } = target;
  const { type, schema, metadata, ruleSet } = request;
  if (schema === '') throw new InvalidSchemaError('the field schema has no text');
  const isStrict = isNew && validatesNewSchemas(target);
  const isNormalized = mode !== 'IMPORT' && (request.normalize || config.normalize === true);
  const withContext = (each: Reference): Reference => ({ ...each, subject: subjectFrom(subject, each.subject) });
  const pinned = request.references.map((reference) => {
    const { version, isDeleted } = findReferenced(state, withContext(reference));
    if (isDeleted && isStrict)
      throw new InvalidSchemaError(`version ${version} of "${reference.subject}", which it references, is deleted`);
    // Pin version -1 to the current latest version.
    return { ...reference, version };
  });
  const parsed = await parseSchema(type, schema, resolveReferences(state, pinned.map(withContext)), isStrict);
  if (isNew && mode !== 'IMPORT' && config.validateFields === true) parsed.checkFields?.();
  const references = isNormalized ? inOrder(pinned) : pinned;
  const text = isNormalized ? parsed.normalized() : parsed.text;
  return { parsed, text, references, resolved: references.map(withContext), isNormalized, metadata, ruleSet };
}

function validatesNewSchemas({ mode, config }: Target): boolean {
  return mode !== 'IMPORT' && config.validateNewSchemas !== false;
}

/** Throws InvalidSchemaError if records could not be validated with a new schema, in the form that would be stored. */
export async function checkUsable(target: Target, { parsed, text, resolved }: Candidate): Promise<void> {
  if (!validatesNewSchemas(target)) return;
  const references = resolveReferences(target.state, resolved);
  try {
    await trySchemaChecks({ id: 0, type: parsed.type, schema: text, references });
  } catch (error) {
    const advice = 'To register it anyway, set validateNewSchemas to false';
    throw new InvalidSchemaError(`values cannot be checked against it: ${(error as Error).message}. ${advice}`);
  }
}

function inOrder(references: readonly Reference[]): Reference[] {
  const distinct = new Map(references.map((each) => [keyOf([each]), each]));
  return [...distinct.values()].sort(
    (a, b) => Number(a.subject > b.subject) - Number(a.subject < b.subject) || a.version - b.version,
  );
}

export function keyOf(references: readonly Reference[]): string {
  return JSON.stringify(references.map(({ name, subject, version }) => [name, subject, version]));
}

/** The newest of the versions that has this schema, with the same metadata and rules. */
export async function findSame(
  { store, state }: Target,
  versions: readonly SchemaVersion[],
  candidate: Candidate,
): Promise<SchemaVersion | undefined> {
  const { parsed, text, resolved, isNormalized } = candidate;
  const key = (references: readonly Reference[]): string => keyOf(isNormalized ? inOrder(references) : references);
  const wanted = key(resolved);
  // A request without references may contain the referenced types inline.
  const possible = versions.filter(
    (each) =>
      each.type === parsed.type &&
      (resolved.length === 0 || key(each.references) === wanted) &&
      hasContract(each, candidate),
  );
  // Prefer exact contract matches: versions without the version property, unless the request has it.
  const rank = ({ value }: SchemaVersion): number => Number(isSameContract(contractOf(value), candidate));
  possible.sort((a, b) => rank(a) - rank(b));
  const exact = possible.findLast(({ value, references }) => value.schema === text && key(references) === wanted);
  if (exact !== undefined || possible.length === 0) return exact;
  const forms = [parsed];
  if (text !== parsed.text) forms.push(await parseSchema(parsed.type, text, resolveReferences(state, resolved)));
  return store.findIdentical(
    possible,
    forms.map((each) => each.identity()),
  );
}

/** Compares contracts. A client may omit the version property, or send the version number if none is stored. */
function hasContract({ version, value }: SchemaVersion, wanted: Contract): boolean {
  const stored = contractOf(value);
  const [own, asked] = [stored, wanted].map(({ metadata }) => metadata?.properties?.[VERSION_PROPERTY]);
  if ((own === undefined) === (asked === undefined)) return isSameContract(stored, wanted);
  if (asked !== undefined && asked !== String(version)) return false;
  const plain = ({ metadata, ruleSet }: Contract): Contract => ({
    metadata: withVersion(metadata, undefined),
    ruleSet,
  });
  return isSameContract(plain(stored), plain(wanted));
}

/**
 * The contract of a new version. Merges the defaults, its own contract (or else the latest version's) and the
 * overrides, in this order.
 */
export function completeContract({ state, subject, config }: Target, own: Contract): Contract {
  const before = contractOf(state.latest(subject)?.value ?? {});
  return {
    metadata: mergeMetadata(
      toMetadata(config.defaultMetadata),
      own.metadata ?? before.metadata,
      toMetadata(config.overrideMetadata),
    ),
    ruleSet: mergeRuleSets(
      toRuleSet(config.defaultRuleSet),
      own.ruleSet ?? before.ruleSet,
      toRuleSet(config.overrideRuleSet),
    ),
  };
}

/** Finds the version of a subject that has a schema. */
export async function lookUp(
  store: SchemaStore,
  subject: string,
  request: SchemaRequest,
  withDeleted: boolean,
): Promise<SchemaVersion> {
  const state = await store.read();
  for (const name of inAnyContext(state, subject)) {
    const versions = state.versions(name).filter((each) => withDeleted || !each.isDeleted);
    if (versions.length === 0) continue;
    const found = await findIn(targetOf(store, state, name), versions, request).catch((error) => {
      // The schema's references may be missing in other contexts.
      if (name === subject || !(error instanceof InvalidSchemaError)) throw error;
    });
    if (found !== undefined) return found;
  }
  checkSubject(state, subject, withDeleted);
  throw errors.noSchema();
}

async function findIn(
  target: Target,
  versions: readonly SchemaVersion[],
  request: SchemaRequest,
): Promise<SchemaVersion | undefined> {
  if (request.schema === '') return undefined;
  return (
    (await findAsSent(target, versions, request)) ??
    (await findAsSent(target, versions, { ...request, ...completeContract(target, request) }))
  );
}

/** Finds a schema exactly as requested. A schema that no longer parses is still found by its text. */
export async function findAsSent(
  target: Target,
  versions: readonly SchemaVersion[],
  request: SchemaRequest,
): Promise<SchemaVersion | undefined> {
  const earlier = withEarlierReferences(target.subject, versions, request);
  const unchanged = earlier && (await findAsSent(target, earlier.versions, earlier.request).catch(() => undefined));
  if (unchanged !== undefined) return unchanged;
  try {
    return await findSame(target, versions, await toCandidate(target, request, false));
  } catch (error) {
    const found = versions.findLast(
      (each) =>
        each.type === request.type &&
        each.value.schema === request.schema &&
        keyOf(each.value.references ?? []) === keyOf(request.references) &&
        hasContract(each, request),
    );
    if (found === undefined) throw error;
    return found;
  }
}

/**
 * Adapts a request to versions stored by Chronik 0.2, where an unqualified reference means the default context. Returns
 * undefined if that makes no difference.
 */
function withEarlierReferences(subject: string, all: readonly SchemaVersion[], sent: SchemaRequest) {
  const isMoved = (name: string): boolean => subjectFrom(subject, name) !== canonicalSubject(name);
  const versions = all.filter(({ value }) => value.guid === undefined);
  if (versions.length === 0 || !sent.references.some((each) => isMoved(each.subject))) return undefined;
  const references = sent.references.map((each) =>
    isMoved(each.subject) ? { ...each, subject: `:.:${each.subject}` } : each,
  );
  return { versions, request: { ...sent, references } };
}

/** Throws unless a subject has versions. */
export function checkSubject(state: SchemaState, subject: string, withDeleted: boolean): void {
  if (!state.versions(subject).some((each) => withDeleted || !each.isDeleted)) throw errors.noSubject(subject);
}
