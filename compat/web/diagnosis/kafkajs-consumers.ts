// Consumers of kafkajs in known states: kafkajs-consumers.ts BOOTSTRAP STATE... See states.ts. Ends with its input.
import { type Consumer, Kafka, logLevel } from 'kafkajs';
import { pause } from '../../../test/support/system/expect.ts';

const [bootstrap = '', ...states] = process.argv.slice(2);
const kafka = new Kafka({ brokers: [bootstrap], logLevel: logLevel.NOTHING });

async function consume(state: string): Promise<Consumer> {
  const name = `kafkajs-${state}`;
  const consumer = kafka.consumer({ groupId: name });
  await consumer.subscribe({ topic: name, fromBeginning: state !== 'new' });
  await consumer.run({
    // By default kafkajs commits only at the end of a batch, which takes this consumer minutes.
    ...(state === 'slow' && { autoCommitInterval: 5_000 }),
    async eachMessage({ message, heartbeat, pause: pausePartition }) {
      if (state === 'slow') await pause(1_000);
      if (String(message.value) !== 'poison') return;
      // kafkajs restarts the consumer by itself.
      if (state === 'crashing') throw new Error('cannot process the record');
      if (state === 'stopped') void consumer.disconnect();
      if (state === 'paused') pausePartition();
      // Without heartbeats, the coordinator would remove the member, and the group would be a stopped one.
      while (state === 'stuck') await pause(1_000).then(heartbeat);
    },
  });
  return consumer;
}

async function run(state: string): Promise<void> {
  await consume(state);
  while (state === 'rebalancing') {
    const second = await consume(state);
    await pause(1_000);
    await second.disconnect();
    await pause(3_000);
  }
}

process.stdin.on('end', () => process.exit(0)).resume();
process.stdout.write('started\n');
await Promise.all(states.map(run));
