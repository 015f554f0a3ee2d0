import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseSchema } from '../../../src/schemas/index.ts';

const textOf = async (schema: string): Promise<string> => (await parseSchema('AVRO', schema, [], true)).text;

test('comments in an Avro schema are left out, and strings that look like comments are kept', async () => {
  const doc = 'see http://example.org/ "/* this */" \\';
  const plain = JSON.stringify({ type: 'record', name: 'R', doc, fields: [] });
  const expected = await textOf(plain);
  assert.equal(JSON.parse(expected).doc, doc);
  for (const schema of [
    `/*\n * A "licence\n */\n${plain}`,
    `// one\r${plain} // two`,
    plain.replace('[]', '[ /**/ // none /*\r\n]'),
  ])
    assert.equal(await textOf(schema), expected, schema);
  for (const schema of [`${plain} /* open`, `${plain} /*/`, `# other\n${plain}`])
    await assert.rejects(textOf(schema), /no JSON/, schema);
});
