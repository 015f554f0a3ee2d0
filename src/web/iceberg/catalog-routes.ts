// The reading part of Iceberg's REST catalog API.
import type { FastifyInstance, FastifySchema } from 'fastify';
import { HttpError } from '../../base/index.ts';
import { type IcebergTable, statusOf } from '../api/index.ts';
import { findTable, NAMESPACE, readableTables } from './named-tables.ts';
import { TableFolder } from './table-folder.ts';
import type { TableStore } from './table-store.ts';

const ENDPOINTS = [
  'GET /v1/{prefix}/namespaces',
  'GET /v1/{prefix}/namespaces/{namespace}',
  'HEAD /v1/{prefix}/namespaces/{namespace}',
  'GET /v1/{prefix}/namespaces/{namespace}/tables',
  'GET /v1/{prefix}/namespaces/{namespace}/tables/{table}',
  'HEAD /v1/{prefix}/namespaces/{namespace}/tables/{table}',
];

const LEVEL_SEPARATOR = '\x1f';

const ERROR_TYPES: Readonly<Record<number, string>> = {
  400: 'BadRequestException',
  401: 'NotAuthorizedException',
  403: 'ForbiddenException',
  406: 'UnsupportedOperationException',
  503: 'ServiceUnavailableException',
};

/** PyIceberg sends this unless it has `auth` or a token, even in place of the property header.Authorization. */
const NO_TOKEN = 'Bearer None';
const NO_TOKEN_ADVICE = 'log in as a Kafka user, with auth={"type": "basic", "basic": {"username": …, "password": …}}';

class NotFoundError extends HttpError {
  readonly type: string;

  constructor(what: 'Namespace' | 'Table', message: string) {
    super(404, message);
    this.type = `NoSuch${what}Exception`;
  }
}

const schemaOf = (summary: string): { schema: FastifySchema } => ({ schema: { tags: ['Iceberg'], summary } });

/** Needs a scope of its own, because errors have Iceberg's format. */
export function catalogRoutes(app: FastifyInstance, tableStore: TableStore): void {
  app.setErrorHandler((error: Error, _, reply) => {
    const code = statusOf(error);
    return reply
      .code(code)
      .send(errorBody(code, error.message, error instanceof NotFoundError ? error.type : undefined));
  });
  // Refused logins are sent by the host, in its own format.
  app.addHook('preSerialization', async ({ headers }, { statusCode }, body: { error?: unknown }) => {
    if (typeof body.error !== 'string') return body;
    return errorBody(statusCode, headers.authorization === NO_TOKEN ? NO_TOKEN_ADVICE : body.error);
  });

  app.get('/iceberg/v1/config', schemaOf('Settings for clients of the catalog'), async () => ({
    defaults: await tableStore.clientProperties(),
    overrides: {},
    endpoints: ENDPOINTS,
  }));

  app.get<{ Querystring: { parent?: string } }>('/iceberg/v1/namespaces', schemaOf('The namespaces'), ({ query }) => {
    if (!query.parent) return { namespaces: [[NAMESPACE]] };
    checkNamespace(query.parent);
    return { namespaces: [] };
  });

  app.get<{ Params: { namespace: string } }>(
    '/iceberg/v1/namespaces/:namespace',
    schemaOf('A namespace'),
    ({ params, method }, reply) => {
      checkNamespace(params.namespace);
      return method === 'HEAD' ? reply.code(204).send() : { namespace: [NAMESPACE], properties: {} };
    },
  );

  app.get<{ Params: { namespace: string } }>(
    '/iceberg/v1/namespaces/:namespace/tables',
    schemaOf('The tables that the user may read'),
    async ({ params, services }) => {
      checkNamespace(params.namespace);
      const tables = (await readableTables(services)).filter(exists);
      return { identifiers: tables.map(({ name }) => ({ namespace: [NAMESPACE], name })) };
    },
  );

  app.get<{ Params: { namespace: string; table: string } }>(
    '/iceberg/v1/namespaces/:namespace/tables/:table',
    schemaOf('The current metadata of a table'),
    async ({ params, method, services }, reply) => {
      // ClickHouse and PyIceberg take the dots of a topic's name for levels of the namespace.
      const [namespace, ...levels] = params.namespace.replaceAll(LEVEL_SEPARATOR, '.').split('.');
      const name = [...levels, params.table].join('.');
      const table = namespace === NAMESPACE ? await findTable(services, name, 'Read') : undefined;
      if (table === undefined || !exists(table)) {
        const remedy = `topics with iceberg.enable=true have one in the namespace ${NAMESPACE}`;
        throw new NotFoundError('Table', `there is no table ${params.namespace}.${params.table}: ${remedy}`);
      }
      if (method === 'HEAD') return reply.code(204).send();
      const { location, metadata } = table.pointer!;
      try {
        const store = await tableStore.open();
        if (store === undefined) throw new Error('this node has no object store');
        const content = await new TableFolder(store, location).get(metadata!);
        return reply
          .type('application/json')
          .send(`{"metadata-location":${JSON.stringify(metadata)},"metadata":${content}}`);
      } catch (error) {
        throw new HttpError(503, `cannot read ${metadata}: ${(error as Error).message}`);
      }
    },
  );

  app.route({
    method: ['GET', 'POST', 'DELETE'],
    url: '/iceberg/v1/*',
    config: { access: 'program' },
    schema: { hide: true },
    handler: () => {
      throw new HttpError(406, 'this catalog is read-only, and has nothing but the tables of topics');
    },
  });
}

function errorBody(code: number, message: string, type = ERROR_TYPES[code] ?? 'ServiceFailureException') {
  return { error: { message, type, code } };
}

function exists({ pointer }: IcebergTable): boolean {
  return pointer !== null && pointer.metadata !== null && !pointer.isDropped;
}

function checkNamespace(name: string): void {
  if (name !== NAMESPACE) throw new NotFoundError('Namespace', `there is no namespace ${name}, only ${NAMESPACE}`);
}
