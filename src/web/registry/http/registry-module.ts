import { timingSafeEqual } from 'node:crypto';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { version } from '../../../base/index.ts';
import { KafkaError } from '../../../client/index.ts';
import { checkJsonLimits, type MakeWebModule, statusOf, type WebHost } from '../../api/index.ts';
import { RegistryError } from '../errors.ts';
import { consoleRoutes } from './console-routes.ts';
import { registryOf } from './requests.ts';
import { describe } from './route-schemas.ts';
import { schemaRoutes } from './schema-routes.ts';
import { settingRoutes } from './setting-routes.ts';
import { subjectRoutes } from './subject-routes.ts';

const MEDIA_TYPE = 'application/vnd.schemaregistry.v1+json';
/** Routes that tell nothing about schemas, and so need no permission. */
const WITHOUT_SCHEMAS = /^(\/contexts\/:context)?\/(schemas\/types|v1\/metadata\/\w+)$/;

/** Confluent's HTTP interface to the schema registry. */
export const registryModule: MakeWebModule = (host) => ({
  async routes(app) {
    const { config, facts } = host;
    if (!config.boolean('schema.registry.enabled')) return;
    prepare(app, host);
    if (facts.login !== undefined)
      app.addHook('onRequest', async (request) => {
        if (!WITHOUT_SCHEMAS.test(request.routeOptions.url ?? ''))
          await registryOf(request).authorize(config.string('kafkastore.topic'));
      });
    const routes = async (scope: FastifyInstance): Promise<void> => {
      subjectRoutes(scope);
      schemaRoutes(scope);
      settingRoutes(scope);
    };
    await app.register(routes);
    // The same for one context: /contexts/.sales/subjects.
    await app.register(routes, { prefix: '/contexts/:context' });
    metadataRoutes(app, host);
    consoleRoutes(app);
  },
});

function metadataRoutes(app: FastifyInstance, { facts }: WebHost): void {
  app.get('/contexts', describe('List the contexts'), async (request) =>
    (await registryOf(request).store.read()).contexts(),
  );
  app.get('/v1/metadata/id', describe('Tell which cluster the schemas belong to'), async () => {
    const clusters = { 'kafka-cluster': facts.clusterId, 'schema-registry-cluster': 'schema-registry' };
    return { id: '', scope: { path: [], clusters } };
  });
  app.get('/v1/metadata/version', describe('Tell the version of the registry'), async () => ({
    version: version(),
    commitId: '',
  }));
}

function prepare(app: FastifyInstance, { config, facts, logger }: WebHost): void {
  const parse = app.getDefaultJsonParser('error', 'error');
  app.removeContentTypeParser('application/json');
  app.addContentTypeParser(
    /^application\/(json|.+\+json|octet-stream)/,
    { parseAs: 'string' },
    (request, body, done) => {
      // Some clients name a type also where they send nothing.
      if (body === '') return done(null, undefined);
      try {
        request.reserveMemory(checkJsonLimits(String(body)));
      } catch (error) {
        return done(error as Error);
      }
      parse(request, String(body), done);
    },
  );
  app.addHook('onRequest', async (request, reply) => {
    // Clients that ask for plain JSON get it under that name.
    const accepted = String(request.headers.accept ?? '');
    const isPlain = accepted.includes('application/json') && !accepted.includes('schemaregistry');
    void reply.type(isPlain ? 'application/json' : MEDIA_TYPE);
    // A request has only one name and password, so logins of Kafka users replace those of the registry.
    if (facts.login === undefined && config.boolean('schema.registry.auth.enabled'))
      checkUser(request, reply, config.list('schema.registry.users'));
  });
  app.setErrorHandler((error: Error, request, reply) => {
    // The ACLs of the schemas' topic apply to the registry.
    const isRefused = error instanceof KafkaError && statusOf(error) === 403;
    const status = error instanceof KafkaError && !isRefused ? 500 : statusOf(error);
    if (status === 500) logger.warn({ err: error, url: request.url }, 'the schema registry cannot answer a request');
    const errorCode =
      error instanceof RegistryError ? error.errorCode : status === 500 ? 50001 : isRefused ? 40301 : status;
    const message =
      error instanceof KafkaError ? `The topic of the schemas cannot be used: ${error.message}` : error.message;
    void reply.code(status).send({ error_code: errorCode, message });
  });
}

/** Basic authentication, with `name:password` for each user. */
function checkUser({ headers }: FastifyRequest, reply: FastifyReply, users: readonly string[]): void {
  const given = Buffer.from(/^Basic (.+)$/i.exec(headers.authorization ?? '')?.[1] ?? '', 'base64');
  const isKnown = users
    .map((user) => Buffer.from(user))
    .filter((user) => user.length === given.length && timingSafeEqual(user, given));
  if (isKnown.length > 0) return;
  void reply.header('www-authenticate', 'Basic realm="schema registry", charset="UTF-8"');
  throw new RegistryError(401, 'The schema registry needs a user and password');
}
