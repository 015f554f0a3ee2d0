import type { QueryEvent } from './hints.ts';
import type { SqlColumn } from './messages.ts';
import type { SqlError } from './sql-error.ts';

type Events = AsyncIterable<QueryEvent>;

/** Proxies reject responses with long headers. */
const HEADER_LENGTH_MAX = 2_000;
const HEADER_WARNINGS_MAX = 10;

/**
 * Builds the JSON response in the format of the original Chronik Stream: column names, and an object for each row.
 * Buffered completely, so that a failure can still set the status.
 */
export async function jsonAnswer(events: Events): Promise<string> {
  const startMs = performance.now();
  const pieces: Uint8Array[] = [];
  let columns: readonly SqlColumn[] = [];
  let notes = '';
  for await (const event of events) {
    if (event.kind === 'columns') columns = event.columns;
    else if (event.kind === 'warnings') notes += `,"warnings":${JSON.stringify(event.warnings)}`;
    else if (event.kind === 'hints') notes += `,"hints":${JSON.stringify(event.hints)}`;
    else if (event.kind === 'rows') pieces.push(event.bytes);
    else if (event.kind === 'end') {
      const { rowCount, isTruncated } = event.end;
      const names = JSON.stringify(columns.map(({ name }) => name));
      const types = JSON.stringify(columns.map(({ type }) => type));
      const rows = Buffer.concat(pieces).toString();
      return `{"columns":${names},"column_types":${types},"rows":[${rows}],"row_count":${rowCount},"execution_time_ms":${elapsed(startMs)},"truncated":${isTruncated}${notes}}`;
    }
  }
  throw new Error('the SQL engine has sent no end');
}

/** Streams the rows. `note` is called before the first row, with a header value: a JSON array in ASCII. */
export async function* plainAnswer(
  events: Events,
  note: (kind: 'warnings' | 'hints', header: string) => void,
): AsyncGenerator<Uint8Array, void> {
  for await (const event of events) {
    if (event.kind === 'rows' && event.bytes.length > 0) yield event.bytes;
    else if (event.kind === 'warnings') note(event.kind, headerOf(event.warnings));
    else if (event.kind === 'hints') note(event.kind, headerOf(event.hints));
  }
}

function headerOf(warnings: readonly string[]): string {
  const escaped = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  for (let count = Math.min(warnings.length, HEADER_WARNINGS_MAX); ; count--) {
    const more = count < warnings.length ? [`${warnings.length - count} more warnings; the format json has all`] : [];
    const text = JSON.stringify([...warnings.slice(0, count), ...more]).replaceAll(/[^ -~]/g, escaped);
    if (text.length <= HEADER_LENGTH_MAX) return text;
  }
}

/**
 * Streams events for interactive clients, one on each line: {"progress"}, {"hints"}, {"warnings"}, {"columns"}, {"rows"}
 * as lists of strings, and {"end"} or {"error"}. Failures are events too, since the status has already been sent.
 */
export async function* eventAnswer(events: Events, explain: (error: unknown) => object): AsyncGenerator<string, void> {
  const startMs = performance.now();
  try {
    for await (const event of events) {
      if (event.kind === 'columns') yield line({ columns: event.columns });
      else if (event.kind === 'warnings') yield line({ warnings: event.warnings });
      else if (event.kind === 'hints') yield line({ hints: event.hints });
      else if (event.kind === 'progress') {
        const { scannedRecords, scannedBytes, totalRecords, indexedRecords = 0 } = event.progress;
        const progress = {
          scanned_records: scannedRecords,
          scanned_bytes: scannedBytes,
          total_records: totalRecords,
          indexed_records: indexedRecords,
        };
        yield line({ progress });
      } else if (event.kind === 'rows') {
        const rows = Buffer.from(event.bytes).toString().trimEnd().replaceAll('\n', ',');
        if (rows !== '') yield `{"rows":[${rows}]}\n`;
      } else if (event.kind === 'end') {
        const { rowCount, isTruncated } = event.end;
        yield line({ end: { row_count: rowCount, truncated: isTruncated, execution_time_ms: elapsed(startMs) } });
      }
    }
  } catch (error) {
    yield line({ error: explain(error) });
  }
}

function line(value: object): string {
  return `${JSON.stringify(value)}\n`;
}

function elapsed(startMs: number): number {
  return Math.round(performance.now() - startMs);
}

/** Response body for a failed query, with `error` and `error_type` as in the original Chronik Stream. */
export function errorBody({ failure }: SqlError): object {
  const { status, type, message, position, hint } = failure;
  return {
    error: message,
    error_type: type,
    status,
    ...(position === undefined ? {} : { position }),
    ...(hint === undefined ? {} : { hint }),
  };
}
