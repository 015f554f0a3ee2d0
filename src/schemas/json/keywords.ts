/** Keywords whose value is a schema, in any draft from 4 to 2020-12. */
export const WITH_SCHEMA = [
  'additionalItems',
  'additionalProperties',
  'contains',
  'contentSchema',
  'else',
  'if',
  'items',
  'not',
  'propertyNames',
  'then',
  'unevaluatedItems',
  'unevaluatedProperties',
];
/** Keywords whose value is a list of schemas. `items` is one of them before 2020-12. */
export const WITH_LIST = ['allOf', 'anyOf', 'oneOf', 'prefixItems', 'items'];
/** Keywords whose value has schemas by name. A dependency can also be a list of names. */
export const WITH_NAMES = [
  '$defs',
  'definitions',
  'dependencies',
  'dependentSchemas',
  'patternProperties',
  'properties',
];
export const TYPES = ['array', 'boolean', 'integer', 'null', 'number', 'object', 'string'];
export const NUMBERS = [
  'maxItems',
  'maxLength',
  'maxProperties',
  'maximum',
  'minItems',
  'minLength',
  'minProperties',
  'minimum',
  'multipleOf',
];
