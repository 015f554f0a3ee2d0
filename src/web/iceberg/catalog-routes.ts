// The reading part of Iceberg's REST catalog API.
import type { FastifyInstance, FastifySchema } from 'fastify';
import { HttpError } from '../../base/index.ts';
import { type IcebergTable, statusOf } from '../api/index.ts';
import { currentView, VIEW_SUFFIX } from './current-view.ts';
import type { TableMetadata } from './format/table-metadata.ts';
import { findTable, hasTable, NAMESPACE, readableTables } from './named-tables.ts';
import { TableFolder } from './table-folder.ts';
import type { TableStore } from './table-store.ts';

const ENDPOINTS = [
  'GET /v1/{prefix}/namespaces',
  'GET /v1/{prefix}/namespaces/{namespace}',
  'HEAD /v1/{prefix}/namespaces/{namespace}',
  'GET /v1/{prefix}/namespaces/{namespace}/tables',
  'GET /v1/{prefix}/namespaces/{namespace}/tables/{table}',
  'HEAD /v1/{prefix}/namespaces/{namespace}/tables/{table}',
  'GET /v1/{prefix}/namespaces/{namespace}/views',
  'GET /v1/{prefix}/namespaces/{namespace}/views/{view}',
  'HEAD /v1/{prefix}/namespaces/{namespace}/views/{view}',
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

  constructor(what: 'Namespace' | 'Table' | 'View', message: string) {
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
      const name = nameIn(params.namespace, params.table);
      const table = name === undefined ? undefined : await findTable(services, name, 'Read');
      if (table === undefined || !exists(table)) {
        const remedy = `topics with iceberg.enable=true have one in the namespace ${NAMESPACE}`;
        throw new NotFoundError('Table', `there is no table ${params.namespace}.${params.table}: ${remedy}`);
      }
      if (method === 'HEAD') return reply.code(204).send();
      const content = await metadataOf(table, tableStore);
      return reply
        .type('application/json')
        .send(`{"metadata-location":${JSON.stringify(table.pointer!.metadata)},"metadata":${content}}`);
    },
  );

  app.get<{ Params: { namespace: string } }>(
    '/iceberg/v1/namespaces/:namespace/views',
    schemaOf('The views of the compacted topics that the user may read'),
    async ({ params, services }) => {
      checkNamespace(params.namespace);
      const tables = await readableTables(services);
      const taken = new Set(tables.map(({ name }) => name));
      const names = tables.filter(hasView).map(({ name }) => name + VIEW_SUFFIX);
      return {
        identifiers: names.filter((name) => !taken.has(name)).map((name) => ({ namespace: [NAMESPACE], name })),
      };
    },
  );

  app.get<{ Params: { namespace: string; view: string } }>(
    '/iceberg/v1/namespaces/:namespace/views/:view',
    schemaOf('The view with the current row of each key'),
    async ({ params, method, services }, reply) => {
      const name = nameIn(params.namespace, params.view);
      // Spark asks for a view before it asks for a table of the same name.
      const isView = name?.endsWith(VIEW_SUFFIX) === true && !(await hasTable(services, name));
      const table = isView ? await findTable(services, name.slice(0, -VIEW_SUFFIX.length), 'Read') : undefined;
      if (table === undefined || !hasView(table)) {
        const remedy = `a table has the view TABLE${VIEW_SUFFIX} if its topic has cleanup.policy=compact`;
        throw new NotFoundError('View', `there is no view ${params.namespace}.${params.view}: ${remedy}`);
      }
      if (method === 'HEAD') return reply.code(204).send();
      const metadata = JSON.parse(await metadataOf(table, tableStore)) as TableMetadata;
      return { 'metadata-location': table.pointer!.metadata, metadata: currentView(table.name, metadata) };
    },
  );

  app.route({
    method: ['GET', 'POST', 'DELETE'],
    url: '/iceberg/v1/*',
    config: { access: 'program' },
    schema: { hide: true },
    handler: () => {
      throw new HttpError(406, 'this catalog is read-only, and has nothing but the tables and views of topics');
    },
  });
}

/** ClickHouse and PyIceberg take the dots of a topic's name for levels of the namespace. Undefined for another namespace. */
function nameIn(namespace: string, name: string): string | undefined {
  const [first, ...levels] = namespace.replaceAll(LEVEL_SEPARATOR, '.').split('.');
  return first === NAMESPACE ? [...levels, name].join('.') : undefined;
}

async function metadataOf({ pointer }: IcebergTable, tableStore: TableStore): Promise<string> {
  const { location, metadata } = pointer!;
  try {
    const store = await tableStore.open();
    if (store === undefined) throw new Error('this node has no object store');
    return (await new TableFolder(store, location).get(metadata!)).toString();
  } catch (error) {
    throw new HttpError(503, `cannot read ${metadata}: ${(error as Error).message}`);
  }
}

function hasView(table: IcebergTable): boolean {
  return table.isCompacted && exists(table);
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
