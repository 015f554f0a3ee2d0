import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { LogThrottle, namePattern, systemClock } from '../../../base/index.ts';
import { JsonText, toJson } from '../../../decoding/index.ts';
import type { WebHost } from '../../api/index.ts';
import { openTopic, type Setup, type SetupContents, type SetupKind, sharedSetups } from '../../ingest/index.ts';
import { chosenTopics, Options } from '../../search/index.ts';
import { nameProblem } from '../bulk/index-targets.ts';
import { sendJson } from '../elastic.ts';
import { addMapping, demand, install, notStored, ownerOf, uninstall, visible } from './install.ts';
import { readMapping } from './mappings.ts';
import { isOfModule, readPipeline } from './pipelines.ts';
import { readPolicy } from './policies.ts';
import { readTemplate, shownTemplate } from './templates.ts';

type Request = FastifyRequest<{ Params: { name: string }; Querystring: Readonly<Record<string, string>> }>;

/** How one kind of setup is written in Elasticsearch's API. */
interface Form<Kind extends SetupKind> {
  readonly kind: Kind;
  readonly url: string;
  read(body: unknown, name: string): SetupContents[Kind];
  show(content: SetupContents[Kind]): unknown;
  /** The answer is a list under this name, instead of an object by name. */
  readonly list?: string;
}

const tags = ['Search'];
const parameters = ['master_timeout', 'timeout', 'local', 'filter_path'];
const NAME_LENGTH_MAX = 200;

const warningLog = ({ logger }: WebHost): LogThrottle => new LogThrottle(logger, systemClock, 10, 600_000);

/** Says so in the header that Elasticsearch's clients show, and in the server's log. */
export function warnOfUnparsedLines(reply: FastifyReply, pipeline: string): string {
  const warning = `the lines for the pipeline [${pipeline.slice(0, NAME_LENGTH_MAX)}] are stored unparsed: Chronik does not run the parsers of Filebeat's modules`;
  reply.header('warning', [reply.getHeader('warning') ?? [], `299 Chronik "${warning}"`].flat());
  reply.request.services.host.shared.get(warningLog).warn({ host: reply.request.ip }, warning);
  return warning;
}

/** What log shippers ask before they send. They stop if one of these requests fails. */
export function setupRoutes(app: FastifyInstance): void {
  app.get(
    '/_license',
    { schema: { tags, summary: 'The answer that Beats and Logstash need before they send' }, config: { parameters } },
    async ({ services }) => ({ license: { uid: services.node.facts.clusterId, status: 'active', type: 'basic' } }),
  );
  app.get(
    '/_nodes/ingest',
    {
      schema: { tags, summary: "Lists no nodes, so that Filebeat's modules miss no processor" },
      config: { parameters },
    },
    async () => ({ cluster_name: 'chronik', nodes: {} }),
  );
  for (const kind of ['index_template', 'template', 'component_template'] as const)
    storedRoutes(app, {
      kind,
      url: `/_${kind}`,
      read: (body) => readTemplate(kind, body),
      show: (content) => shownTemplate(kind, content),
      ...(kind !== 'template' && { list: `${kind}s` }),
    });
  storedRoutes(app, {
    kind: 'pipeline',
    url: '/_ingest/pipeline',
    read: (body, name) => readPipeline(name, body),
    show: ({ json }) => new JsonText(json),
  });
  storedRoutes(app, {
    kind: 'policy',
    url: '/_ilm/policy',
    read: readPolicy,
    show: ({ json }) => ({ version: 1, policy: new JsonText(json) }),
  });
  app.route<{ Params: { topic: string } }>({
    method: ['PUT', 'POST'],
    url: '/:topic/_mapping',
    schema: { tags, summary: 'Declare keywords and dates of topics' },
    config: { access: 'change', parameters },
    handler: async ({ params, body, services }) => {
      const mapping = readMapping(body);
      const topics = await chosenTopics(services.kafka, params.topic, { needsTopic: true });
      await demand(
        services,
        ['Write', 'AlterConfigs'],
        topics.map(({ name }) => name!),
        [],
      );
      for (const { topicId } of topics) await addMapping(services, topicId, mapping);
      return { acknowledged: true };
    },
  });
  app.get<{ Params: { topic: string } }>(
    '/_data_stream/:topic',
    { schema: { tags, summary: 'Topics as data streams' }, config: { parameters } },
    async ({ params, services }) => ({
      data_streams: (await chosenTopics(services.kafka, params.topic)).map(({ name, topicId }) => ({
        name,
        timestamp_field: { name: '@timestamp' },
        indices: [{ index_name: name, index_uuid: topicId }],
      })),
    }),
  );
  app.put<{ Params: { topic: string } }>(
    '/_data_stream/:topic',
    {
      schema: { tags, summary: 'Create a topic for logs, unless it exists' },
      config: { access: 'change', parameters },
    },
    async ({ params, services }) => {
      const problem = nameProblem(params.topic);
      if (problem !== undefined) throw problem;
      await openTopic(services, params.topic);
      return { acknowledged: true };
    },
  );
}

function storedRoutes<Kind extends SetupKind>(app: FastifyInstance, { kind, url, read, show, list }: Form<Kind>): void {
  const noun = kind.replace('_', ' ');
  app.route({
    method: ['PUT', 'POST'],
    url: `${url}/:name`,
    schema: { tags, summary: `Store this ${noun}, or refuse what would not be applied` },
    config: { access: 'change', parameters: [...parameters, 'create', 'cause'] },
    handler: async ({ params: { name }, query, body, services }: Request, reply) => {
      const owner = await ownerOf(services);
      const options = new Options(query, kind);
      if (name.length > NAME_LENGTH_MAX || /[*,]/.test(name))
        throw options.wrong('name', `up to ${NAME_LENGTH_MAX} characters, without * and comma,`);
      const author = owner === null ? undefined : services.user;
      await install(
        services,
        { kind, name, owner, author, content: read(body, name) },
        options.boolean('create') === true,
      );
      const isUnparsed = kind === 'pipeline' && isOfModule(name);
      return { acknowledged: true, ...(isUnparsed && { warnings: [warnOfUnparsedLines(reply, name)] }) };
    },
  });
  const get = async ({ params: { name = '*' }, services }: Request, reply: FastifyReply) => {
    const owner = await ownerOf(services);
    const setups = await services.host.shared.get(sharedSetups).current();
    const tests = name.split(',').map((pattern) => namePattern(pattern));
    // An administrator's list also has those of other users.
    const listsAll = owner === null && name === '*';
    const named = setups.all
      .filter((each): each is Setup<Kind> => setups.find(kind, each.name, listsAll ? each.owner : owner) === each)
      // Filebeat then sends the pipeline of a module again, so that a changed one is checked.
      .filter((each) => tests.some((test) => test(each.name)) && !(kind === 'pipeline' && isOfModule(each.name)));
    const found = (await visible(services, named)).map((each) => [each.name, show(each.content)] as const);
    if (found.length === 0 && name !== '*') throw notStored({ kind, name });
    const listed = found.map(([each, shown]) => ({ name: each, [kind]: shown }));
    return sendJson(reply, toJson(list === undefined ? Object.fromEntries(found) : { [list]: listed }));
  };
  const schema = { tags, summary: `The applied parts of each ${noun}` };
  for (const each of [url, `${url}/:name`]) app.get(each, { schema, config: { parameters } }, get);
  app.delete(
    `${url}/:name`,
    { schema: { tags, summary: `Delete this ${noun}` }, config: { access: 'change', parameters } },
    async ({ params: { name }, services }: Request) => {
      await uninstall(services, { kind, name });
      return { acknowledged: true };
    },
  );
}
