// A handler itself builds the response for an injected error: it gets the error where it asks for authorization, before
// it has done anything. So the response has the shape of a real refusal in every API and version.
import type { ApiHandler, RequestContext } from '../../api/index.ts';
import type { MetadataView } from '../../metadata/index.ts';
import { ErrorCode, Reader, Writer } from '../../protocol/index.ts';
import { GROUP_APIS, listField, type Message, split, TOPIC_APIS, type TopicTest, topicOf } from './request-subjects.ts';

export type Handler = ApiHandler<Message, unknown>;

export const ERROR_APIS = [...new Set([...TOPIC_APIS, ...GROUP_APIS, 'InitProducerId', 'EndTxn'])];

/** These APIs fail as a whole. The others fail only for the topics and partitions that the rule names. */
const UNDIVIDED = ['OffsetFetch', 'AddPartitionsToTxn', 'ShareFetch', 'ShareAcknowledge', 'OffsetDelete'];
const RESPONSE_TOPICS = ['responses', 'topics', 'results'];
const RESPONSE_PARTITIONS = ['partitionResponses', 'partitions'];
const MESSAGE = 'This error was injected by a fault rule of the test.';

export interface InjectedError {
  readonly errorCode: number;
  /** Undefined: the whole request fails. */
  readonly test: TopicTest | undefined;
  /** The work is done although the response has the error. */
  readonly isAfter: boolean;
}

/** A context that keeps the request's buffer and its place in the connection, with the given changes. */
export function changedContext(context: RequestContext, changes: Partial<RequestContext> = {}): RequestContext {
  const own: Partial<RequestContext> = { memory: undefined, letNextBegin: () => {}, ...changes };
  return new Proxy(context, {
    get(target, name) {
      if (name in own) return own[name as keyof typeof own];
      const value: unknown = Reflect.get(target, name);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}

export async function respondWithError(
  handler: Handler,
  original: RequestContext,
  request: Message,
  { errorCode, test, isAfter }: InjectedError,
  metadata: MetadataView,
): Promise<unknown> {
  const { api, access } = handler;
  const context = changedContext(original);
  const isDivided = test !== undefined && !UNDIVIDED.includes(api.name);
  const [failing = request, rest] = isDivided ? split(request, test, metadata) : [];
  if (isAfter) await handler.handle(context, failing);
  const refusing = changedContext(original, { authorize: () => errorCode, permits: () => false });
  const early = typeof access === 'function' ? access(refusing, failing) : undefined;
  const refusal = early ?? (await handler.handle(refusing, failing));
  // A Fetch request with an error does not wait for records.
  const served = rest && (await handler.handle(context, { ...rest, maxWaitMs: 0 }));
  // Produce with acks=0 has no response.
  if (refusal === undefined) return undefined;
  const failed = withError(decoded(handler, context, refusal), errorCode) as Message;
  return served === undefined ? failed : merged(decoded(handler, context, served), failed, metadata);
}

/** Handlers may return parts that are encoded already. */
export function decoded({ api }: Handler, { apiVersion }: RequestContext, response: unknown): Message {
  const writer = new Writer();
  api.writeResponse(writer, response, apiVersion);
  return api.readResponse(new Reader(writer.takeBuffer()), apiVersion) as Message;
}

/** Replaces the error codes and messages of failed authorizations. */
function withError(value: unknown, errorCode: number): unknown {
  if (Array.isArray(value)) return value.map((each) => withError(each, errorCode));
  if (typeof value !== 'object' || value === null || Buffer.isBuffer(value)) return value;
  const fields = Object.fromEntries(Object.entries(value).map(([name, each]) => [name, withError(each, errorCode)]));
  if ((fields['errorCode'] ?? ErrorCode.NONE) === ErrorCode.NONE) return fields;
  return { ...fields, errorCode, ...(fields['errorMessage'] ? { errorMessage: MESSAGE } : {}) };
}

/** Joins two responses, with one entry for each topic. */
function merged(served: Message, failed: Message, metadata: MetadataView): Message {
  const field = listField(failed, RESPONSE_TOPICS)!;
  const all = [...(served[field] as Message[]), ...(failed[field] as Message[])];
  const topics = [...Map.groupBy(all, (each) => topicOf(each, metadata) ?? each).values()].map((entries) => {
    const inner = listField(entries[0], RESPONSE_PARTITIONS);
    return inner === undefined ? entries[0] : { ...entries[0], [inner]: entries.flatMap((each) => each[inner]) };
  });
  return { ...served, [field]: topics };
}
