import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Writable } from 'node:stream';
import { after, before, test } from 'node:test';
import { Admin, Consumer } from '@platformatic/kafka';
import { Chronik } from '../../../src/server/index.ts';
import { withFolder } from '../../support/process.ts';
import { Commands } from '../support/commands.ts';

let server: Chronik;
let commands: Commands;
let admin: Admin;
before(async () => {
  server = await Chronik.start({
    storage: 'memory',
    settings: { 'num.partitions': 4, 'group.initial.rebalance.delay.ms': 0 },
  });
  commands = new Commands(server);
  admin = new Admin(clientOptions());
});
after(async () => {
  await admin.close();
  await server.stop();
});

function clientOptions(): { clientId: string; bootstrapBrokers: string[] } {
  return { clientId: 'other', bootstrapBrokers: [server.bootstrapServers] };
}

async function committed(group: string): Promise<bigint[]> {
  const [found] = await admin.listConsumerGroupOffsets({ groups: [group] });
  const partitions = found!.topics.flatMap((topic) => topic.partitions);
  return partitions
    .sort((a, b) => a.partitionIndex - b.partitionIndex)
    .map(({ committedOffset }) => committedOffset)
    .filter((offset) => offset >= 0n);
}

/** Takes this many records, and is gone then. */
function reader(count: number, seen: string[]): Writable {
  return new Writable({
    write(chunk: Buffer, _encoding, done) {
      if (seen.length === count) {
        done(Object.assign(new Error('write EPIPE'), { code: 'EPIPE' }));
        return;
      }
      seen.push(chunk.toString());
      done();
    },
  });
}

test('consume commits exactly the offsets of printed records, but not those before a closed pipe', async () => {
  await commands.produce(['read', '-p', '0'], 'a\nb\nc\nd\ne\n');
  const seen: string[] = [];
  await commands.consumeInto(['read', '--group', 'readers'], reader(2, seen));
  assert.deepEqual([seen, await committed('readers')], [['a\n', 'b\n'], []]);
  assert.equal(await commands.text(['read', '--group', 'readers', '-n', '2']), 'a\nb\n');
  assert.equal(await commands.text(['read', '--group', 'readers', '-n', '1']), 'c\n');
  assert.deepEqual(await committed('readers'), [3n]);
});

test('consume commits the records of --exec only when the whole command has succeeded', () =>
  withFolder(async (folder) => {
    await commands.produce(['passed', '-p', '0'], 'a\nb\nc\n');
    const pass = (command: string, ...more: string[]) =>
      commands.text(['passed', '--group', 'passers', '--exec', command, ...more]);
    await pass(`cat >> ${folder}/out`, '-n', '1');
    // Without --max, the failure itself must end the command.
    await assert.rejects(pass('cat > /dev/null; exit 3'), /ended with status 3, so its records are not committed/);
    await assert.rejects(pass('false | cat', '-n', '2'), /ended with status 1/);
    assert.deepEqual(await committed('passers'), [1n]);
    await pass(`cat >> ${folder}/out`, '-n', '2');
    assert.deepEqual([readFileSync(`${folder}/out`, 'utf8'), await committed('passers')], ['a\nb\nc\n', [3n]]);
    await assert.rejects(commands.text(['passed', '--exec', 'cat']), /--exec needs a command and --group/);
  }));

for (const [kind, options] of [
  ['of Java’s default assignors', { protocols: ['range', 'cooperative-sticky'] }],
  ['of cooperative members', { protocols: ['cooperative-sticky'] }],
  ['of the newer protocol', { groupProtocol: 'consumer' }],
] as const) {
  test(`consume shares the partitions of a group ${kind}`, async () => {
    const topic = `shared-${'protocols' in options ? options.protocols.length : 'newer'}`;
    const records = Array.from({ length: 4 }, (_, partition) => `{"value":"${partition}","partition":${partition}}\n`);
    await commands.produce([topic, '--json'], records.join(''));
    const other = new Consumer({
      ...clientOptions(),
      groupId: topic,
      ...('protocols' in options
        ? { heartbeatInterval: 100, protocols: options.protocols.map((name) => ({ name, version: 3 })) }
        : { groupProtocol: options.groupProtocol }),
    });
    try {
      const stream = await other.consume({ topics: [topic], autocommit: false });
      stream.on('error', () => undefined);
      while ((other.assignments?.[0]?.partitions.length ?? 0) < 4) await nextEvent(other);
      const text = await commands.text([topic, '--group', topic, '-n', '2']);
      assert.equal(new Set(text.trim().split('\n')).size, 2);
      assert.deepEqual(await committed(topic), [1n, 1n]);
    } finally {
      await other.close(true);
    }
  });
}

async function nextEvent(consumer: Consumer): Promise<void> {
  await new Promise((resolve) => consumer.once('consumer:heartbeat:end', resolve));
}
