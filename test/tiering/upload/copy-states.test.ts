import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Replica } from '../../../src/replication/index.ts';
import { UploadStates } from '../../../src/tiering/upload/index.ts';
import { ManualClock } from '../../log/manual-clock.ts';
import { FakePartition } from './support.ts';

test('a failure of the store is not given to partitions that copy nothing', async () => {
  const clock = new ManualClock();
  const error = { message: 'The store is overloaded.', timeMs: 1, isCurrent: true };
  const partitions = [{}, { remoteCopyDisabled: true }, { remoteSource: 'other' }].map(
    (settings) => new FakePartition(clock, settings) as unknown as Replica,
  );
  const states = await new UploadStates({ lastErrorOf: () => error }, clock, () => true).of(partitions);
  assert.deepEqual(
    states.map((each) => [each.mode, each.error]),
    [
      ['copying', error],
      ['stopped', null],
      ['attached', null],
    ],
  );
});
