import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isoTimeText, parseIsoDate, parseIsoMs, parseIsoTime } from '../../src/base/index.ts';
import { NOTATIONS } from '../support/time-notations.ts';

test('the notations of common languages and databases give their instants', () => {
  for (const [text, utc] of NOTATIONS) assert.equal(isoTimeText(parseIsoTime(text)!), utc, text);
});

test('impossible days, hours and offsets are no times', () => {
  const texts = ['2026-02-29T10:00Z', '2026-13-01 10:00', '2026-03-00T10:00', '2026-03-10T24:00', '2026-03-10T10'];
  for (const text of [...texts, '2026-03-10T10:00+25', '2026-03-10 10:00 ERROR', '2026-03-10T10:00.5', 'March 3'])
    assert.equal(parseIsoMs(text), undefined, text);
});

test('dates count days, also in early and extended years', () => {
  for (const text of ['2024-02-29', '0050-12-31', '+012026-01-01', '-000001-06-30'])
    assert.equal(parseIsoDate(text)! * 86_400_000, Date.parse(`${text}T00:00Z`), text);
});
