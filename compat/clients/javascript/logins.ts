/**
 * Logs in with each line of standard input (see compat/protocol/logins.ts), writes a record and reads it back. The argument names the client:
 * kafkajs or @platformatic/kafka.
 */
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { Consumer, MessagesStreamModes, Producer } from '@platformatic/kafka';
import { Kafka, logLevel, type SASLOptions } from 'kafkajs';

const TOPIC = 'logins';
const TIMEOUT_MS = 15_000;

interface Login {
  readonly bootstrap: string;
  readonly mechanism: string;
  readonly username: string;
  readonly password: string;
  /** Undefined without encryption. */
  readonly tls: { readonly ca: string; readonly cert?: string; readonly key?: string } | undefined;
}

/** Of the error and of those that caused it. */
function messagesOf(error: unknown): string[] {
  if (!(error instanceof Error)) return [];
  const causes = [...((error as AggregateError).errors ?? []), error.cause];
  return [`${error.name}: ${error.message}`, ...causes.flatMap(messagesOf)];
}

function groupOf(name: string): string {
  return `logins-${name.replaceAll(' ', '-')}`;
}

function late(): Promise<never> {
  return new Promise((_, reject) => setTimeout(() => reject(new Error('too late')), TIMEOUT_MS).unref());
}

async function kafkajs(name: string, login: Login): Promise<string> {
  const { bootstrap, username, password, tls } = login;
  const mechanism = login.mechanism.toLowerCase();
  const kafka = new Kafka({
    brokers: [bootstrap],
    ...(tls === undefined ? {} : { ssl: tls }),
    ...(mechanism === '' ? {} : { sasl: { mechanism, username, password } as SASLOptions }),
    logLevel: logLevel.NOTHING,
    retry: { retries: 2 },
  });
  const producer = kafka.producer();
  const consumer = kafka.consumer({ groupId: groupOf(name) });
  try {
    await producer.connect();
    const [sent] = await producer.send({ topic: TOPIC, messages: [{ value: name, partition: 0 }] });
    await consumer.connect();
    await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
    const read = new Promise<string>((resolve) => {
      void consumer.run({
        eachMessage: async ({ message }) => {
          if (message.offset === sent!.baseOffset) resolve(String(message.value));
        },
      });
    });
    return await Promise.race([read, late()]);
  } finally {
    await producer.disconnect();
    await consumer.disconnect();
  }
}

async function platformatic(name: string, login: Login): Promise<string> {
  const { bootstrap, mechanism, username, password, tls } = login;
  const connection = {
    clientId: 'tester',
    bootstrapBrokers: [bootstrap],
    timeout: TIMEOUT_MS,
    retries: 1,
    ...(tls === undefined ? {} : { tls: { ...tls } }),
    ...(mechanism === '' ? {} : { sasl: { mechanism: mechanism as 'PLAIN', username, password } }),
  };
  const producer = new Producer(connection);
  const consumer = new Consumer({ ...connection, groupId: groupOf(name) });
  try {
    const { offsets } = await producer.send({
      messages: [{ topic: TOPIC, partition: 0, value: Buffer.from(name) }],
      acks: -1,
    });
    const from = offsets![0]!.offset;
    const stream = await consumer.consume({ topics: [TOPIC], mode: MessagesStreamModes.EARLIEST, autocommit: false });
    const read = async (): Promise<string> => {
      for await (const message of stream) if (message.offset === from) return String(message.value);
      throw new Error('the stream ended');
    };
    return await Promise.race([read(), late()]);
  } finally {
    await producer.close(true);
    await consumer.close(true);
  }
}

const client = process.argv[2] === 'kafkajs' ? kafkajs : platformatic;
for await (const line of createInterface({ input: process.stdin })) {
  const [name, bootstrap, protocol, mechanism, username, password, ca, own] = line.split('\t') as string[];
  const pem = own === '' ? undefined : readFileSync(own!, 'utf8');
  const tls = protocol!.endsWith('SSL')
    ? { ca: readFileSync(ca!, 'utf8'), ...(pem === undefined ? {} : { cert: pem, key: pem }) }
    : undefined;
  const login = { bootstrap, mechanism, username, password, tls } as Login;
  try {
    const value = await client(name!, login);
    console.log(`${name}\t${value === name ? 'ok' : `read ${value}`}`);
  } catch (error) {
    console.log(`${name}\t${messagesOf(error).join('; ').replaceAll(/\s+/g, ' ')}`);
  }
}
process.exit(0);
