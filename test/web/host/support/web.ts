import assert from 'node:assert/strict';
import { silentLogger } from '../../../../src/base/index.ts';
import { Chronik, type ChronikOptions, startServer } from '../../../../src/server/index.ts';
import { serverOptions } from '../../../../src/server/options.ts';
import type { LocalNode, MakeWebModule, NodeFacts, NodeQuestions, WebServices } from '../../../../src/web/api/index.ts';
import { createServices, WebServer } from '../../../../src/web/host/index.ts';

const USUAL_ANSWERS = {
  linksOfTopics: () => [],
  icebergTroubles: () => [],
  vectorTroubles: () => [],
  closedTopics: () => [],
  emptiedGroups: () => [],
  analyzer: () => 'standard',
  timeFields: () => [],
  documentIds: () => null,
  setups: () => null,
  savedViews: () => [],
  topicTimes: () => [],
  unsearchableTopics: (topics: string[]) => topics,
};

/** A server in memory with the web server beside it, in this process. */
export interface TestWeb extends AsyncDisposable {
  readonly chronik: Chronik;
  readonly services: WebServices;
  /** Where the web server listens, without a slash at the end. */
  readonly url: string;
  /** Sends a request, with `body` as JSON, and reads the answer as JSON. */
  request(
    path: string,
    options?: { method?: string; body?: unknown; headers?: Record<string, string> },
  ): Promise<Answer>;
}

export type ServedWeb = Omit<TestWeb, 'chronik'>;

export interface Answer {
  readonly status: number;
  readonly headers: Headers;
  // biome-ignore lint/suspicious/noExplicitAny: tests look into it
  readonly body: any;
}

/** For tests of routes that are never carried out: there is no server behind them. */
export function lonelyServices(): WebServices {
  const facts: NodeFacts = {
    nodeId: 1,
    clusterId: 'none',
    kafka: { host: '127.0.0.1', port: 1 },
    advertisedHost: 'kafka-1',
    dataDir: null,
    metricsPort: null,
    settings: [],
  };
  return createServices({ facts, ask: () => Promise.reject(new Error('there is no server')) }, silentLogger);
}

/** `facts` replaces what the web process would be told about its server; `answers` are those to its questions. */
export async function startWeb(
  modules: readonly MakeWebModule[],
  options: ChronikOptions = {},
  facts: Partial<NodeFacts> = {},
  answers: { readonly [Name in keyof NodeQuestions]?: (question: never) => NodeQuestions[Name]['answer'] } = {},
): Promise<TestWeb> {
  const chronik = await Chronik.start(options);
  const node: LocalNode = {
    facts: {
      nodeId: chronik.nodeId,
      clusterId: chronik.clusterId,
      kafka: { host: '127.0.0.1', port: chronik.port },
      advertisedHost: '127.0.0.1',
      dataDir: null,
      metricsPort: null,
      settings: [],
      ...facts,
    },
    ask: async (name, question) => {
      const answer = ({ ...USUAL_ANSWERS, ...answers } as typeof answers)[name];
      if (answer === undefined) throw new Error(`a test has no answer to ${name}`);
      return answer(question as never);
    },
  };
  return { chronik, ...(await serve(node, modules, () => chronik.stop())) };
}

/** As `startWeb`, but the server itself answers the questions of the web process. */
export async function startAnsweredWeb(
  modules: readonly MakeWebModule[],
  options: ChronikOptions = {},
): Promise<ServedWeb> {
  const server = await startServer(serverOptions(options), {
    logger: silentLogger,
    inMemory: true,
    onFatal: assert.fail,
  });
  await server.createTopics(options.topics ?? []);
  const { nodeId, clusterId } = server;
  const kafka = { host: '127.0.0.1', port: server.kafka.port };
  const facts = { ...lonelyServices().host.facts, nodeId, clusterId, kafka };
  return serve({ facts, ask: async (name, question) => server.answers[name](question) }, modules, () => server.stop());
}

async function serve(
  node: LocalNode,
  modules: readonly MakeWebModule[],
  stop: () => Promise<void>,
): Promise<ServedWeb> {
  const services = createServices(node, silentLogger);
  const web = await WebServer.create(services, modules);
  const url = await web.app.listen({ host: '127.0.0.1', port: 0 });
  return {
    services,
    url,
    async request(path, { method = 'GET', body, headers = {} } = {}) {
      const response = await fetch(`${url}${path}`, {
        method,
        headers: { ...(body === undefined ? {} : { 'content-type': 'application/json' }), ...headers },
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      });
      const text = await response.text();
      const isJson = response.headers.get('content-type')?.includes('json') === true;
      return { status: response.status, headers: response.headers, body: isJson ? JSON.parse(text) : text };
    },
    async [Symbol.asyncDispose]() {
      await web.close();
      services.kafka.close();
      await stop();
    },
  };
}
