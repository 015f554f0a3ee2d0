import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LookUps } from '../../../src/web/search/index/look-ups.ts';
import { lonelyServices } from '../host/support/web.ts';

test("a user whose searches fill all threads does not delay another user's", () => {
  const threads: unknown[][] = [];
  const newThread = () => {
    const users: unknown[] = [];
    threads.push(users);
    return { call: (_: string, { user }: { user: string }) => new Promise(() => users.push(user)) };
  };
  const { host, kafka } = lonelyServices();
  kafka.close();
  const lookUps = new LookUps(host, { newThread } as never);
  const count = lookUps.idleThreads;
  for (const user of [...Array(31).fill('ada'), 'bob', 'ada'])
    void lookUps.lookUp({ task: {}, stored: [{}], user } as never, [], new AbortController().signal);
  assert.deepEqual(threads.slice(count), [['bob']]);
});
