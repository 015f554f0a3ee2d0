import type { FastifyInstance } from 'fastify';
import { HttpError } from '../../../base/index.ts';
import type { Format } from '../../../decoding/index.ts';
import { disconnectSignal } from '../../api/index.ts';
import { beforeOpen, heldWarnings, type ScanEvent, scanSource } from '../../scan/index.ts';
import type { MessagesContext } from '../context.ts';
import { RequestCaveats } from '../reading/caveats.ts';
import { type FoundRecord, memoryBytes } from '../reading/found-record.ts';
import { faultsOf, foundHit, readFilter, scanMatches } from '../reading/matches.ts';
import { cursorsAround, PAGE_BYTES, type Page, readPage } from '../reading/page.ts';
import { type Isolation, type Place, resolvePlace } from '../reading/place.ts';
import { decodeRecord } from '../reading/preview.ts';
import { memberFields, recordJson } from '../reading/record-json.ts';
import { readRecord } from '../reading/single-record.ts';
import { type RecordQuery, recordQuery, topicParams, viewQuery } from './record-query.ts';
import { foundRecordSchema, pageSchema } from './record-schema.ts';

const LIMIT_MAX = 1_000;
const LENGTH_MAX = 200_000_000;

/** Pages of records, and single ones. */
export function recordRoutes(app: FastifyInstance, context: MessagesContext): void {
  app.get<{ Params: { topic: string }; Querystring: RecordQuery }>(
    '/_api/topics/:topic/records',
    {
      schema: {
        tags: ['records'],
        summary: 'Records of a topic, the newest first or from a place on, a page at a time',
        description:
          'The answer has `records`, and with `older` and `newer` the cursors of the pages around it. With a filter it comes when the page is full or the topic ends; …/records/search returns matches while it looks for them.',
        params: topicParams,
        querystring: {
          type: 'object',
          properties: { ...recordQuery, limit: { type: 'integer', minimum: 1, maximum: LIMIT_MAX, default: 50 } },
        },
        response: { 200: pageSchema },
      },
    },
    async ({ params: { topic }, query, services }, reply) => {
      const signal = disconnectSignal(reply);
      const filter = await readFilter(topic, query, context);
      const caveats = new RequestCaveats(topic, query);
      const asked = await resolvePlace(services.kafka, topic, query, filter !== undefined);
      // Programs follow a topic with `newer`, so it must not pass records that may still be committed.
      const place = asked.order === 'oldest' ? { ...asked, ranges: beforeOpen(asked.ranges) } : asked;
      if (asked.order === 'oldest') caveats.note(heldWarnings(topic, asked.ranges));
      const page: Page & { readonly last?: ScanEvent | undefined } =
        filter === undefined
          ? await readPage(await scanSource(services, topic), topic, place, query.limit, signal)
          : await matchingPage(scanMatches(context, services, filter, place, query.limit, signal), place, query.limit);
      await caveats.noteEnd(services, page.last?.progress.scannedRecords ?? 0, page.records.length > 0, signal);
      const form = query.values === 'text' ? 'text' : 'details';
      const options = { topic, form, lengthMax: query.maxLength } as const;
      const records: string[] = [];
      for (const found of page.records)
        records.push(
          recordJson(await decodeRecord(context.sides.forTopic(topic).decoder, found, query, true), options),
        );
      const lacks = caveats.with(place.gaps, faultsOf(page.last?.summaries), page.last?.progress.unreadable);
      const rest = JSON.stringify({ older: page.older, newer: page.newer, ...lacks });
      return reply.type('application/json; charset=utf-8').send(`{"records":[${records.join(',')}],${rest.slice(1)}`);
    },
  );

  app.get<{
    Params: { topic: string; partition: number; offset: number };
    Querystring: {
      values: 'json' | 'text';
      raw?: 'key' | 'value';
      keyFormat?: Format;
      valueFormat?: Format;
      isolation: Isolation;
    };
  }>(
    '/_api/topics/:topic/records/:partition/:offset',
    {
      schema: {
        tags: ['records'],
        summary: 'A single record, complete',
        params: {
          type: 'object',
          properties: {
            ...topicParams.properties,
            partition: { type: 'integer', minimum: 0 },
            offset: { type: 'integer', minimum: 0 },
          },
          required: ['topic', 'partition', 'offset'],
        },
        response: { 200: foundRecordSchema },
        querystring: {
          type: 'object',
          properties: {
            values: viewQuery.values,
            keyFormat: viewQuery.keyFormat,
            valueFormat: viewQuery.valueFormat,
            isolation: recordQuery.isolation,
            raw: {
              type: 'string',
              enum: ['key', 'value'],
              description: 'only the bytes of the key or value, as they are',
            },
          },
        },
      },
    },
    async ({ params: { topic, partition, offset }, query, services }, reply) => {
      const readUncommitted = query.isolation === 'read_uncommitted';
      const { record, uncommitted } = await readRecord(services.kafka, { topic, partition, offset }, readUncommitted);
      if (query.raw !== undefined) {
        const bytes = record[query.raw];
        if (bytes === null) throw new HttpError(404, `the record has no ${query.raw}`);
        const name = `${topic}-${partition}-${offset}-${query.raw}`;
        // Never as a page: the content may be anyone's.
        reply.headers({ 'x-content-type-options': 'nosniff', 'content-disposition': `attachment; filename="${name}"` });
        return reply.type('application/octet-stream').send(bytes);
      }
      const decoded = await decodeRecord(context.sides.forTopic(topic).decoder, { partition, record }, query, false);
      const form = query.values === 'text' ? 'text' : 'details';
      const options = { topic, form, lengthMax: LENGTH_MAX } as const;
      const members = await memberFields(decoded, options, context.sides.forTopic(topic));
      if (uncommitted !== undefined) members.push(`"uncommitted":"${uncommitted}"`);
      return reply.type('application/json; charset=utf-8').send(recordJson(decoded, options, members));
    },
  );
}

async function matchingPage(events: ReturnType<typeof scanMatches>, place: Place, limit: number) {
  const records: FoundRecord[] = [];
  let bytes = 0;
  let last: ScanEvent | undefined;
  for await (last of events) {
    for (const found of last.hits.map(foundHit)) {
      records.push(found);
      bytes += memoryBytes(found.record);
      if (bytes >= PAGE_BYTES) return { records, last, ...cursorsAround(place, records, false) };
    }
  }
  return { records, last, ...cursorsAround(place, records, records.length < limit) };
}
