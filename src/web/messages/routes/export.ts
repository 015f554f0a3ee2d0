import { Readable } from 'node:stream';
import type { FastifyInstance } from 'fastify';
import type { RecordSides } from '../../../decoding/index.ts';
import { disconnectSignal } from '../../api/index.ts';
import { gapError, scanSource } from '../../scan/index.ts';
import type { MessagesContext } from '../context.ts';
import { CSV_HEADING, recordCsv } from '../reading/csv.ts';
import type { FoundRecord } from '../reading/found-record.ts';
import { foundHit, readFilter, scanMatches } from '../reading/matches.ts';
import { mergeByTime } from '../reading/merge.ts';
import { resolvePlace } from '../reading/place.ts';
import { type DecodedRecord, decodeRecord } from '../reading/preview.ts';
import { exportJson } from '../reading/record-json.ts';
import { type RecordQuery, recordQuery, topicParams } from './record-query.ts';

const LIMIT_MAX = 10_000_000;
/** Read ahead from each partition. */
const EXPECTED_MAX = 1_000;
/** Written at once. */
const CHUNK_LENGTH = 64 * 1024;

interface FileFormat {
  readonly type: string;
  readonly before: string;
  readonly after: string;
  readonly between: string;
  readonly write: (record: DecodedRecord, topic: string, sides: RecordSides) => string | Promise<string>;
}

const FILE_FORMATS: Readonly<Record<string, FileFormat>> = {
  ndjson: {
    type: 'application/x-ndjson',
    before: '',
    after: '',
    between: '',
    write: async (...record) => `${await exportJson(...record)}\n`,
  },
  json: { type: 'application/json', before: '[\n', after: '\n]\n', between: ',\n', write: exportJson },
  csv: { type: 'text/csv', before: CSV_HEADING, after: '', between: '', write: recordCsv },
};

/** Records as a file, of any length. */
export function exportRoutes(app: FastifyInstance, context: MessagesContext): void {
  app.get<{ Params: { topic: string }; Querystring: RecordQuery & { format: string } }>(
    '/_api/topics/:topic/records/export',
    {
      schema: {
        tags: ['records'],
        summary: 'Records as a file',
        description:
          'ndjson and json can be imported again, here and with `chronik produce --format json`. csv is for spreadsheets: what they would take for a formula stays text.',
        produces: Object.values(FILE_FORMATS).map(({ type }) => type),
        params: topicParams,
        querystring: {
          type: 'object',
          properties: {
            ...recordQuery,
            limit: { type: 'integer', minimum: 1, maximum: LIMIT_MAX, default: 10_000 },
            format: { type: 'string', enum: Object.keys(FILE_FORMATS), default: 'ndjson' },
          },
        },
      },
    },
    async ({ params: { topic }, query, services }, reply) => {
      const signal = disconnectSignal(reply);
      const { limit } = query;
      const filter = await readFilter(topic, query, context);
      const place = await resolvePlace(services.kafka, topic, query);
      // A file could not say what it lacks.
      if (place.gaps.length > 0) throw gapError(topic, place.gaps, 'To export the others, name them with partitions=');
      const isNewestFirst = place.order === 'newest';
      const expected = Math.min(limit, EXPECTED_MAX);
      const found = async function* (): AsyncGenerator<FoundRecord, void> {
        if (filter === undefined) yield* mergeByTime({ ...place, source, topic, isNewestFirst, expected, signal });
        else
          for await (const { hits } of scanMatches(context, services, filter, place, limit, signal))
            yield* hits.map(foundHit);
      };
      const source = await scanSource(services, topic);
      const format = FILE_FORMATS[query.format]!;
      const text = async function* (): AsyncGenerator<string, void> {
        let chunk = format.before;
        let count = 0;
        for await (const record of found()) {
          chunk +=
            (count === 0 ? '' : format.between) +
            (await format.write(
              await decodeRecord(context.sides.forTopic(topic).decoder, record, query, false),
              topic,
              context.sides.forTopic(topic),
            ));
          if (++count === limit) break;
          if (chunk.length < CHUNK_LENGTH) continue;
          yield chunk;
          chunk = '';
        }
        yield chunk + format.after;
      };
      reply.header('content-disposition', `attachment; filename="${topic}.${query.format}"`);
      return reply.type(`${format.type}; charset=utf-8`).send(Readable.from(text()));
    },
  );
}
