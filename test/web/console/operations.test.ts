import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { Slots } from '../../../src/web/api/index.ts';
import { Operations, operationsOf } from '../../../src/web/console/nodes/operations.ts';
import { userServices } from '../../../src/web/host/services.ts';
import { eventually } from '../../support/patience.ts';
import { lonelyServices } from '../host/support/web.ts';

async function* untilStopped(signal: AbortSignal) {
  await once(signal, 'abort');
  yield { message: 'stopped', done: 0, total: 1 };
}

test('all logins of a user have the same list of long changes, and other users do not', (t) => {
  const { host } = lonelyServices();
  const [first, second, other] = ['ada', 'ada', 'bob'].map((name) => {
    const services = userServices(host, { name, groups: [], host: '10.0.0.1' }, host.facts.kafka);
    t.after(() => services.kafka.close());
    return operationsOf(services);
  });
  first!.start('rebalance', untilStopped);
  assert.deepEqual([second!.list().length, other!.list().length], [1, 0]);
  assert.throws(() => other!.stop(1), { statusCode: 404 });
});

test('a long change ends with the login that has started it, not with another one', async () => {
  const user = { all: new Map(), lastId: 0 };
  const cutOff: string[] = [];
  const slots = new Slots(8, () => new Error());
  const [first, second] = [1, 2].map(
    () =>
      new Operations(
        slots,
        user,
        () => {},
        ({ title }) => cutOff.push(title),
      ),
  );
  first!.start('rebalance', untilStopped);
  assert.deepEqual([first!.isChanging, second!.isChanging], [true, false]);
  second!.close();
  assert.equal(user.all.get(1).abort.signal.aborted, false);
  first!.close();
  assert.deepEqual(cutOff, ['rebalance']);
  await eventually(() => second!.list()[0]!.state === 'stopped' && !first!.isChanging, 'the end of the change');
});
