import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { checkJsonLimits, HttpError, LongSteps, ProtobufError } from '../../../base/index.ts';
import { type MakeWebModule, requestUtf8, statusOf, unpacked, type WebHost } from '../../api/index.ts';
import { BODY_BYTES_MAX, Delivery } from '../delivery.ts';
import { jsonLogs } from './json.ts';
import { logJson, type ReadLog, timeMsOf } from './log-record.ts';
import { protobufAnswer, protobufLogs, protobufStatus } from './protobuf.ts';

type Request = FastifyRequest<{ Body: Buffer | undefined }>;

const PROTOBUF = 'application/x-protobuf';
const TOPIC_HEADER = 'x-chronik-topic';
const DEFAULT_TOPIC = 'otel-logs';
/** Memory for a record besides its value. */
const RECORD_BYTES = 64;

/** OpenTelemetry's protocol over HTTP, for logs. */
export const otlpModule: MakeWebModule = (host) => ({ routes: (app) => otlpRoutes(app, host) });

function otlpRoutes(app: FastifyInstance, { logger }: WebHost): void {
  app.removeAllContentTypeParsers();
  app.addContentTypeParser('*', { parseAs: 'buffer' }, async (_: FastifyRequest, bytes: Buffer) => bytes);
  app.addHook('preParsing', unpacked);
  app.setErrorHandler((error: Error, request, reply) => {
    const status = statusOf(error);
    if (status === 500) logger.error({ err: error, url: request.url }, 'cannot take logs');
    if (isProtobuf(request)) void reply.code(status).type(PROTOBUF).send(protobufStatus(error.message));
    else void reply.code(status).send({ message: error.message });
  });
  const [tags, bodyLimit] = [['records'], BODY_BYTES_MAX];
  const config = { access: 'change', checksBody: true, takesBytes: true, takesLogs: true } as const;
  const schema = {
    tags,
    summary: 'Takes logs from OpenTelemetry (OTLP)',
    description: `Each log record becomes a record of the topic ${DEFAULT_TOPIC}, or of the one in the header ${TOPIC_HEADER}.`,
    consumes: [PROTOBUF, 'application/json'],
  };
  app.post('/v1/logs', { bodyLimit, schema, config }, (request: Request, reply) =>
    request.keepMemory(takeLogs(request, reply)),
  );
  for (const signal of ['traces', 'metrics'])
    app.post(
      `/v1/${signal}`,
      { bodyLimit, schema: { tags, summary: 'Refused', hide: true }, config: { ...config, access: 'read' } },
      async () => {
        const variable = `OTEL_${signal.toUpperCase()}_EXPORTER`;
        throw new HttpError(400, `Chronik takes logs, but no ${signal}: send them elsewhere, or set ${variable}=none`);
      },
    );
}

async function takeLogs(request: Request, reply: FastifyReply): Promise<object> {
  const topic = String(request.headers[TOPIC_HEADER] ?? DEFAULT_TOPIC);
  if (!/^[\w.-]{1,249}$/.test(topic)) throw new HttpError(400, `the header ${TOPIC_HEADER} must name one topic`);
  const steps = new LongSteps();
  let delivery: Delivery | undefined;
  let [rejected, reason] = [0, ''];
  const reject = ({ message }: Error): void => {
    if (rejected++ === 0) reason = message;
  };
  for (const { record, origin } of logsOf(request)) {
    if (steps.isOver) await steps.next();
    request.reserveMemory(RECORD_BYTES);
    if (record instanceof Error) {
      reject(record);
      continue;
    }
    delivery ??= await Delivery.open(reply, topic);
    const { times } = delivery;
    const value = Buffer.from(logJson(record, origin, times.arrivalMs));
    request.reserveMemory(value.length);
    delivery.add({ value, timestamp: times.timestampOf(timeMsOf(record, times.arrivalMs)) });
  }
  for (const outcome of (await delivery?.send()) ?? []) if (outcome instanceof Error) reject(outcome);
  if (!isProtobuf(request))
    return rejected === 0 ? {} : { partialSuccess: { rejectedLogRecords: String(rejected), errorMessage: reason } };
  void reply.type(PROTOBUF);
  return protobufAnswer(rejected, reason);
}

function isProtobuf({ headers }: FastifyRequest): boolean {
  return headers['content-type']?.startsWith(PROTOBUF) === true;
}

function* logsOf(request: Request): Generator<ReadLog, void> {
  const { body = Buffer.alloc(0), headers, reserveMemory } = request;
  const type = headers['content-type'] ?? '';
  try {
    if (isProtobuf(request)) return yield* protobufLogs(body);
    if (!type.startsWith('application/json'))
      throw new HttpError(
        415,
        `the content type must be ${PROTOBUF} or application/json; OTLP over gRPC is not supported`,
      );
    const text = requestUtf8(body, type).toString();
    reserveMemory(checkJsonLimits(text));
    yield* jsonLogs(text);
  } catch (error) {
    if (!(error instanceof ProtobufError || error instanceof SyntaxError)) throw error;
    throw new HttpError(400, `the body is no ExportLogsServiceRequest: ${error.message}`);
  }
}
