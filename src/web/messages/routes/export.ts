import { Readable } from 'node:stream';
import type { FastifyInstance } from 'fastify';
import { HttpError } from '../../../base/index.ts';
import type { RecordSides } from '../../../decoding/index.ts';
import { disconnectSignal, onClose } from '../../api/index.ts';
import { gapError, heldIn, type ScanRange, scanSource } from '../../scan/index.ts';
import type { MessagesContext } from '../context.ts';
import { CSV_HEADING, recordCsv } from '../reading/csv.ts';
import { DeletionWatch } from '../reading/deletion-watch.ts';
import type { FoundRecord } from '../reading/found-record.ts';
import { faultsOf, foundHit, readFilter, scanMatches, unjudged } from '../reading/matches.ts';
import { mergeByTime } from '../reading/merge.ts';
import { type Place, resolvePlace } from '../reading/place.ts';
import { type DecodedRecord, decodeRecord } from '../reading/preview.ts';
import { exportJson } from '../reading/record-json.ts';
import { type RecordQuery, recordQuery, topicParams } from './record-query.ts';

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

const schema = {
  tags: ['records'],
  summary: 'Records as a file',
  description:
    'ndjson and json can be imported again, here and with `chronik produce --format json`. csv is for spreadsheets: what they would take for a formula stays text. If a record is missing after the answer has begun, the connection is closed before its end.',
  produces: Object.values(FILE_FORMATS).map(({ type }) => type),
  params: topicParams,
  querystring: {
    type: 'object',
    properties: {
      ...recordQuery,
      order: { ...recordQuery.order, description: 'which records come first. Default: the oldest' },
      limit: {
        type: 'integer',
        minimum: 1,
        description: 'the newest records, or the first ones from where the request begins; all if absent',
      },
      format: { type: 'string', enum: Object.keys(FILE_FORMATS), default: 'ndjson' },
    },
  },
};

/** Records as a file, of any length. */
export function exportRoutes(app: FastifyInstance, context: MessagesContext): void {
  app.get<{ Params: { topic: string }; Querystring: Omit<RecordQuery, 'limit'> & { limit?: number; format: string } }>(
    '/_api/topics/:topic/records/export',
    { schema },
    async ({ params: { topic }, query, services }, reply) => {
      const signal = disconnectSignal(reply);
      const { limit = Number.POSITIVE_INFINITY } = query;
      const filter = await readFilter(topic, query, context);
      const asked = await resolvePlace(services.kafka, topic, query, true);
      // A file could not say what it lacks.
      if (asked.gaps.length > 0) throw gapError(topic, asked.gaps, 'To export the others, name them with partitions=');
      const source = { ...(await scanSource(services, topic)), held: heldIn(asked.ranges) };
      const found = async function* (place: Place): AsyncGenerator<FoundRecord, void> {
        if (filter === undefined) {
          const [isNewestFirst, expected] = [place.order === 'newest', Math.min(limit, EXPECTED_MAX)];
          return yield* mergeByTime({ ...place, source, topic, isNewestFirst, expected, signal });
        }
        for await (const { hits, summaries, progress } of scanMatches(
          context,
          services,
          filter,
          place,
          limit,
          signal,
        )) {
          const [lack] = unjudged(faultsOf(summaries), progress.unreadable);
          if (lack !== undefined) throw new HttpError(422, `the export would lack records. ${lack}`);
          yield* hits.map(foundHit);
        }
      };
      // Imported newest first, a compacted topic would get the oldest value of each key.
      const isTurned = asked.order === 'newest' && query.order === undefined && query.cursor === undefined;
      const ranges = isTurned && query.limit !== undefined ? await rangesOf(found(asked), limit, asked) : asked.ranges;
      const place: Place = isTurned ? { ...asked, ranges, order: 'oldest' } : asked;
      const watch = new DeletionWatch(services.kafka, topic, place);
      const format = FILE_FORMATS[query.format]!;
      const text = async function* (): AsyncGenerator<string, void> {
        let chunk = format.before;
        let count = 0;
        for await (const record of found(place)) {
          await watch.note(record.partition, record.record.offset);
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
        await watch.end(count < limit);
        yield chunk + format.after;
      };
      // An error in the first part still gets a status and a message.
      const chunks = text();
      const first = await chunks.next();
      const file = Readable.from(chunks);
      file.unshift(first.value);
      onClose(reply, () => void chunks.return());
      reply.header('content-disposition', `attachment; filename="${topic}.${query.format}"`);
      return reply.type(`${format.type}; charset=utf-8`).send(file);
    },
  );
}

/** The parts of the partitions that hold the first `limit` of these records, which come newest first. */
async function rangesOf(records: AsyncIterable<FoundRecord>, limit: number, { ranges }: Place): Promise<ScanRange[]> {
  const starts = new Map<number, number>();
  let count = 0;
  for await (const { partition, record } of records) {
    starts.set(partition, record.offset);
    if (++count === limit) return ranges.map((range) => ({ ...range, from: starts.get(range.partition) ?? range.to }));
  }
  return [...ranges];
}
