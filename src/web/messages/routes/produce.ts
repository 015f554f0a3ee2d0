import type { FastifyInstance } from 'fastify';
import { HttpError } from '../../api/index.ts';
import { parseJson } from '../../decoding/index.ts';
import type { MessagesContext } from '../context.ts';
import { type OutgoingRecord, readInputRecord } from '../writing/input-record.ts';
import { send } from '../writing/send.ts';
import { textLines } from '../writing/text-lines.ts';
import { topicParams } from './record-query.ts';
import { sentRecordSchema } from './record-schema.ts';

/** Of an imported file. Larger ones are for `chronik produce`, which does not keep them in memory. */
const FILE_BYTES_MAX = 64 * 1024 * 1024;

const offsets = {
  type: 'array',
  description: 'where each record is, in the order of the request',
  items: { type: 'object', properties: { partition: { type: 'integer' }, offset: { type: 'integer' } } },
} as const;

type Body = { readonly lines: Buffer } | { readonly json: unknown };

/** Sends records. */
export function produceRoutes(app: FastifyInstance, { services, encoder }: MessagesContext): void {
  // JSON.parse would change large numbers.
  app.removeContentTypeParser(['application/json', 'text/plain']);
  app.addContentTypeParser('*', { parseAs: 'buffer', bodyLimit: FILE_BYTES_MAX }, (request, bytes, done) => {
    const type = request.headers['content-type'] ?? '';
    // What curl says of any data, unless it is told better.
    const isForm = type.startsWith('application/x-www-form-urlencoded');
    if (!isForm && !/^application\/(.+\+)?json\b/.test(type)) return done(null, { lines: bytes });
    try {
      done(null, { json: parseJson(bytes.toString('utf8')) });
    } catch (error) {
      if (isForm) done(null, { lines: bytes });
      else done(new HttpError(400, `the request is no JSON: ${(error as Error).message}`));
    }
  });

  app.post<{ Params: { topic: string }; Body: Body | null; Querystring: { check: boolean } }>(
    '/_api/topics/:topic/records',
    {
      bodyLimit: FILE_BYTES_MAX,
      config: { access: 'change' },
      schema: {
        tags: ['records'],
        summary: 'Sends records',
        description:
          'The body is {"records":[…]}, a single record, or a file with one record a line, which may have a byte-order mark, UTF-16 and Windows line ends. Nothing is sent if one of them is wrong.',
        consumes: ['application/json', 'application/x-ndjson'],
        body: { type: 'object', properties: { records: { type: 'array', items: sentRecordSchema } } },
        response: { 200: { type: 'object', properties: { offsets } } },
        params: topicParams,
        querystring: {
          type: 'object',
          properties: { check: { type: 'boolean', default: false, description: 'only checks the records' } },
        },
      },
    },
    async ({ params: { topic }, body, query }) => {
      if (body === null || body === undefined) throw new HttpError(400, 'the request has no records');
      const { records, placeOf } = await readBody(body, (json, place) => readInputRecord(json, topic, encoder, place));
      if (records.length === 0) throw new HttpError(400, 'the request has no records');
      if (query.check) return { count: records.length };
      return { offsets: await send(services.kafka, topic, records, placeOf) };
    },
  );
}

type Read = (json: unknown, place: string) => Promise<OutgoingRecord>;

async function readBody(
  body: Body,
  read: Read,
): Promise<{ readonly records: OutgoingRecord[]; readonly placeOf: (index: number) => string }> {
  const records: OutgoingRecord[] = [];
  if ('lines' in body) {
    const lines = textLines(body.lines);
    for (const { number, text } of lines) {
      const place = `line ${number}: `;
      let json: unknown;
      try {
        json = parseJson(text);
      } catch (error) {
        throw new HttpError(400, `${place}this is no JSON: ${(error as Error).message}`);
      }
      records.push(await read(json, place));
    }
    return { records, placeOf: (index) => `line ${lines[index]!.number}: ` };
  }
  const { json } = body;
  const list = Array.isArray(json) ? json : (json as { readonly records?: unknown } | null)?.records;
  if (list === undefined) return { records: [await read(json, '')], placeOf: () => '' };
  if (!Array.isArray(list)) throw new HttpError(400, 'records must be an array');
  const placeOf = (index: number): string => (list.length === 1 ? '' : `record ${index + 1}: `);
  for (const [index, each] of list.entries()) records.push(await read(each, placeOf(index)));
  return { records, placeOf };
}
