import { z } from 'zod';
import { FORMATS } from '../../../decoding/index.ts';
import { translate } from '../../search/index.ts';
import { path } from '../routes.ts';
import { heldGap } from './held.ts';
import { name, queryInput, tool } from './tool.ts';

/** As for full-text search. Clients of MCP give up after a minute. */
const FIND_MS_MAX = 25_000;

interface Page {
  readonly records: readonly { readonly keyTruncated?: boolean; readonly valueTruncated?: boolean }[];
  readonly older?: string | null;
  readonly newer?: string;
  readonly warnings?: readonly string[];
}

interface KeyAnswer extends Partial<Page> {
  readonly record?: Page['records'][number] | null;
  readonly hasMore?: boolean;
}

interface FindLine extends Page {
  readonly progress?: {
    readonly scannedRecords: number;
    readonly totalRecords: number;
    readonly unreadable?: { readonly count: number; readonly reason: string };
  };
  readonly faults?: { readonly count: number; readonly first: unknown };
  readonly hints?: readonly string[];
  readonly isComplete?: boolean;
  readonly error?: string;
}

const format = z.enum(FORMATS).optional().describe('Recognized if absent');
const formats = { keyFormat: format, valueFormat: format };
const pageInput = {
  topic: name,
  partitions: z
    .union([z.string(), z.int().min(0), z.array(z.int().min(0)).min(1)])
    .optional()
    .describe('Such as [0, 3], or "0,3,8-11"; all if absent'),
  order: z.enum(['newest', 'oldest']).default('newest').describe('Which records come first'),
  offset: z.int().min(0).optional().describe('With order=oldest: from this offset on. With newest: before it'),
  timestamp: z.string().optional().describe('The same for a time in ISO 8601'),
  cursor: z.string().optional().describe('"next" of the previous result. Keep the other arguments'),
  limit: z.int().min(1).default(20).describe('Records to return, at most 1000'),
  maxLength: z.int().min(1).default(2_000).describe('Longer keys and values are cut'),
  ...formats,
};
type PageInput = z.output<z.ZodObject<typeof pageInput>>;

export const recordTools = [
  tool(
    'read_records',
    'Read a page of committed records of a topic. JSON, Avro, Protobuf, CBOR and MessagePack are decoded.',
    pageInput,
    async (input, routes) => {
      const address = path`/_api/topics/${input.topic}/records`;
      const query = pageQuery(input);
      const held = await heldGap(routes, input.topic, isIn(query.partitions));
      const page = await routes.get<Page>(address, query);
      const cursor = nextCursor(page, query.order);
      // A cursor does not tell whether records follow, and a page of large records ends before its limit.
      const hasMore =
        cursor !== undefined &&
        (await routes.get<Page>(address, { ...query, cursor, limit: 1, maxLength: 1 })).records.length > 0;
      return {
        answer: { records: page.records, next: hasMore ? `${query.order}:${cursor}` : null },
        gaps: [
          ...(page.warnings ?? []),
          hasMore && 'More records follow: pass "next" as cursor.',
          cutGap(page.records),
          held,
        ],
      };
    },
  ),
  tool(
    'find_records',
    `Scan a topic for records that contain a text, match a query, or for which a condition is true. Stops after ${FIND_MS_MAX / 1_000} s. For counts and sums use sql.`,
    {
      ...pageInput,
      text: name.optional().describe('A literal text in key, value or headers'),
      query: queryInput.optional(),
      condition: name
        .optional()
        .describe(
          "JavaScript over value, key, headers, offset, partition and timestamp: value.total > 100 && key == 'a'",
        ),
    },
    async ({ text, query: asked, condition, ...input }, routes) => {
      if ([text, asked, condition].filter((each) => each !== undefined).length !== 1)
        throw new Error('give either text or condition or query');
      const query = { ...pageQuery(input), search: text, query: asked, filter: condition };
      const lines = await routes.lines<FindLine>(path`/_api/topics/${input.topic}/records/search`, query, FIND_MS_MAX);
      const last = lines.at(-1);
      if (last === undefined) throw new Error('other searches are running, and this one could not start: try again');
      if (last.error !== undefined) throw new Error(last.error);
      const records = lines.flatMap((line) => line.records);
      const { scannedRecords, totalRecords, unreadable } = last.progress!;
      const { faults } = lines.findLast((line) => line.faults !== undefined) ?? last;
      const isFull = records.length >= input.limit;
      const isLate = !isFull && last.isComplete !== true;
      // A cursor only advances to the last match.
      const next = isFull || (isLate && records.length > 0) ? `${query.order}:${nextCursor(last, query.order)}` : null;
      return {
        answer: { records, scannedRecords, totalRecords, next, ...(last.hints !== undefined && { hints: last.hints }) },
        gaps: [
          ...(last.warnings ?? []),
          isFull && 'The limit is reached, and more records may match: pass "next" as cursor.',
          records.length === 0 &&
            text !== undefined &&
            translate(text).hasCondition &&
            'The text was searched literally. To match fields, pass it as "query" instead.',
          isLate &&
            `The time ran out after ${scannedRecords} of ${totalRecords} records. Narrow the scan with partitions, offset or timestamp.`,
          faults !== undefined &&
            `The condition fails for ${faults.count} records, which count as no match. The first: ${JSON.stringify(faults.first)}`,
          unreadable !== undefined && `${unreadable.count} batches cannot be read: ${unreadable.reason}`,
          cutGap(records),
        ],
      };
    },
  ),
  tool(
    'get_record',
    'Get one record with its complete key and value. For one of more than 1 MB, use read_records with maxLength.',
    {
      topic: name,
      partition: z.int().min(0),
      offset: z.int().min(0),
      isolation: z
        .enum(['read_committed', 'read_uncommitted'])
        .optional()
        .describe('read_uncommitted also returns a record of an open or aborted transaction, marked as "uncommitted"'),
      ...formats,
    },
    async ({ topic, partition, offset, ...query }, routes) => ({
      answer: await routes.get(path`/_api/topics/${topic}/records/${partition}/${offset}`, query),
    }),
  ),
  tool(
    'get_key',
    'Get the current record of a key, or its history. "record" is null if the key was deleted or never written. For many keys, query TOPIC__current with sql.',
    {
      topic: name,
      key: z.union([z.string(), z.int()]).describe('A text, a number, JSON as text, or the value of its only field'),
      history: z.int().min(1).max(1_000).optional().describe('Return up to this many records, the newest first'),
      maxLength: pageInput.maxLength,
    },
    async ({ topic, history, ...query }, routes) => {
      const address = path`/_api/topics/${topic}/key`;
      const { warnings = [], ...answer } = await routes.get<KeyAnswer>(
        history === undefined ? address : `${address}/history`,
        {
          ...query,
          limit: history,
        },
      );
      const cut = cutGap(answer.records ?? (answer.record ? [answer.record] : []));
      return { answer, gaps: [...warnings, answer.hasMore === true && 'Older records are left out.', cut] };
    },
  ),
];

function pageQuery({ topic: _, partitions, ...input }: PageInput) {
  const query = { ...input, partitions: partitions?.toString() };
  if (query.offset !== undefined && query.timestamp !== undefined) throw new Error('give either offset or timestamp');
  if (query.cursor === undefined) return query;
  const [, order, cursor] = /^(newest|oldest):(.+)$/.exec(query.cursor) ?? [];
  if (order === undefined) throw new Error('cursor must be "next" of an earlier result, unchanged');
  return { ...query, order, cursor };
}

function nextCursor({ older, newer }: Page, order: string): string | undefined {
  return (order === 'newest' ? older : newer) ?? undefined;
}

function cutGap(records: Page['records']): string | false {
  return (
    records.some(({ keyTruncated, valueTruncated }) => keyTruncated === true || valueTruncated === true) &&
    'Long keys or values are cut (keyTruncated, valueTruncated); get_record returns all of one, up to 1 MB.'
  );
}

/** For a list such as 0,3,8-11, which the route checks. */
function isIn(list: string | undefined): (partition: number) => boolean {
  const ranges = list?.split(',').map((range) => range.split('-').map(Number));
  return (partition) => ranges?.some((range) => range[0]! <= partition && partition <= range.at(-1)!) ?? true;
}
