import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SeededRandom } from '../../../sim/world/random.ts';
import { Decoder } from '../../../src/decoding/index.ts';
import { buildBatch, Compression, type RecordInput, readRecords } from '../../../src/protocol/index.ts';
import { type Page, SCAN_COLUMNS, type ScanColumn, type TextColumn } from '../../../src/web/sql/duck/types.ts';
import { NoTextError, PageBuilder } from '../../../src/web/sql/engine/page-builder.ts';

const decoder = new Decoder({ byId: () => Promise.resolve(undefined) });

function builder(columns: readonly ScanColumn[], valueType: 'VARCHAR' | 'BLOB' = 'BLOB'): PageBuilder {
  return new PageBuilder(7, { columns: new Set(columns), keyType: 'BLOB', valueType, decoder });
}

function textAt({ bytes, starts, lengths }: TextColumn, row: number): string | null {
  const length = lengths[row]!;
  return length < 0 ? null : Buffer.from(bytes.subarray(starts[row]!, starts[row]! + length)).toString('latin1');
}

async function pagesOf(into: PageBuilder, batches: readonly Buffer[], from: number, to: number): Promise<Page[]> {
  const pages: (Page | undefined)[] = [];
  for (const batch of batches) pages.push(await into.add(batch, 0, from, to));
  pages.push(await into.take());
  return pages.filter((page) => page !== undefined);
}

test('pages have the same records as their batches, also after compaction', async () => {
  const random = new SeededRandom(19);
  const below = (limit: number): number => Math.floor(random.next() * limit);
  const bytes = (): Buffer | null => (below(6) === 0 ? null : random.bytes(below(40)));
  const batches: Buffer[] = [];
  let next = 1_000;
  while (batches.length < 60) {
    let delta = below(5);
    const records = Array.from({ length: 1 + below(40) }, (): RecordInput => {
      delta += 1 + (below(3) === 0 ? below(10) : 0);
      const headers = below(4) === 0 ? [{ key: 'name', value: Buffer.from('value') }] : [];
      return {
        offsetDelta: delta,
        timestamp: 1_700_000_000_000 + below(1_000_000) - 500_000,
        key: bytes(),
        value: bytes(),
        headers,
      };
    });
    const compression = [Compression.None, Compression.Gzip, Compression.Zstd, Compression.Lz4][below(4)]!;
    batches.push(buildBatch(records, { baseOffset: next, compression, lastOffsetDelta: delta + 3 }));
    next += delta + 4;
  }
  const [from, to] = [1_050, next - 70];
  const expected = batches
    .flatMap((batch) => readRecords(batch, 0, { uncompressedBytesMax: 1_000_000 }))
    .filter(({ offset }) => offset >= from && offset < to)
    .map(({ offset, timestamp, key, value, headers }) => [
      offset,
      timestamp,
      key?.toString('latin1') ?? null,
      value?.toString('latin1') ?? null,
      headers.length === 0 ? '{}' : '{"name":"value"}',
    ]);
  const pages = await pagesOf(builder(SCAN_COLUMNS), batches, from, to);
  const found = pages.flatMap((page) =>
    Array.from({ length: page.rowCount }, (_, row) => [
      page.offsets![row],
      page.timestamps![row],
      textAt(page.key!, row),
      textAt(page.value!, row),
      textAt(page.headers!, row),
    ]),
  );
  assert.deepEqual(found, expected);
  const counted = await pagesOf(builder([]), batches, from, to);
  assert.equal(
    counted.reduce((sum, { rowCount }) => sum + rowCount, 0),
    expected.length,
  );
});

test('a value that is no text is refused in a column of text, and other bytes of the batch are not', async () => {
  const odd = Buffer.from([0xff, 0xfe]);
  const batch = buildBatch([{ key: odd, value: Buffer.from('käse') }, { value: Buffer.from('a'.repeat(300)) }]);
  const [page] = await pagesOf(builder(['value'], 'VARCHAR'), [batch], 0, 10);
  assert.equal(page!.rowCount, 2);
  await assert.rejects(pagesOf(builder(['value'], 'VARCHAR'), [buildBatch([{ value: odd }])], 0, 10), NoTextError);
});
