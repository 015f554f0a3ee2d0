import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Chronik } from '../../../src/server/index.ts';
import { freePort } from '../../support/free-port.ts';

test("a user's search is answered while another user has more searches open than there are places", async () => {
  await using chronik = await Chronik.start({
    topics: ['wide'],
    consolePort: 0,
    settings: {
      listeners: `SASL_PLAINTEXT://127.0.0.1:${await freePort()}`,
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.jaas.config': 'org.apache.kafka.common.security.plain.PlainLoginModule required user_ada="x" user_bob="x";',
    },
  });
  const leaving = new AbortController();
  const ask = (user: string, path: string, init: RequestInit = {}) =>
    fetch(chronik.consoleUrl + path, {
      headers: { authorization: `Basic ${btoa(`${user}:x`)}`, 'accept-encoding': 'identity' },
      signal: leaving.signal,
      ...init,
    });
  const search = (user: string, limit: number) =>
    ask(user, `/_api/topics/wide/records/search?search=word&maxLength=40000&limit=${limit}`);
  const body = `{"index":{}}\n{"text":"word ${'x'.repeat(30_000)}"}\n`.repeat(1_000);
  assert.equal((await ask('ada', '/wide/_bulk?filter_path=errors', { method: 'POST', body })).status, 200);

  // The answers are larger than the buffers of a connection, so each search keeps its place while nobody reads it.
  const running = await Promise.all([1, 2, 3].map(() => search('ada', 1_000)));
  const waiting = [4, 5, 6].map(() => search('ada', 1_000));
  let admitted = 0;
  const settled = Promise.allSettled(waiting.map((each) => each.then(() => admitted++)));
  try {
    // The second search begins after all of the other user's have arrived.
    for (let round = 0; round < 2; round++) assert.match(await (await search('bob', 1)).text(), /"isComplete":true/);
    assert.equal(admitted, 0);
    await running[0]!.body!.cancel();
    assert.equal((await Promise.race(waiting)).status, 200);
  } finally {
    leaving.abort();
    await settled;
  }
});
