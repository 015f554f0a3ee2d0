import type { FastifyInstance, FastifyRequest } from 'fastify';
import { checkJsonLimits, HttpError } from '../../../base/index.ts';
import { parseJsonAsWritten } from '../../../decoding/index.ts';
import { textLines } from './text-lines.ts';

/** The answer has an entry for each. */
const RECORDS_MAX = 1_000_000;
const CSV_TYPE = /^(?:(?:text|application)\/csv|text\/tab-separated-values)\b/i;

/** The body of a request that sends records. */
export type SendBody = JsonBody | { readonly csv: Buffer };
type JsonBody = { readonly lines: string } | { readonly json: unknown };

/** Makes `app` parse all bodies as records. */
export function parseRecords(app: FastifyInstance): void {
  // JSON.parse would change large numbers.
  app.removeContentTypeParser(['application/json', 'text/plain']);
  app.addContentTypeParser('*', { parseAs: 'buffer' }, async (request: FastifyRequest, bytes: Buffer) =>
    parse(request, bytes),
  );
}

function parse({ headers, query, reserveMemory }: FastifyRequest, bytes: Buffer): SendBody {
  const type = headers['content-type'] ?? '';
  const compression = headers['content-encoding'] ?? 'identity';
  if (compression !== 'identity')
    throw new HttpError(415, `the content-encoding ${compression} is not supported: send the records as they are`);
  const { format = CSV_TYPE.test(type) ? 'csv' : 'records' } = query as { readonly format?: string };
  // The server has converted other encodings.
  if (format === 'csv') return { csv: bytes };
  const text = bytes.toString('utf8');
  const isJson = /^application\/(.+\+)?json\b/.test(type);
  // The type of a form is what curl says of any data, unless it is told better.
  if (!isJson && !type.startsWith('application/x-www-form-urlencoded') && !/^\s*\[/.test(text)) return { lines: text };
  try {
    reserveMemory(checkJsonLimits(text));
    return { json: parseJsonAsWritten(text) };
  } catch (error) {
    // Each line may be an array.
    if (!isJson && !/^\s*\[(?![^\n]*\][ \t\r]*\n\s*\S)/.test(text)) return { lines: text };
    throw error instanceof HttpError
      ? error
      : new HttpError(400, `the request is no JSON: ${(error as Error).message}`);
  }
}

/** The records of a body as JSON values. With `areValues`, the body has only their values. `place` begins the messages of errors. */
export function* inputsOf(
  body: JsonBody,
  areValues: boolean,
): Generator<{ readonly json: unknown; readonly place: string }, void> {
  const recordOf = (json: unknown): unknown => (areValues ? { value: json } : json);
  if ('lines' in body) {
    let count = 0;
    for (const _ of textLines(body.lines)) checkCount(++count);
    for (const { number, text } of textLines(body.lines)) {
      const place = `line ${number}: `;
      yield { json: recordOf(parseLine(text, place)), place };
    }
    return;
  }
  const list = Array.isArray(body.json) ? body.json : areValues ? [body.json] : recordsIn(body.json);
  checkCount(list.length);
  for (const [index, each] of list.entries())
    yield { json: recordOf(each), place: list.length === 1 ? '' : `record ${index + 1}: ` };
}

function recordsIn(json: unknown): readonly unknown[] {
  const list = (json as { readonly records?: unknown } | null)?.records;
  if (list === undefined || list === null) return [json];
  if (!Array.isArray(list)) throw new HttpError(400, 'records must be an array');
  const other = Object.keys(json as object).find((name) => name !== 'records');
  if (other !== undefined) throw new HttpError(400, `the field [${other}] is not supported: the body has records`);
  return list;
}

function parseLine(text: string, place: string): unknown {
  try {
    checkJsonLimits(text);
    return parseJsonAsWritten(text);
  } catch (error) {
    if (error instanceof HttpError) throw new HttpError(error.statusCode, `${place}${error.message}`);
    throw new HttpError(400, `${place}this is no JSON: ${(error as Error).message}`);
  }
}

export function checkCount(count: number): void {
  if (count <= RECORDS_MAX) return;
  const limit = RECORDS_MAX.toLocaleString('en-US');
  throw new HttpError(413, `an import may have ${limit} records: split the file, or use chronik produce`);
}
