import { timingSafeEqual } from 'node:crypto';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { checkJsonLimits, version } from '../../../base/index.ts';
import { KafkaError } from '../../../client/index.ts';
import { configureRoutes, type MakeWebModule, statusOf, type WebHost } from '../../api/index.ts';
import { deleteContext } from '../deletion.ts';
import { RegistryError } from '../errors.ts';
import { answers } from './answer-schemas.ts';
import { compatibilityRoutes } from './compatibility-routes.ts';
import { consoleRoutes } from './console-routes.ts';
import { page, parameter, queryOf, registryOf } from './requests.ts';
import { describe, paging, text } from './route-schemas.ts';
import { schemaRoutes } from './schema-routes.ts';
import { settingRoutes } from './setting-routes.ts';
import { subjectRoutes } from './subject-routes.ts';
import { versionRoutes } from './version-routes.ts';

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
      // As Confluent's registry does; its clients send the options of newer releases to older ones.
      configureRoutes(scope, { ignoresUnknown: true });
      subjectRoutes(scope);
      versionRoutes(scope);
      compatibilityRoutes(scope);
      schemaRoutes(scope);
      settingRoutes(scope);
      // Clients whose address has a context ask for these there.
      metadataRoutes(scope, host);
    };
    await app.register(routes);
    // The same for one context: /contexts/.sales/subjects.
    await app.register(routes, { prefix: '/contexts/:context' });
    contextRoutes(app);
    consoleRoutes(app);
  },
});

function contextRoutes(app: FastifyInstance): void {
  app.delete(
    '/contexts/:context',
    describe('Delete an empty context', undefined, { access: 'program' }),
    async (request, reply) => {
      await deleteContext(registryOf(request), parameter(request, 'context'));
      return reply.code(204).send();
    },
  );
}

function metadataRoutes(app: FastifyInstance, { facts }: WebHost): void {
  const contexts = { contextPrefix: text('Only contexts that begin with it, such as `.prod`.'), ...paging };
  app.get('/contexts', describe('List the contexts', answers.names, { query: contexts }), async (request) => {
    const query = queryOf(request);
    const all = (await registryOf(request).store.read()).contexts();
    return page(
      all.filter((each) => each.startsWith(String(query['contextPrefix'] ?? ''))),
      query,
    );
  });
  app.get('/v1/metadata/id', describe('Tell which cluster the schemas belong to', answers.cluster), async () => {
    const clusters = { 'kafka-cluster': facts.clusterId, 'schema-registry-cluster': 'schema-registry' };
    return { id: '', scope: { path: [], clusters } };
  });
  app.get('/v1/metadata/version', describe('Tell the version of the registry', answers.release), async () => ({
    version: version(),
    commitId: '',
  }));
  app.get('/v1/metadata/deployment', describe('Tell how the registry is deployed', answers.deployment), async () => ({
    attributes: [],
  }));
}

function prepare(app: FastifyInstance, { config, facts, logger }: WebHost): void {
  // The schemas of answers only describe them: Fastify's own serializer would drop fields that they do not name.
  app.setSerializerCompiler(() => (answer) => JSON.stringify(answer));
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
      request.registryUser = checkUser(request, reply, config.list('schema.registry.users'));
  });
  app.setErrorHandler((error: Error, request, reply) => {
    // The ACLs of the schemas' topic apply to the registry.
    const isRefused = error instanceof KafkaError && statusOf(error) === 403;
    const status = error instanceof KafkaError && !isRefused ? 500 : statusOf(error);
    if (status === 500) logger.warn({ err: error, url: request.url }, 'the schema registry cannot answer a request');
    const errorCode =
      error instanceof RegistryError ? error.errorCode : status === 500 ? 50001 : isRefused ? 40301 : status;
    // Reading is checked first, with a sentence of its own.
    const reason =
      isRefused && !error.message.includes(' needs ')
        ? `this needs Write on the topic ${config.string('kafkastore.topic')}, and Create until it exists`
        : error.message;
    const message = error instanceof KafkaError ? `The topic of the schemas cannot be used: ${reason}` : reason;
    void reply.code(status).send({ error_code: errorCode, message });
  });
}

/** Basic authentication, with `name:password` for each user. Returns the name. */
function checkUser({ headers }: FastifyRequest, reply: FastifyReply, users: readonly string[]): string {
  const given = Buffer.from(/^Basic (.+)$/i.exec(headers.authorization ?? '')?.[1] ?? '', 'base64');
  const isKnown = users
    .map((user) => Buffer.from(user))
    .filter((user) => user.length === given.length && timingSafeEqual(user, given));
  if (isKnown.length > 0) return given.toString().split(':', 1)[0]!;
  void reply.header('www-authenticate', 'Basic realm="schema registry", charset="UTF-8"');
  throw new RegistryError(401, 'The schema registry needs a user and password');
}
