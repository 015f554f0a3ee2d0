import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { hintFor, unknownFieldHint } from '../../src/web/search/advice/hints.ts';
import { narrowed } from '../../ui/src/pages/topic/messages/conditions.ts';
import { kindOf, translate } from '../../ui/src/query/syntax.ts';

describe('the query syntax', () => {
  it('translates comparisons, lines of a record and single quotes', () => {
    for (const [text, query] of [
      ['total > 499.9', 'total:>499.9'],
      ['total<=-5&&id!=7', 'total:<=-5 && (NOT id.keyword:"7")'],
      ["value.customer?.country === 'DE'", 'value.customer.country.keyword:"DE"'],
      ['topic = orders', 'topic:"orders"'],
      ['note != undefined', '_exists_:note'],
      ['note == null', '(NOT _exists_:note)'],
      ['"id": 104242,', '(value.id.keyword:"104242" OR value.*.id.keyword:"104242")'],
      [String.raw`"a b": "\u00f6\""`, String.raw`(value.a\ b.keyword:"ö\"" OR value.*.a\ b.keyword:"ö\"")`],
      ["name:'anna smith'", 'name:"anna smith"'],
      ['level=error', '(level.keyword:"error" OR "level=error")'],
    ] as const)
      assert.equal(translate(text).query, query);
  });

  it('leaves the syntax of the search API as it is', () => {
    for (const text of [
      'status:failed AND (berlin OR "a > b") -customer.name:a*',
      'amount:(>=10 AND <15) amount:[100 TO *]',
      'timestamp:>now-1h refnud~',
      'http://example.com/?id=5 a->b',
    ])
      assert.equal(translate(text).query, text);
  });

  it('runs words and ids as a query only on a searchable topic', () => {
    for (const text of ['refund', 'card refused', 'order-42', '104242', 'anna@example.com', 'java.lang.Error', 'Käse'])
      assert.deepEqual([kindOf(text), kindOf(text, true)], ['search', 'q'], text);
    for (const text of ['00 ff 10', '404 NOT FOUND', 'rm -rf', '{"id":5', 'http://a/b', '-5', ''])
      assert.equal(kindOf(text, true), 'search', text);
  });

  it('tells texts, queries and JavaScript apart', () => {
    const examples = {
      search: [
        'curt',
        'card refused',
        '00 ff 10',
        '10:30:15',
        'http://a/b',
        '{"id":5',
        '"status":"pa',
        '<b>x</b>',
        '-5',
      ],
      q: [
        'status:failed',
        'value.status:failed',
        'total > 499.9',
        '"id": 104242',
        'value.id = 104242',
        'value.status == paid',
        'value.code == 7',
        "value.total > 100 && headers.source == 'web:1'",
        'value.a?.b !== null && (key == "x" || offset < 5)',
        'value.total > 5 AND offset > 3',
        'timestamp > now-1h',
        '"card refused"',
        'refund*',
        'paid OR sent',
        'status:failed -test',
      ],
      filter: [
        'value.a > 1 && value.b > 2 || value.c > 3',
        'value.lines.length > 2',
        'value.a == value.b',
        '!(value.a == 1)',
        'value.a > value.b || !value.flag',
        "value.status.startsWith('zzz')",
        'value.lines?.some((a) => a.price > 5)',
        'headers["trace-id"] == "x"',
        'value.a ? value.b : value.c',
        'let a = 1; return value === a',
        'offset % 2 == 0',
      ],
    };
    for (const [kind, texts] of Object.entries(examples))
      for (const text of texts) assert.equal(kindOf(text), kind, text);
  });
});

describe('hints', () => {
  it('offer the query for a text that would find the opposite as one', () => {
    for (const text of ['404 NOT FOUND', 'id=5 "bob" NOT FOUND', 'rm -rf', 'refund* -test', 'error: disk full']) {
      assert.equal(kindOf(text), 'search', text);
      assert.deepEqual(hintFor(text, 'search')?.fix, { label: 'Run it as a query', text, kind: 'q' });
    }
    for (const text of ['card refused', 'order-42', '-5']) assert.equal(hintFor(text, 'search'), undefined, text);
  });

  it('name calculations and comparisons of two fields', () => {
    for (const text of [
      'value.shipped != value.ordered',
      'value.price*value.qty > 100',
      'price * qty > 100',
      'total > limit',
      'value.a > 5 && !value.b',
    ])
      assert.match(hintFor(text, 'q')?.text ?? '', /need JavaScript/, text);
    for (const text of ['value.a > 5 headers.b:c _exists_:value.d', 'a == "value.b" timestamp > now-1h', 'a - b'])
      assert.equal(hintFor(text, 'q'), undefined, text);
  });

  it('name an exclusion beside OR', () => {
    for (const text of ['a:1 OR NOT b:2', 'a OR -b', 'x (NOT (a) || b)'])
      assert.match(hintFor(text, 'q')?.text ?? '', /an exclusion needs brackets/, text);
    for (const text of ['a OR (NOT b)', 'a OR b != 1', 'a OR b NOT c', 'NOTE OR a:-5'])
      assert.equal(hintFor(text, 'q'), undefined, text);
  });

  it('correct an assignment and operators in small letters', () => {
    assert.equal(
      hintFor("value.id = 7 && key == 'value = 1'", 'filter')?.fix?.text,
      "value.id == 7 && key == 'value = 1'",
    );
    assert.match(hintFor('value.id = 7', 'q')!.text, /is read as a comparison/);
    assert.equal(hintFor('a:1 or b:"x or y"', 'q')?.fix?.text, 'a:1 OR b:"x or y"');
  });

  it('name OR without brackets, and JavaScript as a query', () => {
    for (const text of ['a b OR c', 'x (a > 1 && b > 2 || c > 3)']) assert.match(hintFor(text, 'q')!.text, /brackets/);
    assert.match(hintFor("value.a.startsWith('x')", 'q')!.text, /JavaScript/);
  });

  it('offer the query for a condition in another syntax', () => {
    for (const [text, fixed] of [
      ['qty <> 0', 'qty != 0'],
      ['100 <= total', 'total >= 100'],
      ['paid (10 < total < 20.5)', 'paid ((total > 10 total < 20.5))'],
      ["qty in (1, 'a, b')", "(qty == 1 OR qty == 'a, b')"],
      ['qty NOT IN (1,2)', '(qty != 1 qty != 2)'],
      ['total between 1 and 5', '(total >= 1 total <= 5)'],
      ['note is not null', 'note != null'],
      ["status like 'pa%'", 'status.keyword:pa*'],
      ['lines[0].sku == "s1"', 'lines.sku == "s1"'],
      ['customer.name = Anna Smith', 'customer.name = "Anna Smith"'],
    ] as const)
      for (const kind of [kindOf(text), 'q'] as const) {
        const { fix } = hintFor(text, kind, true) ?? {};
        assert.deepEqual([fix?.text, fix?.kind], [fixed, 'q'], text);
      }
    for (const text of ['logged in (ok)', '"qty <> 0"', 'a == 1 OR b', 'a > 1 b < 2', 'args[0] failed'])
      assert.equal(hintFor(text, kindOf(text), true), undefined, text);
    for (const text of ['status == paid refund', 'user is null']) assert.equal(hintFor(text, kindOf(text)), undefined);
  });

  it('are silent about sound queries', () => {
    for (const text of ['a (b OR c)', 'a > 1 OR b == "x y" OR c:[1 TO 2]', '"id": 7 x', 'salt and pepper'])
      assert.equal(hintFor(text, 'q'), undefined, text);
    for (const text of ['value.a >= 1', 'let a = 1; return value.b != a'])
      assert.equal(hintFor(text, 'filter'), undefined, text);
  });

  it('name a field that no record has, and the one that may be meant', () => {
    const known = ['offset', 'value', 'value.status', 'value.status.keyword', 'value.customer.country'];
    assert.equal(unknownFieldHint('country:DE', known)?.fix?.text, 'customer.country:DE');
    assert.equal(unknownFieldHint('offset > 1 value.stauts == "x"', known)?.fix?.text, 'offset > 1 status == "x"');
    assert.equal(unknownFieldHint('_id == "a"', ['value._id'])?.fix?.text, 'value._id == "a"');
    assert.equal(unknownFieldHint(String.raw`a\(b == 1`, ['value.a(b']), undefined);
    assert.deepEqual(unknownFieldHint('colour:red', known), { text: 'The newest records have no field colour.' });
    assert.equal(unknownFieldHint('value.status.keyword:x _exists_:a cust*:b', known), undefined);
  });
});

it('narrows the filter with a click on a value', () => {
  for (const [kind, text, expected] of [
    ['q', 'id == 12', 'id == 12 id == 1'],
    ['q', 'customer.id == 1', 'customer.id == 1 id == 1'],
    ['q', 'id == 1 paid', 'id == 1 paid'],
    ['q', 'id == 1 OR paid', '(id == 1 OR paid) id == 1'],
    ['filter', 'value.id == 12', 'value.id == 12 && value.id == 1'],
    ['filter', 'key && value.id == 1', 'key && value.id == 1'],
    ['filter', 'value.a || value.b', '(value.a || value.b) && value.id == 1'],
  ] as const)
    assert.deepEqual(narrowed({ text, kind }, 'value.id == 1', 'id == 1'), { text: expected, kind });
  assert.deepEqual(narrowed({ text: 'a "b"', kind: 'search' }, '', 'id == 1'), {
    text: '"a \\"b\\"" id == 1',
    kind: 'q',
  });
});
