import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeText } from '../../src/protocol/recent-texts.ts';

const decoded = (bytes: Buffer): string => decodeText(Buffer.concat([Buffer.from('..'), bytes]), 2, bytes.length);

test('texts that share a place among the recent ones are not taken for each other', () => {
  for (let round = 0; round < 2; round++) {
    for (let number = 0; number < 5_000; number++) assert.equal(decoded(Buffer.from(`t-${number}`)), `t-${number}`);
  }
});

test('bytes are never taken for a recent text whose characters have their values', () => {
  for (let code = 0x80; code <= 0xff; code++) {
    for (let number = 0; number < 100; number++) {
      const text = `${number * 997}${String.fromCharCode(code)}`;
      assert.equal(decoded(Buffer.from(text)), text);
      assert.equal(decoded(Buffer.from(text, 'latin1')), `${number * 997}\ufffd`);
    }
  }
});
