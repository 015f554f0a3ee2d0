import { Scanner } from '../../../../src/web/scan/index.ts';
import type { ServedWeb } from '../../host/support/web.ts';

/** The records of a topic's first partition, with keys and values as text. */
export async function storedIn(web: ServedWeb, topic: string) {
  const request = { topic, ranges: [{ partition: 0, from: 0, to: 1e6 }], order: 'oldest', hitsMax: 1e6 } as const;
  const text = (bytes: Uint8Array | null) => (bytes === null ? null : Buffer.from(bytes).toString());
  const stored = [];
  for await (const { hits } of new Scanner(web.services).scan(request, new AbortController().signal))
    for (const { key, value, timestampMs: timestamp } of hits)
      stored.push({ key: text(key), value: text(value)!, timestamp });
  return stored;
}

export async function valuesIn(web: ServedWeb, topic: string): Promise<string[]> {
  return (await storedIn(web, topic)).map(({ value }) => value);
}
