import { narrowed, queryCondition } from '../topic/messages/conditions.ts';
import { leavesIn } from '../topic/messages/fields.ts';

export interface FrequentValue {
  readonly text: string;
  readonly count: number;
}

export function valuesRequest(matching: object, fullName: string, size: number): object {
  return {
    ...matching,
    size: 0,
    track_total_hits: true,
    aggs: { values: { terms: { field: `${fullName}.keyword`, size } } },
  };
}

/** Reads the buckets from the text of a response, so that large numbers keep their digits. */
export function valuesIn(response: string): FrequentValue[] {
  const values: { text: string; count: number }[] = [];
  for (const [path, { text }] of leavesIn(response)) {
    if (path[0] !== 'aggregations' || path[2] !== 'buckets') continue;
    if (path[4] === 'key') values.push({ text, count: 0 });
    else if (path[4] === 'key_as_string') values.at(-1)!.text = text;
    else if (path[4] === 'doc_count') values.at(-1)!.count = Number(text);
  }
  // A click finds both the number 7 and the text "7".
  return [...Map.groupBy(values, ({ text }) => text)]
    .map(([text, same]) => ({ text, count: same.reduce((sum, { count }) => sum + count, 0) }))
    .sort((a, b) => b.count - a.count);
}

/** Narrows a query to the records that have this value, or to the others. */
export function withValue(query: string, name: string, value: string, operator: '==' | '!='): string {
  // In quotes, a comparison also finds numbers and booleans.
  const condition = queryCondition(name, JSON.stringify(value), operator);
  return narrowed({ text: query, kind: 'q' }, '', condition).text.trim();
}
