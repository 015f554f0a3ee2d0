import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TopicImage } from '../../src/metadata/index.ts';
import { watchReplicas } from '../../src/server/metrics/replica-readiness.ts';

test('a node waits once for the replicas of all its event loops, except where there is no leader', () => {
  const partitions = [
    { partition: 0, leaderId: 2, replicas: [1, 2, 3], isr: [1, 2] },
    { partition: 1, leaderId: 2, replicas: [1_000_001, 2, 3], isr: [2, 3] },
    { partition: 2, leaderId: -1, replicas: [1, 2, 3], isr: [2] },
    { partition: 3, leaderId: 2, replicas: [2, 3], isr: [2] },
  ];
  const topics = () => [{ name: 'orders', partitions } as unknown as TopicImage];
  const behind = watchReplicas({ topics }, (id) => id % 1_000_000 === 1);
  assert.equal(behind(), 'replicas are catching up: 1, such as orders-1');
  partitions[1]!.isr.push(1_000_001);
  assert.equal(behind(), undefined);
  partitions[0]!.isr = [2];
  assert.equal(behind(), undefined);
});
