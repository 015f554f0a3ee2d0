import type { RouteShorthandOptions } from 'fastify';
import type { RouteAccess } from '../../api/index.ts';

type Properties = Readonly<Record<string, object>>;

/** A parameter of the query. All are text: the programs that send them write true in several ways. */
export function text(description: string): object {
  return { type: 'string', description };
}

export const paging: Properties = {
  offset: { type: 'integer', description: 'Entries to skip.' },
  limit: { type: 'integer', description: 'Entries at most; -1 or 0: all.' },
};

/** Described, but checked by the code, which answers with Confluent's error codes. */
export const schemaBody: Properties = {
  schema: { description: 'The text of the schema. Without it, that of the latest version.' },
  schemaType: { description: 'AVRO (the default), JSON or PROTOBUF.' },
  references: { description: 'Other schemas that it names: [{ name, subject, version }].' },
  metadata: { description: 'Tags and properties. Without it, those of the latest version.' },
  ruleSet: { description: 'Rules for serializers. Without it, those of the latest version.' },
  id: { description: 'Only in the mode IMPORT.' },
  version: { description: 'The number that it must get; -1: the next one, also if an earlier version has the schema.' },
  schemaTagsToAdd: { description: '[{ schemaEntity: { entityPath, entityType }, tags }], written into the schema.' },
  schemaTagsToRemove: { description: 'The same, taken out of it.' },
  propagateSchemaTags: { description: 'true: add the tags in the text of the latest version.' },
};

export const deleted: Properties = { deleted: text('true: also what was deleted, but not permanently.') };
export const permanent: Properties = { permanent: text('true: remove what was deleted before, for good.') };
export const format: Properties = {
  format: text('Another form of the schema: resolved (Avro), serialized or ignore_extensions (Protobuf).'),
};
export const details: Properties = {
  ...format,
  referenceFormat: text('qualified: the subjects of references with their context.'),
  findTags: { description: 'List the records and fields with this tag, or with any (*); once for each.' },
};

interface Description {
  readonly access?: RouteAccess;
  readonly query?: Properties;
  readonly body?: Properties;
}

/** `answer` is undefined where there is none. */
export function describe(
  summary: string,
  answer: object | undefined,
  { access = 'read', query, body }: Description = {},
): RouteShorthandOptions {
  return {
    config: { access },
    schema: {
      tags: ['schema registry'],
      summary,
      response: answer === undefined ? { 204: { description: 'Done.' } } : { 200: answer },
      ...(query === undefined ? {} : { querystring: { type: 'object', properties: query } }),
      ...(body === undefined ? {} : { body: { type: 'object', properties: body } }),
    },
  };
}
