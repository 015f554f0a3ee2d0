import { MessageChannel, type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import { BIGINT, BLOB, DuckDBTableFunction, type DuckDBType, INTEGER, TIMESTAMP, VARCHAR } from '@duckdb/node-api';
import { CHUNK_ROWS, fillChunk } from './fill.ts';
import {
  type FeedMessage,
  type FromDuck,
  type Page,
  SCAN_COLUMNS,
  type ScanColumn,
  type ScanTable,
  Signal,
} from './types.ts';

/** Interval for checking whether the query was cancelled while the thread waits for a page. */
const WAIT_MS = 100;

interface Scan {
  readonly port: MessagePort;
  readonly columns: readonly (ScanColumn | undefined)[];
  page: Page | undefined;
  nextRow: number;
  isOver: boolean;
}

/**
 * The table function `chronik_topic(id)`, from which the view of each topic reads. Its callbacks are synchronous, so
 * another thread reads the log and this one waits for its pages.
 */
export function topicScan(
  tables: ReadonlyMap<number, ScanTable>,
  signal: Int32Array<SharedArrayBuffer>,
  threads: number,
  tell: (message: FromDuck, transfer: MessagePort[]) => void,
): DuckDBTableFunction {
  return DuckDBTableFunction.create({
    name: 'chronik_topic',
    parameterTypes: [INTEGER],
    supportsProjectionPushdown: true,
    bindFunction(info) {
      const table = tables.get(info.getParameter(0) as number);
      if (table === undefined) {
        info.setError('there is no such table; topics are tables by their names');
        return;
      }
      for (const column of SCAN_COLUMNS) info.addResultColumn(column, typeOf(column, table));
      info.setCardinality(table.recordsEstimate, false);
      info.setBindData(table);
    },
    initFunction(info) {
      const { port1, port2 } = new MessageChannel();
      // For count(*) the engine asks for a column that does not exist.
      const columns = info.getColumnIndexes().map((index): ScanColumn | undefined => SCAN_COLUMNS[index]);
      const table = (info.bindData as ScanTable).id;
      tell({ kind: 'scan', table, columns: columns.filter((each) => each !== undefined), port: port2 }, [port2]);
      info.setInitData({ port: port1, columns, page: undefined, nextRow: 0, isOver: false } satisfies Scan);
      info.setMaxThreads(threads);
    },
    mainFunction(info, output) {
      const scan = info.initData as Scan;
      try {
        const page = nextPage(scan, signal);
        if (page === undefined) {
          output.rowCount = 0;
          return;
        }
        const to = Math.min(page.rowCount, scan.nextRow + CHUNK_ROWS);
        fillChunk(output, scan.columns, page, scan.nextRow, to);
        scan.nextRow = to;
      } catch (error) {
        scan.isOver = true;
        scan.port.close();
        info.setError((error as Error).message);
      }
    },
  });
}

function typeOf(column: ScanColumn, { keyType, valueType }: ScanTable): DuckDBType {
  if (column === 'partition') return INTEGER;
  if (column === 'offset') return BIGINT;
  if (column === 'timestamp') return TIMESTAMP;
  const isBytes = (column === 'key' && keyType === 'BLOB') || (column === 'value' && valueType === 'BLOB');
  return isBytes ? BLOB : VARCHAR;
}

/** Waits for the page with the next row; returns undefined at the end. */
function nextPage(scan: Scan, signal: Int32Array<SharedArrayBuffer>): Page | undefined {
  while (scan.page === undefined || scan.nextRow >= scan.page.rowCount) {
    if (scan.isOver) return undefined;
    const seen = Atomics.load(signal, Signal.messages);
    if (Atomics.load(signal, Signal.isCancelled) === 1) throw new Error('cancelled');
    const received = receiveMessageOnPort(scan.port) as { readonly message: FeedMessage } | undefined;
    if (received === undefined) {
      Atomics.wait(signal, Signal.messages, seen, WAIT_MS);
      continue;
    }
    const { message } = received;
    if ('failure' in message) throw new Error(message.failure);
    if ('end' in message) {
      scan.isOver = true;
      scan.port.close();
      return undefined;
    }
    // Request the next page, so that it is read while this one is processed.
    scan.port.postMessage('more');
    scan.page = message.page;
    scan.nextRow = 0;
  }
  return scan.page;
}
