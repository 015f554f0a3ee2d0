import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { AuditActor, AuditChange } from '../../../api/index.ts';
import { HttpError } from '../../../base/index.ts';
import { actorOf } from '../../api/index.ts';
import { type DryRunQuery, dryRunQuery, type Preview } from '../preview.ts';
import { planDelete, planPause, planRestart, planResume, type Restart } from './actions.ts';
import { type ConnectCluster, clustersOf, UnansweredChange } from './cluster.ts';
import { describeConnector, listConnectors } from './connectors.ts';
import { describePlugin, listPlugins } from './plugins.ts';
import { requireRights } from './rights.ts';
import { type Plan, planCreate, planEdit, type Save } from './save.ts';

interface Route {
  Params: { readonly cluster: string; readonly name: string };
  Querystring: DryRunQuery & Restart;
}

const tags = ['connect'];
const CLUSTER = '/_api/connect/:cluster';
const CONNECTOR = `${CLUSTER}/connectors/:name`;
/** Connect stores all settings of a connector in one record, of 1 MB by default. */
const BODY_BYTES_MAX = 1024 * 1024;

const config = {
  type: 'object',
  maxProperties: 1_000,
  propertyNames: { minLength: 1, maxLength: 500 },
  additionalProperties: { type: 'string' },
  description: 'All settings. In an edit, the value [hidden] keeps the stored value.',
} as const;
const createBody = {
  type: 'object',
  required: ['name', 'config'],
  // A worker would trim the name.
  properties: { name: { type: 'string', maxLength: 200, pattern: String.raw`^\S(.*\S)?$` }, config },
} as const;
const editBody = {
  type: 'object',
  required: ['config'],
  properties: {
    config,
    keepSecretsWith: {
      type: 'array',
      items: { type: 'string' },
      description: 'The changed settings with which the hidden values may be used, as the dry run lists them',
    },
  },
} as const;
const restartQuery = {
  onlyFailed: { type: 'boolean', default: false, description: 'only what has failed' },
  task: { type: 'integer', minimum: 0, description: 'only this task' },
} as const;

/** Routes for Kafka Connect. A request names a cluster of connect.workers, never a URL. */
export function connectRoutes(app: FastifyInstance): void {
  app.addHook('onRequest', ({ services, routeOptions }) =>
    requireRights(services, routeOptions.config.access === 'change'),
  );

  const read = (url: string, summary: string, answer: (request: FastifyRequest<Route>) => Promise<object>): void =>
    void app.get<Route>(url, { schema: { tags, summary } }, answer);
  read('/_api/connect', 'The Connect clusters with the URLs of their workers', async ({ services }) => ({
    clusters: [...clustersOf(services.host).values()].map(({ name, addresses }) => ({ name, workers: addresses })),
  }));
  read(`${CLUSTER}/connectors`, 'Connectors with state, lag and error', (request) =>
    listConnectors(request.services, clusterOf(request)),
  );
  read(CONNECTOR, 'A connector with its tasks, traces and settings; passwords and keys are hidden', (request) =>
    describeConnector(request.services, clusterOf(request), request.params.name),
  );
  read(`${CLUSTER}/plugins`, 'The installed connector plugins', (request) => listPlugins(clusterOf(request)));
  read(`${CLUSTER}/plugins/:name`, 'The settings of a plugin', (request) =>
    describePlugin(clusterOf(request), request.params.name),
  );

  const change = (
    method: 'POST' | 'PUT' | 'DELETE',
    url: string,
    { query, ...schema }: { readonly summary: string; readonly body?: object; readonly query?: object },
    plan: (cluster: ConnectCluster, name: string, request: FastifyRequest<Route>) => Promise<Plan>,
  ): void =>
    void app.route<Route>({
      method,
      url,
      config: { access: 'change' },
      bodyLimit: BODY_BYTES_MAX,
      schema: { tags, ...schema, querystring: { type: 'object', properties: { ...dryRunQuery, ...query } } },
      preValidation: async ({ body }) => refuseInexact(body),
      async handler(request): Promise<Preview> {
        // A closed socket no longer has an address.
        const actor = { ...actorOf(request), via: 'http', clientId: null, forwardedFor: null } as const;
        const cluster = clusterOf(request);
        const name = request.params.name ?? (request.body as Save).name;
        const planned = await plan(cluster, name, request);
        request.changeSummary = planned.summary;
        if (!request.query.dryRun) await applyAudited(request, actor, `${cluster.name}/${name}`, planned);
        return planned.preview;
      },
    });
  change(
    'POST',
    `${CLUSTER}/connectors`,
    { summary: 'Validate and create a connector', body: createBody },
    (cluster, _, { body }) => planCreate(cluster, body as Save),
  );
  change(
    'PUT',
    CONNECTOR,
    { summary: 'Validate and replace the settings of a connector', body: editBody },
    (cluster, name, { body }) => planEdit(cluster, { ...(body as Save), name }),
  );
  change('POST', `${CONNECTOR}/pause`, { summary: 'Pause a connector' }, planPause);
  change('POST', `${CONNECTOR}/resume`, { summary: 'Resume a paused or stopped connector' }, planResume);
  change(
    'POST',
    `${CONNECTOR}/restart`,
    { summary: 'Restart a connector and its tasks', query: restartQuery },
    (cluster, name, { query }) => planRestart(cluster, name, query),
  );
  change('DELETE', CONNECTOR, { summary: 'Delete a connector' }, planDelete);
}

/** Applies a plan, and adds it to the audit unless it was refused. */
async function applyAudited({ services }: FastifyRequest, actor: AuditActor, name: string, plan: Plan): Promise<void> {
  const record = async (isUncertain: boolean): Promise<void> => {
    const { action, values = [] } = plan;
    const changes: AuditChange[] = [{ kind: 'connector', name, action, values, isUncertain }];
    await services.host.ownNode.ask('recordChanges', { actor, changes }).catch((error: unknown) => {
      services.logger.warn({ err: error, ...actor, changes }, 'cannot add a change of a connector to the audit');
    });
  };
  try {
    await plan.apply();
  } catch (error) {
    if (error instanceof UnansweredChange) await record(true);
    throw error;
  }
  await record(false);
}

/**
 * Validation turns numbers and booleans into text, as a worker does. It would also accept null, and numbers that have
 * lost digits.
 */
function refuseInexact(body: unknown): void {
  for (const [name, value] of Object.entries((body as { readonly config?: object } | null)?.config ?? {}))
    if (typeof value === 'object' || (typeof value === 'number' && !Number.isSafeInteger(value)))
      throw new HttpError(400, `the value of ${name} must be text in quotes`);
}

function clusterOf({ services, params }: FastifyRequest<Route>): ConnectCluster {
  const cluster = clustersOf(services.host).get(params.cluster);
  if (cluster === undefined) throw new HttpError(404, `connect.workers names no Connect cluster ${params.cluster}`);
  return cluster;
}
