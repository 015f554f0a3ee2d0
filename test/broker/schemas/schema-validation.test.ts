import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CheckSchemas, SchemaRules } from '../../../src/api/index.ts';
import { silentLogger, systemClock } from '../../../src/base/index.ts';
import { SchemaValidation } from '../../../src/broker/index.ts';
import { buildBatch, Compression, ErrorCode, errorInfo } from '../../../src/protocol/index.ts';
import type { Partition } from '../../../src/replication/index.ts';

const RULES: SchemaRules = { key: undefined, value: { strategy: 'topic', checksPayload: false } };
const MARK = Buffer.of(0, 0, 0, 0, 7);
const partition = (topic: string) => ({ topic, settings: { maxMessageBytes: 1_000 } }) as Partition;
const batch = (value: Buffer) => buildBatch([{ value, timestamp: 0 }]);

test('a known mark needs no question, until it expires; other topics and strategies ask again', async () => {
  let nowMs = 0;
  let questions = 0;
  const ask: CheckSchemas = async () => {
    questions++;
    return { faults: [], accepted: [{ side: 'value', isHeader: false, bytes: MARK }] };
  };
  const validation = new SchemaValidation(ask, { ...systemClock, monotonicMs: () => nowMs }, silentLogger);
  const asks = async (topic: string, value: Buffer, rules = RULES) => {
    const before = questions;
    await validation.check(partition(topic), rules, batch(value));
    return questions > before;
  };
  assert.equal(await asks('a', MARK), true);
  assert.equal(await asks('a', Buffer.concat([MARK, MARK])), false);
  assert.equal(await asks('a', Buffer.of(1, 0, 0, 0, 7)), true);
  assert.equal(await asks('b', MARK), true);
  assert.equal(await asks('a', MARK, { key: undefined, value: { strategy: 'record', checksPayload: false } }), true);
  assert.equal(await asks('a', MARK, { key: undefined, value: { strategy: 'topic', checksPayload: true } }), true);
  nowMs = 2_000;
  assert.equal(await asks('a', MARK), true);
});

test('a batch with much to decompress is left to the validator', async () => {
  const validation = new SchemaValidation(async () => ({ faults: [], accepted: [] }), systemClock, silentLogger);
  const large = buildBatch([{ key: Buffer.alloc(600_000) }], { compression: Compression.Zstd });
  const verdict = validation.check(partition('a'), RULES, large);
  assert.ok(verdict instanceof Promise);
  assert.deepEqual(await verdict, {});
});

test('while schemas cannot be read, the error is one that producers retry', async () => {
  const validation = new SchemaValidation(() => Promise.reject(new Error('no leader')), systemClock, silentLogger);
  const { refusal } = await validation.check(partition('a'), RULES, batch(MARK));
  assert.equal(errorInfo.get(refusal!.errorCode)!.retriable, true);
  assert.match(refusal!.errorMessage, /cannot be checked now: no leader/);
});

test('a batch that takes too long is refused without blaming a record', async () => {
  const ask = async () => ({ faults: [], accepted: [], batchFault: 'it takes too long' });
  const { refusal } = await new SchemaValidation(ask, systemClock, silentLogger).check(
    partition('a'),
    RULES,
    batch(MARK),
  );
  assert.deepEqual([refusal!.errorCode, refusal!.recordErrors], [ErrorCode.INVALID_RECORD, []]);
});
