import { Readable } from 'node:stream';
import { formatAddress, httpRequest } from '../../base/index.ts';
import {
  accessTokenOf,
  type ClientLogin,
  type ConnectionSecurity,
  describeSettings,
  type KafkaClient,
  KafkaError,
  ResourceType,
  tlsFailure,
} from '../../client/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { CommandError } from '../failure.ts';

/** Default ports, relative to the Kafka port. */
const DISTANCES = { 'metrics.port': 1_000, 'search.port': 2_000 } as const;
/** Timeout for the first request, which starts the node's web process; that is slow on a busy machine. */
const START_MS_MAX = 30_000;
const PROTOCOLS = 'listener.security.protocol.map';

/**
 * Finds an HTTP port of a node; 0 or less if it has none. For a user who may not read broker settings, returns the
 * default port without `protocols`.
 */
export async function httpPortOf(
  client: KafkaClient,
  { nodeId, port: brokerPort }: { readonly nodeId: number; readonly port: number },
  setting: keyof typeof DISTANCES,
): Promise<{ readonly port: number; readonly protocols?: string }> {
  try {
    const resource = { resourceType: ResourceType.Broker, resourceName: String(nodeId) };
    const [settings] = await describeSettings(client, [resource], [setting, 'kafka.port', PROTOCOLS]);
    const values = new Map(settings!.map(({ name, value }) => [name, value]));
    const kafkaPort = Number(values.get('kafka.port') ?? 0);
    const port = Number(values.get(setting) ?? (kafkaPort > 0 ? kafkaPort + DISTANCES[setting] : -1));
    return { port, protocols: values.get(PROTOCOLS) ?? '' };
  } catch (error) {
    if (!(error instanceof KafkaError && error.is(ErrorCode.CLUSTER_AUTHORIZATION_FAILED))) throw error;
    return { port: brokerPort + DISTANCES[setting] };
  }
}

/**
 * Returns the console's URL. Throws CommandError if no node has a console; `purpose` and `option`, which overrides the
 * URL, appear in the message.
 */
export async function consoleAddress(
  client: KafkaClient,
  { tls }: ConnectionSecurity = {},
  purpose: string,
  option: string,
  deadline?: AbortSignal,
): Promise<string> {
  const { brokers } = await client.metadata([]);
  const reasons = new Set<string>();
  for (const broker of brokers) {
    const { port, protocols } = await httpPortOf(client, broker, 'search.port');
    if (port <= 0) reasons.add(`node ${broker.nodeId} has no search.port`);
    // The console uses the protocol of one listener, which may differ from this client's.
    for (const scheme of port <= 0 ? [] : tls === undefined ? ['http'] : ['https', 'http']) {
      const url = `${scheme}://${formatAddress(broker.host, port)}`;
      try {
        const signal = deadline ?? AbortSignal.timeout(START_MS_MAX);
        await (await askNode(`${url}/health`, tls === undefined ? {} : { tls }, { signal })).body?.cancel();
        return url;
      } catch (error) {
        reasons.add((error as Error).message);
      }
    }
    if (protocols === undefined)
      reasons.add(`another port than the usual one needs ${option}, or DescribeConfigs on the cluster`);
  }
  throw new CommandError(`${purpose} needs the console of a Chronik node: ${[...reasons].join('; ')}`);
}

export interface NodeRequest {
  readonly json?: object;
  readonly method?: 'PUT' | 'DELETE';
  readonly signal?: AbortSignal | undefined;
}

/**
 * Like `fetch`, with the command's certificates and credentials. Sends a POST if `json` is given. Throws CommandError
 * if there is no response.
 */
export async function askNode(
  url: string,
  { tls, login }: ConnectionSecurity = {},
  { json, method, signal }: NodeRequest = {},
): Promise<Response> {
  // Never send credentials over plain HTTP if the user has configured TLS.
  const isSafe = url.startsWith('https:') || tls === undefined;
  const mayLogIn = login !== undefined && isSafe && !(login.mechanism === 'OAUTHBEARER' && login.isIam);
  const headers = {
    ...(mayLogIn ? { authorization: await authorizationOf(login, url) } : {}),
    ...(json === undefined ? {} : { 'content-type': 'application/json' }),
  };
  try {
    const response = await httpRequest(new URL(url), {
      ...tls,
      method: method ?? (json === undefined ? 'GET' : 'POST'),
      headers,
      signal,
      body: JSON.stringify(json),
    });
    const answered = Object.entries(response.headers).map(([name, value]): [string, string] => [name, String(value)]);
    return new Response(Readable.toWeb(response) as ReadableStream, {
      status: response.statusCode!,
      headers: answered,
    });
  } catch (error) {
    const { origin } = URL.parse(url) ?? { origin: url };
    const [failure, { message, code }] = [tlsFailure(error), error as NodeJS.ErrnoException];
    throw new CommandError(
      failure === undefined ? `${origin} does not answer (${message || code})` : `${origin}: ${failure}`,
    );
  }
}

async function authorizationOf(login: ClientLogin, url: string): Promise<string> {
  if (login.mechanism === 'OAUTHBEARER') return `Bearer ${await accessTokenOf(login, new URL(url).hostname)}`;
  return `Basic ${Buffer.from(`${login.user}:${login.password}`).toString('base64')}`;
}

/** Returns the reason that a node gives in plain text while its web process is down; else reads nothing. */
export async function whyUnavailable(url: string, response: Response): Promise<string | undefined> {
  if (response.status !== 503 || response.headers.get('content-type')?.startsWith('text/plain') !== true)
    return undefined;
  return `${new URL(url).origin} is unavailable; try again. ${(await response.text()).trim().slice(0, 500)}`;
}

/** The error for status 401, with the reason that the console has given. */
export function loginFailure(
  url: string,
  security: ConnectionSecurity | undefined,
  given: string | undefined,
): CommandError {
  const isUnsent = security?.tls !== undefined && url.startsWith('http:');
  const reason = isUnsent ? 'it does not encrypt, so the password was not sent' : given;
  return new CommandError(
    `the login at ${url} has failed (${reason}); the console takes the login of --command-config`,
  );
}
