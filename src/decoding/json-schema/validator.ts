import { Ajv, type AnySchema, type ErrorObject, type Options, type ValidateFunction } from 'ajv';
import { Ajv2019 } from 'ajv/dist/2019.js';
import { Ajv2020 } from 'ajv/dist/2020.js';
import type { StoredSchema } from '../../schemas/index.ts';
import { compilePattern } from '../../schemas/index.ts';
import { TimeLimit, TimeLimitError } from '../time-limit.ts';
import { EncodeError, fieldPlace, isObject, ROOT } from '../values/byte-writer.ts';
import { parseJson } from '../values/json.ts';
import { subschemas, UniqueIds } from './ids.ts';
import { exactKeywords, FORMAT_CHECKS, withDoubles } from './keywords.ts';

/** Time limit of a validation. Patterns, and references in alternatives, can take arbitrarily long. */
const VALIDATION_MS_MAX = 2_000;
/** Maximum time for compiling a new schema, which blocks all other requests to the registry. */
const TRIAL_MS_MAX = 5_000;
/** Maximum number of errors reported for the alternatives that failed. */
const PROBLEMS_MAX = 5;
/** Nonstandard keywords that Ajv interprets. */
const FOREIGN_KEYWORDS = ['nullable', '$async'];

/** A keyword that is added to each subschema to check the time limit. */
const CLOCK = 'chronik:clock';

/** When `format` is checked. From draft 2019-09 on, it only describes a value. */
type Formats = 'always' | 'by draft';

/**
 * Returns a function that throws EncodeError, with the path of the field, for a value that the schema does not allow.
 * `$schema` chooses the draft; it is 7 without one, as in Confluent's serializers.
 */
export function jsonValidator(stored: StoredSchema, formats: Formats = 'always'): (value: unknown) => void {
  const limit = new TimeLimit(VALIDATION_MS_MAX);
  let validate: ValidateFunction;
  try {
    validate = compile(stored, limit, formats).validate;
  } catch (error) {
    throw new EncodeError(`schema ${stored.id} cannot be used to check it: ${(error as Error).message}`);
  }
  return (value) => {
    const check = checkOf(validate, value);
    try {
      limit.start();
      if (check()) return;
    } catch (error) {
      if (!(error instanceof RangeError || error instanceof TimeLimitError)) throw error;
      const cause = error instanceof RangeError ? 'has no end' : `takes longer than ${VALIDATION_MS_MAX} ms`;
      throw new EncodeError(`checking it against schema ${stored.id} ${cause}`);
    }
    const problems = new Set(validate.errors!.map((error) => sentence(error, value)));
    throw new EncodeError([...problems].slice(-PROBLEMS_MAX).join('; '));
  };
}

/** Builds a validator and uses it once, in bounded time. Throws an error that says why that fails. */
export function tryJsonValidator(stored: StoredSchema): void {
  const limit = new TimeLimit(TRIAL_MS_MAX);
  limit.start();
  try {
    limit.run(() => {
      const { validate, patterns } = compile(stored, limit, 'always');
      // V8 notices only at the first use that a pattern is too large.
      for (const pattern of patterns) pattern.test('');
      checkOf(validate, null)();
    });
  } catch (error) {
    if (error instanceof TimeLimitError) throw new Error(`preparing the check takes longer than ${TRIAL_MS_MAX} ms`);
    throw error instanceof RangeError ? new Error('it is too large, or a $ref leads in an endless circle') : error;
  }
}

function checkOf(validate: ValidateFunction, value: unknown): () => boolean {
  // Keywords reach the exact form of a number through its parent, so the value needs one.
  const parentData = withDoubles([value]) as unknown[];
  const where = { instancePath: '', parentData, parentDataProperty: 0, rootData: parentData, dynamicAnchors: {} };
  return () => validate(parentData[0], where);
}

function compile(
  { schema, references }: StoredSchema,
  limit: TimeLimit,
  formats: Formats,
): { readonly validate: ValidateFunction; readonly patterns: readonly RegExp[] } {
  const document = parseJson(schema);
  const draft = isObject(document) ? String(document['$schema']) : '';
  const Library = draft.includes('2020-12') ? Ajv2020 : draft.includes('2019-09') ? Ajv2019 : Ajv;
  const ownDraft =
    Library === Ajv
      ? 'http://json-schema.org/draft-07/'
      : `https://json-schema.org/draft/${draft.includes('2020-12') ? '2020-12' : '2019-09'}/`;
  const isOtherDraft = (target: string): boolean =>
    /^https?:\/\/json-schema\.org\/draft/.test(target) &&
    !target.startsWith(ownDraft) &&
    !references.some(({ name }) => target.startsWith(name));
  const read = (text: string): AnySchema =>
    adapted(withDoubles(parseJson(text)), Library === Ajv, isOtherDraft) as AnySchema;
  const patterns: RegExp[] = [];
  const regExp = (source: string) => {
    const pattern = compilePattern(source);
    patterns.push(pattern);
    return limit.pattern(pattern);
  };
  const root = read(schema);
  const schemaId = /draft-0[34]/.test(draft) ? 'id' : '$id';
  const options: Options = {
    strict: false,
    logger: false,
    validateSchema: false,
    // The meta-schemas take longer to load than most schemas.
    meta: [schema, ...references.map((each) => each.schema)].some((text) =>
      /"\$ref"\s*:\s*"https?:..json-schema/.test(text),
    ),
    ownProperties: true,
    schemaId,
    ignoreKeywordsWithRef: Library === Ajv,
    formats: FORMAT_CHECKS,
    validateFormats: formats === 'always' || Library === Ajv,
    code: { regExp: Object.assign(regExp, { code: '' }) },
  };
  const ajv = new Library(options).removeKeyword('id');
  for (const definition of exactKeywords) ajv.removeKeyword(definition.keyword).addKeyword(definition);
  ajv.addKeyword({ keyword: CLOCK, validate: () => limit.check(), errors: false, before: '$ref' });
  const ids = new UniqueIds(schemaId, (outer, id) => ajv.opts.uriResolver.resolve(outer, id));
  ids.add(root, '');
  // A reference's name is its URI, which may be relative to that of the schema.
  const base = isObject(root) ? String(root['$id'] ?? root['id']) : '';
  const add = (referenced: AnySchema | undefined, address: string): void => {
    if (referenced !== undefined && ajv.schemas[address] === undefined && ajv.refs[address] === undefined)
      ajv.addSchema(referenced, address);
  };
  const byName = new Map<string, AnySchema>();
  for (const { name, schema: text } of references) {
    const referenced = read(text);
    ids.add(referenced, name);
    if (!byName.has(name)) byName.set(name, referenced);
    for (const address of [name, URL.parse(name, base)?.href ?? name]) add(referenced, address);
  }
  // As in the registry, a `$ref` also finds a reference by its plain name, regardless of the base URI.
  for (const [address, written] of ids.targets) add(byName.get(written), address);
  return { validate: ajv.compile(root), patterns };
}

/** Changes the schema in place where Ajv would depart from the drafts. `isOld`: draft 7 or earlier. */
function adapted(node: unknown, isOld: boolean, isOtherDraft: (target: string) => boolean): unknown {
  if (!isObject(node)) return node;
  for (const keyword of FOREIGN_KEYWORDS) delete node[keyword];
  // Ajv ignores all siblings of a `$ref` except `type`.
  if (isOld && node['$ref'] !== undefined) delete node['type'];
  // Ajv has only its own draft's meta-schema. A `$ref` to another one allows any value, as in the registry.
  if (typeof node['$ref'] === 'string' && isOtherDraft(node['$ref'])) delete node['$ref'];
  node[CLOCK] = true;
  // Ajv may wrongly let an empty array satisfy `contains`.
  if (node['contains'] !== undefined && (isOld || node['minContains'] !== 0)) node['minItems'] ||= 1;
  // Draft 3 has a boolean here, which later drafts give no meaning.
  if (typeof node['required'] === 'boolean') delete node['required'];
  for (const part of subschemas(node)) adapted(part, isOld, isOtherDraft);
  return node;
}

function sentence({ instancePath, keyword, message, params }: ErrorObject, value: unknown): string {
  let [place, part] = [ROOT, value];
  for (const step of instancePath.split('/').slice(1)) {
    const name = step.replaceAll('~1', '/').replaceAll('~0', '~');
    place = Array.isArray(part) ? `${place}[${name}]` : fieldPlace(place, name);
    part = (part as Record<string, unknown>)[name];
  }
  if (keyword === 'required') return `${fieldPlace(place, params['missingProperty'])} is missing`;
  if (keyword === 'false schema') return `${place} is not allowed`;
  const extra = params['additionalProperty'] ?? params['unevaluatedProperty'];
  if (extra !== undefined) return `${place} has a field ${JSON.stringify(extra)}, which the schema does not allow`;
  return `${place} ${message!.replace('NOT', 'not')}`;
}
