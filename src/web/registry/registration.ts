import { compareWith } from './compatibility.ts';
import { contractOf, isSameContract, VERSION_PROPERTY, withVersion } from './contract.ts';
import { checkWritable, highestIds, removals } from './deletion.ts';
import { inEarlierLayout } from './earlier-layout.ts';
import { errors, INCOMPATIBLE, InvalidSchemaError, RegistryError } from './errors.ts';
import {
  type Candidate,
  checkUsable,
  completeContract,
  findAsSent,
  findSame,
  keyOf,
  type SchemaRequest,
  type Target,
  targetOf,
  toCandidate,
} from './lookup.ts';
import type { SchemaRegistry } from './schema-registry.ts';
import type { Decision } from './schema-store.ts';
import { confluentGuid, earlierGuid } from './state/guids.ts';
import { type SchemaState, type SchemaVersion, toVersion } from './state/schema-state.ts';
import { contextOf, DEFAULT_CONTEXT, nameProblem, subjectFrom } from './state/subject-names.ts';
import { type Change, type Reference, type SchemaValue, TENANT } from './storage/records.ts';

/** Registers a schema, or finds the version that has it. */
export async function register(
  registry: SchemaRegistry,
  subject: string,
  request: SchemaRequest,
): Promise<SchemaVersion> {
  // Most producers register an existing schema, and need not queue behind other changes.
  const existing = await findExisting(targetOf(registry.store, await registry.store.read(), subject), request);
  return existing ?? registry.change((state) => decideRegistration(registry, state, subject, request));
}

/** Computes the changes that a registration would write, if any, and the resulting version. */
export async function decideRegistration(
  { store }: SchemaRegistry,
  state: SchemaState,
  subject: string,
  sent: SchemaRequest,
): Promise<Decision<SchemaVersion>> {
  const target = targetOf(store, state, subject);
  const existing = await findExisting(target, sent);
  if (existing !== undefined) return { changes: [], result: existing };
  const problem = nameProblem(subject);
  if (problem !== undefined) throw errors.invalidSubject(subject, problem);
  const isImport = target.mode === 'IMPORT';
  const next = (state.versions(subject).at(-1)?.version ?? 0) + 1;
  const request = await completed(target, checkMode(target, sent), next);
  const candidate = await toCandidate(target, request, true);
  const active = state.versions(subject).filter((each) => !each.isDeleted);
  if (request.version === undefined) {
    const same = await findSame(
      target,
      active.filter(({ id }) => (request.id ?? id) === id),
      candidate,
    );
    if (same !== undefined) return { changes: [], result: same };
  }
  await checkUsable(target, candidate);
  if (!isImport && request.isForced !== true) {
    const { isCompatible, messages } = await compareWith(
      store,
      target.config,
      candidate.parsed,
      candidate.metadata,
      active,
    );
    if (!isCompatible)
      throw new RegistryError(
        INCOMPATIBLE,
        `Schema being registered is incompatible with an earlier schema for subject "${subject}", details: [${messages.join(', ')}]`,
      );
  }
  const version = request.version === undefined || request.version === -1 ? next : request.version;
  if (version !== next && !isImport)
    throw new InvalidSchemaError(
      `Version is not one more than previous version: the next one of '${subject}' is ${next}`,
    );
  return decideRecords(target, await inEarlierLayout(target, candidate), version, request.id);
}

/** Finds an existing version that satisfies the request, so that nothing has to be written. */
async function findExisting(target: Target, request: SchemaRequest): Promise<SchemaVersion | undefined> {
  const { state, subject, config, mode } = target;
  const { schema, id, version, tags } = request;
  if (schema === '' || tags !== undefined || (version !== undefined && version > 0 && id === undefined))
    return undefined;
  const active = state.versions(subject).filter((each) => !each.isDeleted);
  const versions = (version === -1 ? active.slice(-1) : active).filter(
    (each) => (id ?? each.id) === each.id && (version === undefined || version === -1 || version === each.version),
  );
  if (versions.length === 0) return undefined;
  const { defaultMetadata, overrideMetadata, defaultRuleSet, overrideRuleSet } = config;
  const isAddedTo =
    mode !== 'IMPORT' && (defaultMetadata ?? overrideMetadata ?? defaultRuleSet ?? overrideRuleSet) !== undefined;
  const asSent = isAddedTo ? undefined : await findAsSent(target, versions, request);
  if (asSent !== undefined || mode === 'IMPORT' || version !== undefined) return asSent;
  // A producer without metadata support resends the same text; match it with the contract that it would inherit.
  const { metadata, ruleSet } = completeContract(target, request);
  if (metadata === undefined && ruleSet === undefined) return undefined;
  const isNumbered = metadata?.properties?.[VERSION_PROPERTY] !== undefined;
  return isNumbered ? undefined : findAsSent(target, versions, { ...request, metadata, ruleSet });
}

/** Throws if the mode does not allow the registration. */
function checkMode({ state, subject, mode }: Target, request: SchemaRequest): SchemaRequest {
  checkWritable(state, subject);
  if (mode === 'FORWARD')
    throw errors.notPermitted(`Subject '${subject}' is in forward mode: register schemas at their origin`);
  const { id, schema } = request;
  if (mode === 'IMPORT' && id === undefined)
    throw errors.notPermitted(`Subject '${subject}' is in import mode: give the id of the schema`);
  if (mode === 'IMPORT' || id === undefined) return request;
  // Accept an existing schema with its own id, so that clients can send back what they read.
  if (state.withId(contextOf(subject), id).some(({ value }) => value.schema === schema))
    return { ...request, id: undefined, version: undefined };
  throw errors.notPermitted(`Subject '${subject}' is not in import mode`);
}

/** Applies the request's tag changes, and fills in values inherited from the latest version and the configuration. */
async function completed(target: Target, sent: SchemaRequest, next: number): Promise<SchemaRequest> {
  const { store, state, subject, mode } = target;
  const latest = mode === 'IMPORT' ? undefined : state.latest(subject);
  let request = sent.schema === '' && latest !== undefined ? { ...sent, ...textOf(latest) } : sent;
  if (sent.tags !== undefined) {
    const { added, removed, arePropagated } = sent.tags;
    const kept = arePropagated && latest !== undefined ? (await store.parse(latest)).tags() : [];
    const { parsed } = await toCandidate(target, request, false);
    request = { ...request, schema: parsed.withTags([...added, ...kept], removed) };
  }
  if (mode === 'IMPORT') return request;
  const { metadata, ruleSet } = completeContract(target, request);
  const isNumbered = request.version !== undefined || metadata?.properties?.[VERSION_PROPERTY] !== undefined;
  return { ...request, metadata: isNumbered ? withVersion(metadata, next) : metadata, ruleSet };
}

/** Converts a stored version to the fields of a request for the same subject. */
export function textOf({
  subject,
  type,
  value,
  references,
}: SchemaVersion): Pick<SchemaRequest, 'type' | 'schema' | 'references'> {
  const asWritten = (reference: Reference, index: number): Reference => {
    const full = references[index]!.subject;
    return subjectFrom(subject, reference.subject) === full ? reference : { ...reference, subject: `:.:${full}` };
  };
  return { type, schema: value.schema, references: (value.references ?? []).map(asWritten) };
}

/** Gives a schema its id and GUID. */
function decideRecords(
  { state, subject }: Target,
  candidate: Candidate,
  version: number,
  givenId: number | undefined,
): Decision<SchemaVersion> {
  const { parsed, text, references, metadata, ruleSet } = candidate;
  const content = {
    ...(parsed.type === 'AVRO' ? {} : { schemaType: parsed.type }),
    ...(references.length === 0 ? {} : { references }),
    ...(metadata === undefined ? {} : { metadata }),
    ...(ruleSet === undefined ? {} : { ruleSet }),
    schema: text,
  };
  const hasContent = ({ type, value }: SchemaVersion): boolean =>
    type === parsed.type && value.schema === text && isSameContract(contractOf(value), candidate);
  const isSame = (each: SchemaVersion): boolean =>
    hasContent(each) && keyOf(each.references) === keyOf(candidate.resolved);
  const context = contextOf(subject);
  const derived = confluentGuid(content);
  const known = state.withGuid(derived);
  const id =
    givenId ??
    known.find((each) => contextOf(each.subject) === context && isSame(each))?.id ??
    state.highestId(context) + 1;
  const [other] = state.withId(context, id);
  if (other !== undefined && !isSame(other))
    throw errors.notPermitted(`Overwrite new schema with id ${id} is not permitted: it is that of another schema`);
  const replaced = state.versions(subject).find((each) => each.version === version);
  if (replaced !== undefined && !isSame(replaced))
    throw errors.notPermitted(`Subject '${subject}' has another schema as version ${version} already`);
  const guid = other?.guid ?? (known.every(hasContent) ? derived : earlierGuid(content));
  const value: SchemaValue = { subject, version, id, guid, ...content, ts: Date.now(), deleted: false };
  // Remove the soft-deleted versions of a schema that is registered again.
  const outdated = state
    .versions(subject)
    .filter(
      (each) =>
        each.isDeleted &&
        each.id === id &&
        each.version < version &&
        state.referrers(subject, each.version).length === 0,
    );
  const changes: Change[] = [...removals(state, outdated), { keytype: 'SCHEMA', subject, version, value }];
  if (replaced !== undefined) changes.unshift(highestIds(state));
  if (context !== DEFAULT_CONTEXT && !state.contexts().includes(context))
    changes.unshift({ keytype: 'CONTEXT', context, value: { tenant: TENANT, context } });
  return { changes, result: toVersion(value, guid) };
}
