import assert from 'node:assert/strict';
import { test } from 'node:test';
import { emptySinceMs } from '../../../src/coordinator/group/core/index.ts';
import { ClassicClient, formGroup } from '../support/classic-client.ts';
import { ConsumerClient } from '../support/consumer-client.ts';
import { CoreHarness } from '../support/core-harness.ts';
import { ShareClient } from '../support/share-client.ts';
import { StreamsClient } from '../support/streams-client.ts';

const JOINS: Readonly<Record<string, (harness: CoreHarness) => unknown>> = {
  classic: (harness) => formGroup(harness, [new ClassicClient(harness)]),
  consumer: (harness) => new ConsumerClient(harness, 'a').heartbeat(),
  share: (harness) => new ShareClient(harness, 'a').heartbeat(),
  streams: (harness) => new StreamsClient(harness, 'a').heartbeat(),
};

for (const [type, join] of Object.entries(JOINS))
  test(`the log says when the last member of a ${type} group has left`, () => {
    const harness = new CoreHarness();
    for (const topic of ['t', 'in']) harness.topic(topic, 2);
    const sinceMs = () => emptySinceMs([...harness.core.groups.values()][0]!);
    join(harness);
    const joinedMs = harness.core.env.wallMs();
    assert.equal(sinceMs(), undefined);
    harness.advance(120_000);
    const leftMs = sinceMs()!;
    assert.ok(leftMs > joinedMs);
    harness.advance(600_000);
    harness.restart();
    assert.equal(sinceMs(), leftMs);
  });

test('a group that never had a member has not been left', () => {
  assert.equal(emptySinceMs(new CoreHarness().core.classicGroupOrCreate('offsets-only')!), undefined);
});
