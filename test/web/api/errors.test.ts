import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KafkaError } from '../../../src/client/index.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { statusOf } from '../../../src/web/api/errors.ts';

test('an error that passes has the status 503, so that clients send the request again', () => {
  const statuses = {
    KAFKA_STORAGE_ERROR: 503,
    OFFSET_NOT_AVAILABLE: 503,
    NOT_ENOUGH_REPLICAS: 503,
    CORRUPT_MESSAGE: 400,
    UNKNOWN_TOPIC_OR_PARTITION: 404,
  };
  for (const [name, status] of Object.entries(statuses))
    assert.equal(statusOf(new KafkaError(ErrorCode[name as keyof typeof ErrorCode])), status, name);
});
