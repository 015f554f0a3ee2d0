import type { WebServices } from '../api/index.ts';
import { createEngines } from './engines.ts';
import type { SavedRun, SqlColumn } from './messages.ts';
import { queryError } from './sql-error.ts';
import { bareStatement } from './statement-text.ts';

/** Stands among the topics of a query for the tables of the schema `chronik`. */
export const CLUSTER_TABLES = '(cluster)';

export interface SavedRows {
  readonly columns: readonly SqlColumn[];
  /** Objects in JSON. */
  readonly rows: readonly string[];
  readonly isTruncated: boolean;
  readonly topics: readonly string[];
  readonly warnings: readonly string[];
}

/** Runs the SQL of a saved query, and keeps its rows up to the limits. Throws SqlError. */
export async function savedRows(
  services: WebServices,
  sql: string,
  saved: SavedRun,
  { rowsMax, bytesMax }: { readonly rowsMax: number; readonly bytesMax: number },
  signal: AbortSignal,
): Promise<SavedRows> {
  if (/^\s*(?:explain|describe|desc|show)\b/i.test(bareStatement(sql)))
    throw queryError('a saved query begins with SELECT, FROM or WITH');
  const query = { sql, parameters: [], format: 'ndjson', rowsMax, bytesMax, saved } as const;
  const timeoutMs = 1_000 * services.config.number('query.timeout.secs');
  const found = { columns: [], isTruncated: false, topics: [], warnings: [] } as Omit<SavedRows, 'rows'>;
  const pieces: Uint8Array[] = [];
  let bytes = 0;
  for await (const event of services.host.shared.get(createEngines).run(services, query, timeoutMs, signal)) {
    if (event.kind === 'columns') Object.assign(found, { columns: event.columns });
    else if (event.kind === 'warnings') Object.assign(found, { warnings: event.warnings });
    else if (event.kind === 'end') Object.assign(found, { isTruncated: event.end.isTruncated });
    else if (event.kind === 'topics')
      Object.assign(found, { topics: [...event.offsets.keys(), ...(event.readsCluster ? [CLUSTER_TABLES] : [])] });
    else if (event.kind === 'rows') {
      bytes += event.bytes.length;
      if (bytes > bytesMax) {
        Object.assign(found, { isTruncated: true });
        break;
      }
      pieces.push(event.bytes);
    }
  }
  return { ...found, rows: Buffer.concat(pieces).toString().split('\n').slice(0, -1) };
}
