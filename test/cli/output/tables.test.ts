import assert from 'node:assert/strict';
import { test } from 'node:test';
import { displayText, displayWidth, reflow, wrapText } from '../../../src/cli/output/display-text.ts';
import { type Cell, printTable } from '../../../src/cli/output/output.ts';
import { withTerminal } from '../../../src/cli/output/terminal.ts';

async function printed(rows: readonly (readonly Cell[])[], columns: number | undefined): Promise<string[]> {
  let text = '';
  const write = (more: string): void => {
    text += more;
  };
  const screen = { write, isTTY: columns !== undefined, columns };
  const terminal = { stdout: screen, stderr: screen, environment: { NO_COLOR: '1' }, ask: undefined };
  await withTerminal(terminal, async () => printTable(['TOPIC', 'LAG', 'MEMBER'], rows));
  return text.trimEnd().split('\n');
}

const LONG = 'com.example.billing.invoices-created.v1';
const MEMBER = 'consumer-billing-1-0f9e8d7c-6b5a-4f3e-2d1c-0b9a8f7e6d5c';

test('a table fits the terminal, and long names are wrapped', async () => {
  for (const columns of [80, 50, 20]) {
    const lines = await printed([[LONG, 12_345_678, MEMBER]], columns);
    for (const line of lines) assert.ok(displayWidth(line) <= columns, `${columns}: ${line}`);
    assert.match(lines.join('\n'), /\b12345678\b/);
  }
  assert.deepEqual(await printed([['orders-of-last-year', 5, 'one two three four']], 43), [
    'TOPIC               LAG  MEMBER',
    'orders-of-last-       5  one two three four',
    'year',
  ]);
});

test('columns that do not fit continue below, next to the first column', async () => {
  assert.deepEqual(await printed([['a-topic-with-name', 12_345, 'one-two-three-four']], 30), [
    'TOPIC                LAG',
    'a-topic-with-name  12345',
    '',
    'TOPIC           MEMBER',
    'a-topic-with-   one-two-three-',
    'name            four',
  ]);
});

test('without a terminal, each row is one line', async () => {
  const lines = await printed(
    [
      [LONG, 1, MEMBER],
      ['a', 10, null],
    ],
    undefined,
  );
  assert.deepEqual(lines.slice(1), [`${LONG}    1  ${MEMBER}`, `${'a'.padEnd(LONG.length)}   10  -`]);
});

test('wide characters take two columns, and combining marks none', async () => {
  assert.deepEqual(['日本', 'é', 'e\u0301', '👩‍👩‍👧', 'ｶ'].map(displayWidth), [4, 1, 1, 2, 1]);
  const lines = await printed(
    [
      ['日本', 1, 'a'],
      ['abcd', 2, 'b'],
    ],
    80,
  );
  assert.deepEqual(lines.slice(1), ['日本     1  a', 'abcd     2  b']);
});

test('control characters are escaped', () => {
  assert.equal(displayText('a\u001b[2Jb\n\u0007\u202e'), 'a\\e[2Jb\\n\\u0007\\u202e');
  assert.equal(displayText('grüße 日本'), 'grüße 日本');
});

test('a line that is too long is wrapped without losing text', () => {
  for (let columns = 1; columns < LONG.length; columns++) assert.equal(wrapText(LONG, columns).join(''), LONG);
  assert.deepEqual(wrapText('abcdefghij', 4), ['abcd', 'efgh', 'ij']);
  assert.deepEqual(wrapText('ab-cd-ef', 6), ['ab-cd-', 'ef']);
  assert.deepEqual(wrapText('日本語', 3), ['日', '本', '語']);
});

test('--help wraps its text, but not the commands', () => {
  const text = 'one two three four\nfive\n\nExamples:\n  chronik topic list --internal\n';
  assert.equal(reflow(text, 12), 'one two\nthree four\nfive\n\nExamples:\n  chronik topic list --internal\n');
});
