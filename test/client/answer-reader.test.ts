import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AnswerReader } from '../../src/client/connection/answer-reader.ts';

function framed(answer: Buffer): Buffer {
  const size = Buffer.alloc(4);
  size.writeInt32BE(answer.length);
  return Buffer.concat([size, answer]);
}

test('answers are whole however their bytes are split, although the buffer of a read is used again', () => {
  const answers = ['four', 'a longer answer', 'third'].map((text) => Buffer.from(text));
  const bytes = Buffer.concat(answers.map(framed));
  for (let readBytes = 1; readBytes <= bytes.length; readBytes++) {
    const found: Buffer[] = [];
    const reader = new AnswerReader((answer) => found.push(answer));
    const shared = Buffer.alloc(readBytes);
    for (let at = 0; at < bytes.length; at += readBytes) {
      assert.ok(reader.add(shared.subarray(0, bytes.copy(shared, 0, at))));
      shared.fill(0xff);
    }
    assert.deepEqual(found, answers, `reads of ${readBytes} bytes`);
  }
});

test('another protocol, and an answer without a correlation id, are refused', () => {
  for (const bytes of [Buffer.from('HTTP/1.1 400 Bad Request'), framed(Buffer.from('abc'))])
    assert.equal(new AnswerReader(() => assert.fail('no answer')).add(bytes), false);
});
