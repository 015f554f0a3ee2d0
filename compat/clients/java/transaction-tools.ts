/** Apache Kafka's tools for transactions and share groups. */
import { ErrorCode } from '../../../src/protocol/index.ts';
import { patiently, TransactionalId } from '../../../test/support/system/transactional-id.ts';
import { Wire } from '../../../test/support/system/wire.ts';
import { bootstrap, equal, expect, unique, until } from '../javascript/common.ts';
import { contains, createTopic, fill, launch, numbered, succeeds } from './tool.ts';

export const transactionTools: Readonly<Record<string, () => Promise<void>>> = {
  'transactions-tool': async () => {
    const topic = await createTopic('hanging');
    const place = { topic, partition: 0 };
    const wire = await Wire.open(bootstrap);
    const id = new TransactionalId(wire, unique('tx'), 1);
    equal(await patiently(() => id.init()), ErrorCode.NONE, 'start');
    equal(await patiently(() => id.add(place)), ErrorCode.NONE, 'add the partition');
    equal(await patiently(() => id.produce(place, ['open'])), ErrorCode.NONE, 'produce');
    const command = 'TransactionsCommand';
    contains(await succeeds(command, ['list']), [new RegExp(`${id.name}\\s+\\d+\\s+${id.producerId}\\s+Ongoing`)]);
    const described = await succeeds(command, ['describe', '--transactional-id', id.name]);
    contains(described, [/Ongoing/, `${topic}-0`]);
    const at = ['--topic', topic, '--partition', '0'];
    contains(await succeeds(command, ['describe-producers', ...at]), [
      new RegExp(`${id.producerId}\\s+${id.epoch}\\s`),
    ]);
    const reader = [
      '--topic',
      topic,
      '--from-beginning',
      '--timeout-ms',
      '5000',
      '--isolation-level',
      'read_committed',
    ];
    await fill(topic, ['key\tbehind']);
    expect(!/^behind$/m.test(await succeeds('consumer.ConsoleConsumer', reader)), 'a record behind the transaction');
    await succeeds(command, ['abort', ...at, '--start-offset', '0']);
    const shown = await succeeds('consumer.ConsoleConsumer', reader);
    contains(shown, [/^behind$/m]);
    expect(!/^open$/m.test(shown), `a record of the aborted transaction was read: ${shown}`);
    wire.close();
  },

  'share-groups-tool': async () => {
    const command = 'consumer.group.ShareGroupCommand';
    const topic = await createTopic('shared', 2);
    const group = unique('share');
    const entity = ['--entity-type', 'groups', '--entity-name', group];
    const settings = 'share.auto.offset.reset=earliest,share.delivery.count.limit=3';
    await succeeds('ConfigCommand', ['--alter', ...entity, '--add-config', settings]);
    contains(await succeeds('ConfigCommand', ['--describe', ...entity]), ['share.delivery.count.limit=3']);
    await fill(topic, numbered(20));
    const consumer = launch('consumer.ConsoleShareConsumer', ['--topic', topic, '--group', group]);
    await until(40, '20 records', () => new Set(consumer.output().match(/^v\d+$/gm)).size === 20);
    contains(await succeeds(command, ['--list']), [group]);
    contains(await succeeds(command, ['--describe', '--group', group, '--state']), [/Stable\s+1/]);
    contains(await succeeds(command, ['--describe', '--group', group, '--members']), [new RegExp(`${topic}:0`)]);
    consumer.stop();
    await consumer.done;
    await until(40, 'the group is empty and has its offsets', async () => {
      const output = await succeeds(command, ['--describe', '--group', group, '--offsets']);
      return new RegExp(`${group}\\s+${topic}\\s+0\\s+20\\s`).test(output);
    });
    const reset = ['--reset-offsets', '--group', group, '--topic', topic, '--to-earliest', '--execute'];
    contains(await succeeds(command, reset), [new RegExp(`${topic}\\s+0\\s+0`)]);
    await succeeds(command, ['--delete', '--group', group]);
    expect(!(await succeeds(command, ['--list'])).includes(group), 'the group was deleted');
  },
};
