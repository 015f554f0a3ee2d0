import { Ajv, type AnySchema, type ErrorObject, type Options, type ValidateFunction } from 'ajv';
import { Ajv2019 } from 'ajv/dist/2019.js';
import { Ajv2020 } from 'ajv/dist/2020.js';
import type { StoredSchema } from '../api/index.ts';
import { compilePattern } from '../schemas/index.ts';
import { EncodeError, fieldPlace, isObject, ROOT } from './byte-writer.ts';
import { parseJson } from './json.ts';
import { subschemas, UniqueIds } from './json-ids.ts';
import { exactKeywords, FORMAT_CHECKS, withDoubles } from './json-keywords.ts';
import { TimeLimit, TimeLimitError } from './time-limit.ts';

/** Patterns, and references in alternatives, can take any time. */
const VALIDATION_MS_MAX = 2_000;
/** Of the alternatives that failed. */
const PROBLEMS_MAX = 5;
/** Keywords that Ajv gives a meaning of its own. */
const FOREIGN_KEYWORDS = ['nullable', '$async'];

/** A keyword that is put into each part of a schema, to look at the clock. */
const CLOCK = 'chronik:clock';

/** When `format` is checked. From draft 2019-09 on, it only describes a value. */
type Formats = 'always' | 'by draft';

/**
 * Returns a function that throws EncodeError, with the path of the field, for a value that the schema does not allow. `$schema` chooses
 * the draft; it is 7 without one, as in Confluent's serializers.
 */
export function jsonValidator(stored: StoredSchema, formats: Formats = 'always'): (value: unknown) => void {
  const limit = new TimeLimit(VALIDATION_MS_MAX);
  let validate: ValidateFunction;
  try {
    validate = compile(stored, limit, formats);
  } catch (error) {
    throw new EncodeError(`schema ${stored.id} cannot be used to check it: ${(error as Error).message}`);
  }
  return (value) => {
    // Keywords reach the exact form of a number through its parent, so the value needs one.
    const parentData = withDoubles([value]) as unknown[];
    const where = { instancePath: '', parentData, parentDataProperty: 0, rootData: parentData, dynamicAnchors: {} };
    try {
      limit.start();
      if (validate(parentData[0], where)) return;
    } catch (error) {
      if (!(error instanceof RangeError || error instanceof TimeLimitError)) throw error;
      const cause = error instanceof RangeError ? 'has no end' : `takes longer than ${VALIDATION_MS_MAX} ms`;
      throw new EncodeError(`checking it against schema ${stored.id} ${cause}`);
    }
    const problems = new Set(validate.errors!.map((error) => sentence(error, value)));
    throw new EncodeError([...problems].slice(-PROBLEMS_MAX).join('; '));
  };
}

function compile({ schema, references }: StoredSchema, limit: TimeLimit, formats: Formats): ValidateFunction {
  const document = parseJson(schema);
  const draft = isObject(document) ? String(document['$schema']) : '';
  const Library = draft.includes('2020-12') ? Ajv2020 : draft.includes('2019-09') ? Ajv2019 : Ajv;
  const read = (text: string): AnySchema => adapted(withDoubles(parseJson(text)), Library === Ajv) as AnySchema;
  const root = read(schema);
  const schemaId = /draft-0[34]/.test(draft) ? 'id' : '$id';
  const options: Options = {
    strict: false,
    logger: false,
    validateSchema: false,
    // The descriptions of the drafts take longer to load than most schemas.
    meta: [schema, ...references.map((each) => each.schema)].some((text) =>
      /"\$ref"\s*:\s*"https?:..json-schema/.test(text),
    ),
    ownProperties: true,
    schemaId,
    ignoreKeywordsWithRef: Library === Ajv,
    formats: FORMAT_CHECKS,
    validateFormats: formats === 'always' || Library === Ajv,
    code: { regExp: Object.assign((source: string) => limit.pattern(compilePattern(source)), { code: '' }) },
  };
  const ajv = new Library(options).removeKeyword('id');
  for (const definition of exactKeywords) ajv.removeKeyword(definition.keyword).addKeyword(definition);
  ajv.addKeyword({ keyword: CLOCK, validate: () => limit.check(), errors: false, before: '$ref' });
  const ids = new UniqueIds(schemaId, (outer, id) => ajv.opts.uriResolver.resolve(outer, id));
  ids.add(root, '');
  // A name is a reference's address, also relative to that of the schema.
  const base = isObject(root) ? String(root['$id'] ?? root['id']) : '';
  for (const { name, schema: text } of references) {
    const referenced = read(text);
    ids.add(referenced, name);
    for (const address of new Set([name, URL.parse(name, base)?.href ?? name]))
      if (ajv.schemas[address] === undefined && ajv.refs[address] === undefined) ajv.addSchema(referenced, address);
  }
  return ajv.compile(root);
}

/** Changes the schema in place where Ajv would depart from the drafts. `isOld`: up to 7. */
function adapted(node: unknown, isOld: boolean): unknown {
  if (!isObject(node)) return node;
  for (const keyword of FOREIGN_KEYWORDS) delete node[keyword];
  // Ajv ignores all that stands beside a reference, except for this.
  if (isOld && node['$ref'] !== undefined) delete node['type'];
  node[CLOCK] = true;
  // Ajv may pass an empty array, which contains nothing.
  if (node['contains'] !== undefined && (isOld || node['minContains'] !== 0)) node['minItems'] ||= 1;
  // Draft 3 has a boolean here, which later drafts give no meaning.
  if (typeof node['required'] === 'boolean') delete node['required'];
  for (const part of subschemas(node)) adapted(part, isOld);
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
