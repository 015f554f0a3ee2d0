import { Readable } from 'node:stream';
import type { FastifyInstance } from 'fastify';
import { HttpError } from '../../../base/index.ts';
import { disconnectSignal } from '../../api/index.ts';
import type { ScanProgress } from '../../scan/index.ts';
import type { MessagesContext } from '../context.ts';
import { RequestCaveats } from '../reading/caveats.ts';
import { faultsOf, foundHit, readFilter, scanMatches } from '../reading/matches.ts';
import { cursorsAround } from '../reading/page.ts';
import { type Place, resolvePlace } from '../reading/place.ts';
import { decodeRecord } from '../reading/preview.ts';
import { recordJson } from '../reading/record-json.ts';
import { type RecordQuery, recordQuery, topicParams } from './record-query.ts';

const LIMIT_MAX = 1_000;

/** Matches as they are found. */
export function searchRoutes(app: FastifyInstance, context: MessagesContext): void {
  app.get<{ Params: { topic: string }; Querystring: RecordQuery }>(
    '/_api/topics/:topic/records/search',
    {
      schema: {
        tags: ['records'],
        summary: 'Looks for records until there are `limit` matches, and returns them as they are found',
        description:
          'The answer is one JSON object a line: {"records":[…],"progress":{…}}. `progress` has scannedRecords, totalRecords, hits and place. `faults` counts the records for which the filter throws an error, and has the first of them. `older` and `newer` are the cursors to go on. `gaps`, `warnings`, `correction` and `hints` are those of …/records. The last line has "isComplete":true. Closing the connection ends the search.',
        produces: ['application/x-ndjson'],
        params: topicParams,
        querystring: {
          type: 'object',
          properties: { ...recordQuery, limit: { type: 'integer', minimum: 1, maximum: LIMIT_MAX, default: 50 } },
        },
      },
    },
    async ({ params: { topic }, query, services }, reply) => {
      const signal = disconnectSignal(reply);
      const filter = await readFilter(topic, query, context);
      if (filter === undefined) throw new HttpError(400, 'say what to look for, with query=…, filter=… or search=…');
      const caveats = new RequestCaveats(topic, query);
      const place = await resolvePlace(services.kafka, topic, query, true);
      if (place.order === 'oldest') caveats.note(passedOpen(place));
      const form = query.values === 'text' ? 'text' : 'details';
      const options = { topic, form, lengthMax: query.maxLength } as const;
      const lines = async function* (): AsyncGenerator<string, void> {
        try {
          const found: { readonly partition: number; readonly record: { readonly offset: number } }[] = [];
          for await (const event of scanMatches(context, services, filter, place, query.limit, signal)) {
            const records: string[] = [];
            for (const hit of event.hits) {
              found.push({ partition: hit.partition, record: { offset: hit.offset } });
              records.push(
                recordJson(
                  await decodeRecord(context.sides.forTopic(topic).decoder, foundHit(hit), query, true),
                  options,
                ),
              );
            }
            if (event.isComplete)
              await caveats.noteEnd(services, event.progress.scannedRecords, found.length > 0, signal);
            const isEnd = event.isComplete && found.length < query.limit;
            const rest = {
              progress: event.progress satisfies ScanProgress,
              faults: faultsOf(event.summaries),
              ...caveats.with(place.gaps),
              ...(event.isComplete ? { isComplete: true } : {}),
              // In every line, so that a search that was stopped can go on.
              ...cursorsAround(place, found, isEnd),
            };
            yield `{"records":[${records.join(',')}],${JSON.stringify(rest).slice(1)}\n`;
          }
        } catch (error) {
          if (!signal.aborted) yield `${JSON.stringify({ records: [], error: (error as Error).message })}\n`;
        }
      };
      return reply.type('application/x-ndjson; charset=utf-8').send(Readable.from(lines(), { highWaterMark: 1 }));
    },
  );
}

/** Whoever goes on with `newer` does not get these records when they are committed. */
function passedOpen({ ranges }: Place): string[] {
  const places = ranges.flatMap(({ partition, from, held }) => {
    const span = held?.open.find(([, end]) => end > from);
    return span === undefined ? [] : [`offset ${span[0]} of partition ${partition}`];
  });
  if (places.length === 0) return [];
  const others = places.length > 1 ? ' and in other partitions' : '';
  return [
    `The search passes over an open transaction at ${places[0]}${others}. Repeat it after the commit to find its records.`,
  ];
}
