import { SCHEMA_TYPES } from '../../../schemas/index.ts';
import { PHASES } from '../contract.ts';
import { LEVELS, MODES } from '../state/settings.ts';

type Properties = Readonly<Record<string, object>>;

const string = { type: 'string' };
const integer = { type: 'integer' };
const boolean = { type: 'boolean' };
const list = (items: object) => ({ type: 'array', items });
const byName = (values: object) => ({ type: 'object', additionalProperties: values });
const choice = (values: readonly string[]) => ({ type: 'string', enum: values });
const object = (required: Properties, optional: Properties = {}) => ({
  type: 'object',
  properties: { ...required, ...optional },
  required: Object.keys(required),
});

const metadata = object({}, { tags: byName(list(string)), properties: byName(string), sensitive: list(string) });
const rule = object(
  {},
  {
    name: string,
    doc: string,
    kind: string,
    mode: string,
    type: string,
    tags: list(string),
    params: byName(string),
    expr: string,
    onSuccess: string,
    onFailure: string,
    disabled: boolean,
  },
);
const ruleSet = object({}, { ...Object.fromEntries(PHASES.map((phase) => [phase, list(rule)])), enableAt: string });
const place = { subject: string, version: integer };
const content = { guid: string, deleted: boolean };
const details = {
  schemaType: { ...choice(SCHEMA_TYPES), description: 'Absent for Avro.' },
  references: list(object({ name: string, ...place })),
  metadata,
  ruleSet,
  schemaTags: list(object({ schemaEntity: object({ entityPath: string, entityType: string }), tags: list(string) })),
  ts: { ...integer, description: 'When it was registered, in milliseconds.' },
};
const version = { ...place, id: integer, ...content };

/** Response schemas of the routes. */
export const answers = {
  names: list(string),
  number: integer,
  numbers: list(integer),
  text: { description: 'The text of the schema itself, which is JSON unless it is Protobuf.' },
  types: list(choice(SCHEMA_TYPES)),
  schema: object({ ...content, schema: string }, { ...place, ...details, maxId: integer }),
  version: object({ ...version, schema: string }, details),
  registered: object(version, { schema: string, ...details }),
  versions: list(object({ ...version, schema: string }, { ...details, aliases: list(string) })),
  places: list(object(place)),
  ids: list(object({ context: string, id: integer })),
  verdict: object({ is_compatible: boolean }, { messages: list(string) }),
  config: object(
    {},
    {
      compatibilityLevel: { ...choice(LEVELS), description: 'In answers to GET and DELETE.' },
      compatibility: { ...choice(LEVELS), description: 'In answers to PUT and DELETE.' },
      compatibilityPolicy: string,
      compatibilityGroup: string,
      alias: string,
      normalize: boolean,
      validateFields: boolean,
      validateNewSchemas: boolean,
      defaultMetadata: metadata,
      overrideMetadata: metadata,
      defaultRuleSet: ruleSet,
      overrideRuleSet: ruleSet,
    },
  ),
  mode: object({}, { mode: choice(MODES) }),
  cluster: object({ id: string, scope: object({ path: list(string), clusters: byName(string) }) }),
  release: object({ version: string, commitId: string }),
  deployment: object({ attributes: list(string) }),
};
