import { csvCell } from '../../api/index.ts';
import type { DecodedRecord } from './preview.ts';
import { textOf } from './record-json.ts';

/** For spreadsheets, which take a file for another encoding without a byte-order mark. */
export const CSV_HEADING = '\ufeffpartition,offset,timestamp,key,value,headers\r\n';

const NUMBER = /^[+-]?\d+(\.\d+)?$/;

export function recordCsv({ found, key, value }: DecodedRecord): string {
  const { partition, record } = found;
  const headers = record.headers.map((each) => `${each.key}=${each.value?.toString('utf8') ?? ''}`).join('; ');
  const time = record.timestamp < 0 ? '' : timeText(record.timestamp);
  const cells = [key.format === 'null' ? '' : textOf(key), value.format === 'null' ? '' : textOf(value), headers];
  return `${partition},${record.offset},${time},${cells.map((text) => csvCell(text || null, NUMBER.test(text))).join(',')}\r\n`;
}

function timeText(ms: number): string {
  const date = new Date(ms);
  return Number.isNaN(date.getTime()) ? String(ms) : date.toISOString();
}
