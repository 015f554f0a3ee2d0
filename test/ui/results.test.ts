import assert from 'node:assert/strict';
import { it } from 'node:test';
import { MARK, withMarks } from '../../ui/src/pages/search/marked-text.ts';
import { withoutNoise } from '../../ui/src/pages/sql/numbers.ts';
import { csvOf, jsonLinesOf } from '../../ui/src/pages/sql/result-files.ts';
import { categories, timeCharts } from '../../ui/src/pages/sql/series.ts';

/** Columns as `name TYPE`, and rows, each separated by commas. */
function resultOf(columns: string, rows: readonly string[], query = '') {
  return {
    query,
    columns: columns.split(',').map((each) => ({ name: each.split(' ')[0]!, type: each.split(' ')[1]! })),
    rows: rows.map((row) => ({ cells: row.split(',') })),
  };
}

it('gives series of different scales their own charts, but not the categories of one column', () => {
  const namesOf = (columns: string, rows: readonly string[]) =>
    timeCharts(resultOf(columns, rows))?.charts.map((chart) => chart.map(({ name }) => name).join());
  assert.deepEqual(
    namesOf('day DATE,orders BIGINT,total DOUBLE,sent BIGINT', ['2026-01-01,20,-9000,8', '2026-01-02,30,50,9']),
    ['orders,sent', 'total'],
  );
  assert.deepEqual(namesOf('day DATE,status VARCHAR,n BIGINT', ['2026-01-01,a,1', '2026-01-02,b,9000']), ['a,b']);
});

it('draws bars for categories, and not for lists of records', () => {
  assert.deepEqual(categories(resultOf('status VARCHAR,n DOUBLE', ['paid,3', 'sent,Infinity'])), {
    by: 'status',
    labels: ['paid', 'sent'],
    series: [{ name: 'n', values: [3, null] }],
  });
  const codes = ['code BIGINT,n BIGINT', ['200,9', '404,1']] as const;
  assert.deepEqual(categories(resultOf(...codes, 'select code, count(*) from t group by 1'))?.labels, ['200', '404']);
  assert.equal(categories(resultOf(...codes)), undefined);
  assert.equal(categories(resultOf('status VARCHAR,total DOUBLE', ['paid,3', 'paid,4'])), undefined);
  assert.equal(categories(resultOf('order_id BIGINT,status VARCHAR', ['1,paid', '2,sent'])), undefined);
});

it('takes the numbers that rows are grouped by as labels', () => {
  const titleOf = (columns: string, rows: readonly string[], query: string): string | undefined => {
    const bars = categories(resultOf(columns, rows, query));
    return bars && `${bars.series.map(({ name }) => name)} by ${bars.by}`;
  };
  const counts = ['n BIGINT,code BIGINT', ['9,200', '1,404']] as const;
  for (const rest of [
    'group by 2',
    'GROUP BY t."Code" order by 1',
    'where a in (select a from u group by 1) group by code;',
  ])
    assert.equal(titleOf(...counts, `select count(*) n, code from t ${rest}`), 'n by code', rest);
  assert.equal(titleOf(...counts, 'select n, code from (select code, count(*) n from t group by 1)'), undefined);
  assert.equal(titleOf('y BIGINT,m BIGINT,total DOUBLE', ['2026,1,5', '2026,2,5'], 'group by 1, 2'), 'total by y, m');
  for (const query of [
    'select count(*) n, code from t group by all',
    'with t as (select a, max(b) b from u group by 1) select round(sum(a), 2) n, floor(b / 100) code from t GROUP BY ALL;',
    'from t select count() as n, code, group by all order by n',
  ])
    assert.equal(titleOf(...counts, query), 'n by code', query);
  assert.equal(titleOf(...counts, 'select * from t group by all'), undefined);
});

it('shows sums without the error of adding, and other numbers with all digits', () => {
  assert.deepEqual(['158325.4399999997', '0.30000000000000004', '-99.99999999999997'].map(withoutNoise), [
    '158325.44',
    '0.3',
    '-100',
  ]);
  assert.equal(withoutNoise('899975.760000001'), '899975.76');
  for (const text of [
    '0.3333333333333333',
    '1797915500.000012',
    '1797915500.999987',
    '1234567890.00001',
    '0.1234567000009876',
    '1.00001',
    '0.000000000000001234',
    '1e+21',
    'NaN',
  ])
    assert.equal(withoutNoise(text), text);
});

it('marks the matches of a search in a text, without repeating it', () => {
  const found = `${MARK.before}404${MARK.after} $&`;
  assert.equal(withMarks('GET /a 404 $& 5ms', [found]), `GET /a ${found} 5ms`);
  assert.equal(withMarks(`${'x '.repeat(200)}404 $&`, [found]), found);
});

it('a file has the numbers that the table shows', () => {
  const columns = [{ name: 'sum', type: 'DOUBLE' }];
  const shown = { options: { time_zone: 'UTC' }, columns, rows: [{ cells: ['1306545.3000000082'] }] };
  assert.deepEqual([csvOf(shown), jsonLinesOf(shown)], ['\ufeffsum\r\n1306545.3\r\n', '{"sum":1306545.3}\n']);
});
