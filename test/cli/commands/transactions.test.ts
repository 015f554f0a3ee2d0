import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { hangingAmong } from '../../../src/cli/commands/transaction/transaction-producers.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { Chronik } from '../../../src/server/index.ts';
import { jsonOf, type Outcome, runInProcess } from '../../support/run-command.ts';
import { TransactionalClient } from '../../support/transactional-client.ts';

let server: Chronik;
let environment: Record<string, string>;
before(async () => {
  server = await Chronik.start({ topics: [{ name: 'orders', partitions: 2 }] });
  environment = { CHRONIK_BOOTSTRAP_SERVERS: server.bootstrapServers };
});
after(() => server.stop());

const chronik = (...args: string[]): Promise<Outcome> => runInProcess(['transaction', ...args], { environment });
const json = <Result>(...args: string[]): Promise<Result> => jsonOf<Result>(['transaction', ...args], { environment });

interface Open {
  readonly partition: number;
  readonly start: number;
  readonly transactionalId: string | null;
  readonly producerId: number;
}

test('an operator finds the transaction that holds back a partition, and aborts it', async () => {
  const producer = await TransactionalClient.start(server.port, 'payments', 2);
  const { producerId } = producer;
  assert.equal(await producer.produce('orders', 1, 'open'), 0);
  const open = await json<readonly Open[]>('producers', 'orders');
  assert.deepEqual(
    open.map(({ partition, start, transactionalId }) => [partition, start, transactionalId]),
    [[1, 0, 'payments']],
  );
  assert.match(
    (await chronik('describe', 'payments')).stdout,
    /^payments {2}ONGOING .*\n\nTOPIC +PARTITION\norders +1\n$/,
  );
  assert.match((await chronik('list', '--state', 'Ongoing')).stdout, new RegExp(`payments +ONGOING +${producerId} +`));
  assert.deepEqual(await json('find-hanging', '--older-than', '0s'), [], 'its coordinator will end it');

  assert.match((await chronik('abort', 'payments')).stderr, /aborted the transaction of payments, unless .* committed/);
  assert.deepEqual(await json('producers', 'orders'), []);
  assert.equal(await producer.end(true), ErrorCode.PRODUCER_FENCED);
  assert.match((await chronik('abort', 'payments')).stderr, /payments has no open transaction: its state is EMPTY/);
  producer.close();
});

test('a transaction can be aborted in one partition, where its coordinator does not', async () => {
  const producer = await TransactionalClient.start(server.port, 'lost', 2);
  assert.equal(await producer.produce('orders', 0, 'open'), 0);
  const [open] = await json<readonly Open[]>('producers', 'orders', '--partitions', '0');
  const place = ['--topic', 'orders', '--partition', '0', '--start-offset', String(open!.start)];
  assert.match((await chronik('abort', ...place)).stderr, /aborted the transaction of producer \d+ in orders-0/);
  assert.deepEqual(await json('producers', 'orders'), []);
  producer.close();
});

test('no transaction is called hanging while a partition of the coordinator is offline', async () => {
  const client = {
    metadata: async () => ({
      brokers: [],
      topics: [{ name: '__transaction_state', partitions: [{ partitionIndex: 7, leaderId: -1 }] }],
    }),
    retry: (work: () => unknown) => work(),
  };
  const open = [{ producerId: 1 }];
  await assert.rejects(hangingAmong(client as never, open as never), /__transaction_state-7 has no leader/);
});

test('what does not exist, and a command line that makes no sense, are explained', async () => {
  assert.match((await chronik('describe', 'absent')).stderr, /there is no transactional id absent/);
  assert.match((await chronik('abort', 'absent')).stderr, /there is no transactional id absent/);
  assert.equal((await chronik('abort')).code, 2);
  assert.equal((await chronik('abort', '--topic', 'orders')).code, 2);
  assert.equal((await chronik('find-hanging', '--older-than', 'long')).code, 2);
  const nothing = await chronik('abort', '--topic', 'orders', '--partition', '0', '--start-offset', '9');
  assert.match(nothing.stderr, /no open transaction of orders-0 starts at offset 9/);
});
