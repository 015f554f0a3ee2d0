import type { RouteShorthandOptions } from 'fastify';
import type { RouteAccess } from '../../api/index.ts';

type Properties = Readonly<Record<string, object>>;

/** A parameter of the query. All are text: the programs that send them write true in several ways. */
export function text(description: string): object {
  return { type: 'string', description };
}

export const paging: Properties = {
  offset: { type: 'integer', description: 'Entries to skip.' },
  limit: { type: 'integer', description: 'Entries at most; -1: all.' },
};

/** Described, but checked by the code, which answers with Confluent's error codes. */
export const schemaBody: Properties = {
  schema: { description: 'The text of the schema.' },
  schemaType: { description: 'AVRO (the default), JSON or PROTOBUF.' },
  references: { description: 'Other schemas that it names: [{ name, subject, version }].' },
  metadata: { description: 'Tags and properties, which are kept as they are.' },
  ruleSet: { description: 'Rules for serializers, which are kept as they are.' },
  id: { description: 'Only in the mode IMPORT.' },
  version: { description: 'Only in the mode IMPORT.' },
};

interface Description {
  readonly access?: RouteAccess;
  readonly query?: Properties;
  readonly body?: Properties;
}

export function describe(summary: string, { access = 'read', query, body }: Description = {}): RouteShorthandOptions {
  return {
    config: { access },
    schema: {
      tags: ['schema registry'],
      summary,
      ...(query === undefined ? {} : { querystring: { type: 'object', properties: query } }),
      ...(body === undefined ? {} : { body: { type: 'object', properties: body } }),
    },
  };
}
