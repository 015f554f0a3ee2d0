// Replays what tools/decoding-reference.ts has recorded.
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { parseJson, parseJsonAsWritten, toJson } from '../../src/decoding/index.ts';
import type { SchemaType } from '../../src/schemas/index.ts';
import { explanation } from './support/differences.ts';
import { type Case, OwnCodec, readRecorded } from './support/recorded.ts';
import { isSameValue } from './support/same-value.ts';

/** 'equal', 'refused' by both, or how they differ. */
async function compare(codec: OwnCodec, { json, bytes, shown, refusal, ours, isOursEqual }: Case): Promise<string> {
  const payload = Buffer.from(bytes ?? '', 'base64');
  if (shown !== undefined) {
    const decoded = await codec.decode(payload);
    if (decoded.reason !== undefined || !isSameValue(parseJson(toJson(decoded.value)), parseJson(shown)))
      return `decoded as ${decoded.reason ?? toJson(decoded.value)}`;
    const record = { key: null, value: codec.framed(payload), headers: [] };
    const exported = `{${await codec.sides.write(record, 'value', decoded)}}`;
    const imported = await codec.sides.read(parseJsonAsWritten(exported) as never, 'value', [], {});
    if (imported?.equals(record.value) !== true) return `changed by the export ${exported}`;
  }
  if (json === undefined) {
    if (refusal === undefined) return 'equal';
    return (await codec.decode(payload)).format === 'binary' ? 'refused' : 'decoded';
  }
  const encoded = await codec.encode(json);
  if (typeof encoded === 'string') return refusal === undefined ? `refused: ${encoded}` : 'refused';
  if (refusal !== undefined) return 'accepted';
  const isConfirmed =
    bytes === undefined || encoded.equals(payload) || (isOursEqual && encoded.toString('base64') === ours);
  return isConfirmed ? 'equal' : `encoded as ${encoded.toString('base64')}`;
}

for (const type of ['AVRO', 'PROTOBUF', 'JSON'] satisfies SchemaType[])
  it(`${type}: decodes, encodes and refuses what the reference does, and exports it without a change`, async (context) => {
    const counts: Record<string, number> = {};
    const unexplained: string[] = [];
    for (const group of readRecorded(type)) {
      const codec = new OwnCodec(type, group);
      for (const each of group.cases) {
        const outcome = await compare(codec, each);
        const name = outcome === 'equal' || outcome === 'refused' ? outcome : explanation(type, outcome, each, group);
        if (name === undefined) unexplained.push(`${outcome}\n  ${JSON.stringify(each)}\n  ${group.schema}`);
        else counts[name] = (counts[name] ?? 0) + 1;
      }
    }
    context.diagnostic(JSON.stringify(counts));
    assert.equal(unexplained.length, 0, unexplained.slice(0, 5).join('\n'));
    assert.ok(counts['equal']! + counts['refused']! > 5_000);
  });
