import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { RecordContent } from '../../../src/cli/records/record.ts';
import { type InputOptions, readRecords } from '../../../src/cli/records/record-input.ts';
import { recordWriter } from '../../../src/cli/records/record-output.ts';
import { Chronik } from '../../../src/server/index.ts';
import { fc } from '../../support/fast-check.ts';
import { Commands } from '../support/commands.ts';

let server: Chronik;
let commands: Commands;
before(async () => {
  server = await Chronik.start({ storage: 'memory' });
  commands = new Commands(server);
});
after(() => server.stop());

let topics = 0;
/** The records of a new topic to which `input` was sent, as JSON. */
async function sent(args: readonly string[], input: Buffer | string | readonly string[]): Promise<unknown[]> {
  const topic = `t${topics++}`;
  await commands.produce([topic, ...args], input);
  return lines(await commands.text([topic, '--json']));
}

function lines(text: string): { [name: string]: unknown }[] {
  return text
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line) as { [name: string]: unknown });
}

async function values(args: readonly string[], input: Buffer | string | readonly string[]): Promise<unknown[]> {
  return (await sent(args, input)).map((record) => (record as { value: unknown }).value);
}

test('produce splits its input at newlines only', async () => {
  assert.deepEqual(await values([], 'one\u2028line\u0085\u2029\r\n\ntwo'), ['one\u2028line\u0085\u2029', '', 'two']);
  assert.deepEqual(await values(['-D', '\\0'], 'a\nb\0c\r\n\0'), ['a\nb', 'c\r\n']);
});

test('an empty line is a record, except at the end of the input or with keys', async () => {
  assert.deepEqual(await values([], 'a\n\nb\n\r\n\n'), ['a', '', 'b']);
  assert.deepEqual(await values([], '\n'), ['']);
  assert.deepEqual(await values(['-K', ':'], 'k:a\n\nk:\n\n'), ['a', '']);
  assert.deepEqual(await values(['--encoding', 'binary'], 'a\n\n'), ['a', '']);
});

test('text is decoded according to its byte order mark or --encoding', async () => {
  const text = 'Grüße\r\n€5\r\n';
  const utf16 = Buffer.from(`\ufeff${text}`, 'utf16le');
  for (const [args, input] of [
    [[], `\ufeff${text}`],
    [[], utf16],
    [[], Buffer.from(utf16).swap16()],
    [['--encoding', 'utf-16le'], Buffer.from(text, 'utf16le')],
    [['--encoding', 'windows-1252'], Buffer.from(text.replace('€', '\x80'), 'latin1')],
  ] as const) {
    assert.deepEqual(await values(args, input), ['Grüße', '€5']);
  }
});

test('invalid text is rejected before any record is sent, with its position and the option that helps', async () => {
  const latin1 = Buffer.from('plain\nGr\xfc\xdfe\n', 'latin1');
  await commands.refuses(['refused'], latin1, /^line 2 is not in the encoding UTF-8: .* windows-1252 /);
  await commands.refuses(['refused'], Buffer.from('hello\n', 'utf16le'), /^line 1 is not in .* utf-16le/);
  await commands.refuses(['refused'], Buffer.from('fffe0000680000000a000000', 'hex'), /^line 1 is not in /);
  await commands.refuses(['refused'], 'a\rb\rc', /--delimiter '\\r'/);
  await commands.refuses(['refused', '--encoding', 'klingon'], 'a\n', /^--encoding klingon is not known/);
  await commands.refuses(['refused', '--encoding', 'hex'], '00\n0g\n', /^line 2 is no hex: 0g/);
  await commands.refuses(['refused', '--json'], '{"value":"a"}\n{"value":\n', /^line 2 is no JSON/);
  await assert.rejects(commands.consume(['refused']));
});

test('--encoding binary sends bytes unchanged', async () => {
  await commands.produce(['bytes', '--encoding', 'binary'], Buffer.from('\xff\xfeM\xfcller\r\n', 'latin1'));
  assert.equal((await commands.consume(['bytes'])).toString('latin1'), '\xff\xfeM\xfcller\r\n');
});

test('separators can be given as escape sequences', async () => {
  for (const [separator, input] of [
    ['\\t', 'k\tv\tw\n'],
    ['\\x01', 'k\x01v\tw\n'],
    ['::', 'k::v\tw\n'],
  ] as const) {
    assert.deepEqual(
      (await sent(['-K', separator], input)).map((record) => [
        (record as { key: unknown }).key,
        (record as { value: unknown }).value,
      ]),
      [['k', 'v\tw']],
    );
  }
});

test('a line without the key separator is an error, and nothing of the input is sent', async () => {
  await commands.produce(['keyless'], 'before\n');
  await assert.rejects(
    commands.produce(['keyless', '-K', '\\t'], 'a\t1\nb;2\n'),
    /^CommandError: line 2 lacks the key separator "\\t"/,
  );
  assert.equal(await commands.text(['keyless']), 'before\n');
});

test('JSON that is not a record is rejected', async () => {
  for (const [line, message] of [
    ['{"orderId":7,"total":12.5}', /^line 1 has the field "orderId"/],
    ['{"topic":"t","key":"k","payload":"x"}', /^line 1 has the field "payload"/],
    ['{}', /^line 1 has no key and no value/],
    ['{"topic":"t","offset":1}', /^line 1 has no key and no value/],
    ['{"key":"k","key":"l","value":"a"}', /^line 1 has the field "key" more than once/],
    ['[1]', /^line 1 is no JSON object/],
    ['{"value":"a","valueBase64":"Yg=="}', /value and valueBase64 differ/],
    ['{"value":"\\ud800"}', /surrogate/],
    ['{"value":"a","timestamp":1.5}', /timestamp must be a whole number, not 1\.5/],
    ['{"value":"a","headers":["h"]}', /headers must be an object/],
  ] as const) {
    await commands.refuses(['unsent', '--json'], `${line}\n`, message);
  }
  await assert.rejects(commands.consume(['unsent']));
});

test('a JSON record without a value is a tombstone', async () => {
  const records = await sent(
    ['--json'],
    '{"key":"k"}\n{"headers":{"h":"1"}}\n{"key":"k","timestamp":1.5e12,"headers":[]}\n',
  );
  assert.deepEqual(
    (records as { [name: string]: unknown }[]).map(({ key, value, headers }) => [key, value, headers]),
    [
      ['k', null, {}],
      [null, null, { h: '1' }],
      ['k', null, {}],
    ],
  );
  assert.equal((records[2] as { timestamp: number }).timestamp, 1.5e12);
});

test('records keep their timestamps, even if these are far apart', async () => {
  const times = [0, 1, 2 ** 31 - 1, 2 ** 31, 1_500_000_000_000, 1_600_000_000_000, 2 ** 33 + 5, 0, 1_600_000_000_000];
  const records = await sent(['--json'], times.map((timestamp) => `{"value":"a","timestamp":${timestamp}}\n`).join(''));
  assert.deepEqual(
    records.map((record) => (record as { timestamp: unknown }).timestamp),
    times,
  );
});

test('equal JSON keys are sent as equal bytes, regardless of spaces and escapes', async () => {
  const records = await sent(
    ['--json'],
    '{"key":{ "id" : 1.10, "n": "\\u00fc \\" \\/" }}\n{"key":{"id":1.10,"n":"ü \\" /"}}\n',
  );
  const keys = records.map((record) => (record as { key: unknown }).key);
  assert.deepEqual(keys, ['{"id":1.10,"n":"ü \\" /"}', '{"id":1.10,"n":"ü \\" /"}']);
});

test('JSON values keep their digits and the order of fields, and empty lines are skipped', async () => {
  const [record] = await sent(
    ['--json'],
    '\n{"key": 1712238412889623552, "value": {"id":1712238412889623552,"price":1.10,"9":"\\u00e9"}, "headers":{"2":null,"1":"a"}}\n\n',
  );
  const { key, value, headerList } = record as { [name: string]: unknown };
  assert.deepEqual([key, value], ['1712238412889623552', '{"id":1712238412889623552,"price":1.10,"9":"é"}']);
  assert.deepEqual(headerList, [
    { name: '2', value: null },
    { name: '1', value: 'a' },
  ]);
});

test('produce can send a whole file as one record', async () => {
  assert.deepEqual(await values(['--format', 'file'], ['a\r\n', '\ufeffb']), ['a\r\n\ufeffb']);
});

const bytes = fc.uint8Array({ maxLength: 40 }).map((each) => Buffer.from(each));
const text = fc.string({ unit: 'binary', maxLength: 12 }).map((each) => Buffer.from(each));
const field = fc.oneof(bytes, text, fc.constant(null));
const someRecord = fc.record({
  key: field,
  value: field,
  headers: fc.array(fc.tuple(fc.constantFrom('h', '1', '0', '__proto__', 'ü', ''), field), { maxLength: 4 }),
  timestamp: fc.oneof(fc.constant(-1n), fc.constant(0n), fc.bigInt({ min: 0n, max: 2n ** 62n })),
});

async function read(bytes: Buffer, options: Partial<InputOptions>): Promise<RecordContent[]> {
  const input = (async function* () {
    // In pieces, since a pipe gives them anywhere.
    for (let at = 0; at < bytes.length; at += 7) yield bytes.subarray(at, at + 7);
  })();
  const found: RecordContent[] = [];
  const all = { format: 'value', encoding: 'utf-8', delimiter: '\n', ...options } as const;
  for await (const records of readRecords(input, all)) found.push(...records);
  return found;
}

test('all records pass through JSON and binary output unchanged', async () => {
  for (const format of ['json', 'binary'] as const) {
    const write = recordWriter({ format, encoding: 'binary', delimiter: '\n' });
    await fc.assert(
      fc.property(fc.array(someRecord, { maxLength: 5 }), async (records) => {
        const written = records.map((content) => write({ ...content, topic: 't', partition: 3, offset: 2n ** 60n }));
        const found = await read(Buffer.concat(written), { format });
        assert.deepEqual(
          found.map(({ key, value, headers, timestamp, partition }) => ({ key, value, headers, timestamp, partition })),
          records.map((content) => ({ ...content, partition: 3 })),
        );
      }),
    );
  }
});

test('all keys and values pass through lines in hex or Base64 unchanged', async () => {
  for (const encoding of ['hex', 'base64'] as const) {
    const options = { format: 'value', encoding, delimiter: '\n', keySeparator: ':', null: '-' } as const;
    const write = recordWriter(options);
    await fc.assert(
      fc.property(fc.array(someRecord, { maxLength: 5 }), async (records) => {
        const written = records.map((content) => write({ ...content, topic: 't', partition: 0, offset: 0n }));
        assert.deepEqual(
          (await read(Buffer.concat(written), options)).map(({ key, value }) => [key, value]),
          records.map(({ key, value }) => [key, value]),
        );
      }),
    );
  }
});

test('records can be copied between topics in each format', async () => {
  const input = [
    { key: 'a', value: null, timestamp: 1, headers: { h: null, g: '' } },
    { key: null, value: '', timestamp: 2 },
    {
      keyBase64: '/w==',
      valueBase64: 'AAoNCg==',
      timestamp: 3,
      headerList: [
        { name: 'h', valueBase64: '/w==' },
        { name: 'h', value: '2' },
      ],
    },
  ];
  await commands.produce(['origin', '--json'], input.map((line) => `${JSON.stringify(line)}\n`).join(''));
  const origin = (await commands.text(['origin', '--json'])).replaceAll('"origin"', '"copy"');
  for (const format of ['json', 'binary']) {
    const copy = `copy-${format}`;
    await commands.produce([copy, '--format', format], await commands.consume(['origin', '--format', format]));
    assert.equal((await commands.text([copy, '--json'])).replaceAll(`"${copy}"`, '"copy"'), origin);
  }
});
