import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AclOperation, AclResource } from '../../src/api/index.ts';
import { answerUser } from '../../src/server/web/permissions.ts';
import type { WebAnswers } from '../../src/server/web/process.ts';

test('only who may read a topic learns where its files can be read', async () => {
  const answers = { flushedOffsets: () => ({ 0: 7 }), searchable: () => [] } as unknown as WebAnswers;
  const allows = (
    user: { name: string },
    operation: AclOperation,
    resource: AclResource,
    name: string | null,
  ): boolean =>
    user.name === 'alice' && operation === AclOperation.Read && resource === AclResource.Topic && name === 'orders';
  const topicOf = (id: string): string | undefined => ({ a: 'orders', b: 'secret' })[id];
  const broker = { allows, permits: () => false };
  const ask = (name: string, id: string) =>
    answerUser(answers, broker, { name, groups: [], host: '10.0.0.1' }, topicOf).flushedOffsets(id);
  assert.deepEqual(await ask('alice', 'a'), { 0: 7 });
  for (const [user, id] of [
    ['alice', 'b'],
    ['alice', 'unknown'],
    ['bob', 'a'],
  ] as const)
    assert.throws(() => ask(user, id), { statusCode: 403 });
});
