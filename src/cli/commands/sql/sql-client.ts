import { formatAddress } from '../../../base/index.ts';
import { describeSettings, type KafkaClient, ResourceType } from '../../../client/index.ts';
import { CommandError, InterruptedError } from '../../failure.ts';
import { terminal } from '../../output/terminal.ts';

/** From the Kafka port to that of the console, if that is not set. */
const SEARCH_PORT_DISTANCE = 2_000;

export interface SqlColumn {
  readonly name: string;
  readonly type: string;
}

/** A line of the answer in the format `events`. */
interface SqlEvent {
  readonly columns?: readonly SqlColumn[];
  readonly rows?: readonly (readonly (string | null)[])[];
  readonly progress?: {
    readonly scanned_records: number;
    readonly scanned_bytes: number;
    readonly total_records: number;
  };
  readonly end?: { readonly row_count: number; readonly truncated: boolean; readonly execution_time_ms: number };
  readonly error?: SqlProblem;
}

interface SqlProblem {
  readonly error: string;
  readonly position?: number;
  readonly hint?: string;
}

export interface SqlRequest {
  readonly query: string;
  readonly limit?: number | undefined;
  readonly timeout_secs?: number | undefined;
}

/** Where the brokers have their console, which answers queries. Throws CommandError if none has one. */
export async function sqlAddress(client: KafkaClient): Promise<string> {
  const { brokers } = await client.metadata([]);
  const reasons: string[] = [];
  for (const { nodeId, host } of brokers) {
    const resource = { resourceType: ResourceType.Broker, resourceName: String(nodeId) };
    const [settings] = await describeSettings(client, [resource], ['search.port', 'kafka.port']);
    const values = new Map(settings!.map(({ name, value }) => [name, value]));
    const kafkaPort = Number(values.get('kafka.port') ?? 0);
    const port = Number(values.get('search.port') ?? (kafkaPort > 0 ? kafkaPort + SEARCH_PORT_DISTANCE : -1));
    if (port <= 0) {
      reasons.push(`node ${nodeId} has no search.port`);
      continue;
    }
    const url = `http://${formatAddress(host, port)}`;
    const reason = await fetch(`${url}/health`, { signal: AbortSignal.timeout(10_000) }).then(
      () => undefined,
      (error: Error) => `${url} does not answer (${(error.cause as Error | undefined)?.message ?? error.message})`,
    );
    if (reason === undefined) return url;
    reasons.push(reason);
  }
  throw new CommandError(`SQL needs the console of a Chronik node: ${reasons.join('; ')}`);
}

/** Runs a query and returns the answer in a format of the server. Throws CommandError. */
export async function postQuery(url: string, request: SqlRequest, format: string): Promise<Response> {
  const { interrupted } = terminal();
  const response = await fetch(`${url}/_sql`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ ...request, format }),
    ...(interrupted === undefined ? {} : { signal: interrupted }),
  }).catch((error: Error) => {
    if (interrupted?.aborted === true) throw new InterruptedError('interrupted');
    throw new CommandError(`${url} does not answer (${(error.cause as Error | undefined)?.message ?? error.message})`);
  });
  if (response.ok) return response;
  const problem = (await response.json().catch(() => undefined)) as SqlProblem | undefined;
  throw problemError(request.query, problem ?? { error: `${url} answers ${response.status}` });
}

/** Runs a query and tells what happens, until its end. Throws CommandError. */
export async function* queryEvents(url: string, request: SqlRequest): AsyncGenerator<SqlEvent, void> {
  const response = await postQuery(url, request, 'events');
  let rest = '';
  const decoder = new TextDecoder();
  for await (const piece of response.body!) {
    const lines = (rest + decoder.decode(piece, { stream: true })).split('\n');
    rest = lines.pop()!;
    for (const line of lines) {
      const event = JSON.parse(line) as SqlEvent;
      if (event.error !== undefined) throw problemError(request.query, event.error);
      yield event;
      if (event.end !== undefined) return;
    }
  }
  throw new CommandError(`${url} has ended the answer too early`);
}

/** With the line of the query where the mistake is, and a mark below it. */
function problemError(query: string, { error, position, hint }: SqlProblem): CommandError {
  const lines = [error];
  if (position !== undefined) {
    const start = query.lastIndexOf('\n', position - 1) + 1;
    const end = query.indexOf('\n', position);
    lines.push(`  ${query.slice(start, end < 0 ? undefined : end)}`, `  ${' '.repeat(position - start)}^`);
  }
  if (hint !== undefined) lines.push(hint);
  return new CommandError(lines.join('\n'));
}
