import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandsOf } from '../../../src/web/postgres/commands.ts';
import { Frames, parseFirstMessage, parseMessage } from '../../../src/web/postgres/frontend.ts';
import { message, SqlError, tokensOf } from '../../../src/web/sql/index.ts';
import { Casts } from '../../../src/web/sql/postgres/dialect/casts.ts';
import { Numerics } from '../../../src/web/sql/postgres/dialect/numerics.ts';
import { parameterValue } from '../../../src/web/sql/postgres/parameters.ts';
import { fc } from '../../support/fast-check.ts';
import { bind, describe, execute, first, parse, STARTUP, SYNC } from './support/wire.ts';

const VALID = [
  message('Q', 'select 1'),
  parse('select $1', 'name', [23]),
  bind('portal', 'name', [Buffer.from('12'), null], 1),
  describe('S', 'name'),
  execute('portal', 5),
  message('C', 'Pportal'),
  SYNC,
];

function messagesIn(chunks: readonly Buffer[]): unknown[] {
  const frames = new Frames();
  const found: unknown[] = [];
  for (const chunk of chunks) {
    frames.push(chunk);
    for (let frame = frames.take(true, 1_000); frame !== undefined; frame = frames.take(true, 1_000))
      found.push(parseMessage(frame));
  }
  return found;
}

/** Whether `work` refuses its input. Any other error is thrown. */
function refuses(work: () => unknown): boolean {
  try {
    work();
    return false;
  } catch (error) {
    if (error instanceof SqlError) return true;
    throw error;
  }
}

/** Valid bytes with some changed, and their end cut off or lengthened. */
const damaged = (valid: readonly Buffer[]) =>
  fc
    .tuple(
      fc.constantFrom(...valid),
      fc.array(fc.tuple(fc.nat(), fc.constantFrom(0, 1, 4, 0x7f, 0x80, 0xff)), { maxLength: 3 }),
      fc.nat(3),
      fc.uint8Array({ maxLength: 3 }),
    )
    .map(([bytes, changes, cut, more]) => {
      const copy = Buffer.concat([bytes.subarray(0, Math.max(1, bytes.length - cut)), more]);
      for (const [at, byte] of changes) copy[at % copy.length] = byte;
      return copy;
    });

test('messages are the same however their bytes are divided', async () => {
  const stream = fc.array(fc.constantFrom(...VALID), { minLength: 1 });
  await fc.assert(
    fc.property(stream, fc.array(fc.nat(200)), (messages, cuts) => {
      const bytes = Buffer.concat(messages);
      const ends = [...new Set([...cuts.filter((cut) => cut > 0 && cut < bytes.length), bytes.length])].sort(
        (a, b) => a - b,
      );
      const found = messagesIn(ends.map((end, at) => bytes.subarray(ends[at - 1] ?? 0, end)));
      assert.equal(found.length, messages.length);
      assert.deepEqual(found, messagesIn(messages));
    }),
    { numRuns: 500 },
  );
});

test('damaged and random messages are parsed or refused, and cause no other error', async () => {
  const random = fc.uint8Array({ minLength: 1 }).map((bytes) => Buffer.from(bytes));
  const firsts = [STARTUP, first(80_877_103), first(80_877_102, Buffer.alloc(8))].map((bytes) => bytes.subarray(4));
  const refused = [0, 0, 0];
  await fc.assert(
    fc.property(fc.oneof(damaged(VALID), random), damaged(firsts), (bytes, opening) => {
      const outcomes = [
        refuses(() => messagesIn([bytes])),
        // With a right length, the damage reaches the fields.
        refuses(() => parseMessage({ type: bytes.toString('latin1', 0, 1), body: bytes.subarray(5) })),
        refuses(() => parseFirstMessage(opening)),
      ];
      for (const [at, isRefused] of outcomes.entries()) refused[at]! += Number(isRefused);
    }),
    { numRuns: 5_000 },
  );
  for (const count of refused) assert.ok(count > 500 && count < 5_000, `${count} were refused`);
});

test('a length beyond the limit is refused before the message has arrived', () => {
  for (const head of ['517fffffff', '51ffffffff', '5100000003'])
    assert.ok(
      refuses(() => messagesIn([Buffer.from(head, 'hex')])),
      head,
    );
});

test('any bytes as a parameter of any type stay within a literal, or are refused', async () => {
  const oids = [0, 16, 17, 20, 21, 25, 700, 701, 1001, 1016, 1082, 1083, 1184, 1186, 1231, 1700, 2950, 3802, 600];
  const texts = fc.string({ unit: fc.constantFrom(...'{},"\\ 1.eNULx') }).map((text) => Buffer.from(text));
  const values = fc.oneof(fc.uint8Array({ maxLength: 40 }), fc.uint8Array({ minLength: 8, maxLength: 8 }), texts);
  const session = { user: '', database: '', settings: {} };
  await fc.assert(
    fc.property(fc.constantFrom(...oids), values, fc.nat(1), (oid, value, format) => {
      const request = {
        isDescription: false,
        types: [oid],
        values: [value],
        valueFormats: [format],
        resultFormats: [],
        session,
      };
      refuses(() => {
        const { sql } = parameterValue(request, 1, new Casts(new Numerics(19)));
        const outside = tokensOf(sql).flatMap(({ kind, text }) => (kind === 'string' ? [] : [text]));
        assert.match([...outside].join(''), /^[\w():,.[\]]*$/);
      });
    }),
    { numRuns: 3_000 },
  );
});

test('statements end only at semicolons outside of quotes and comments', () => {
  const queries = [
    "select ';''' -- ;\n, 1",
    'select "a;b" /* ; /* ; */ ; */ + 1',
    'select $x$;$$;$x$, $$;$$',
    "select e'\\';'",
  ];
  const found = [...commandsOf(`;${queries.join(' ; ;')};`)];
  assert.deepEqual(
    found.map((each) => each.kind === 'query' && each.sql),
    queries,
  );
  assert.deepEqual(
    [...commandsOf("select $2, '$9', a$7")].map((each) => each.kind === 'query' && each.parameterCount),
    [2],
  );
});

test('any sequence of words is a command, or is refused as the client’s mistake', async () => {
  const words =
    "set local show time zone all to = , ; begin declare cursor for select fetch 1 close 'a ' \" $1 $0 /* . release x reset".split(
      ' ',
    );
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...words), { maxLength: 6 }), (some) => {
      for (const each of commandsOf(some.join(' ')))
        if (each.kind === 'refused') assert.ok(each.error instanceof SqlError, each.error.stack);
    }),
    { numRuns: 5_000 },
  );
});
