import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import pg from 'pg';
import { AclOperation, AclResource } from '../../../../src/api/index.ts';
import { silentLogger } from '../../../../src/base/index.ts';
import { createAcls, KafkaClient, sendRecords } from '../../../../src/client/index.ts';
import { secureSettings } from '../../../../src/security/index.ts';
import { serverOptions } from '../../../../src/server/options.ts';
import { type Server, startServer } from '../../../../src/server/server.ts';
import { temporaryDirectory } from '../../../support/system/temporary.ts';
import type { Ask } from './differential.ts';

const HOST = '127.0.0.1';
const [LITERAL, ALLOW] = [3, 3] as const;

/** A server in this process with PostgreSQL's port, and its web process. */
export class TestPort implements AsyncDisposable {
  readonly directory = temporaryDirectory('postgres');
  server!: Server;
  /** With the rights of the administrator. */
  kafka!: KafkaClient;
  adminPassword = '';
  /** The file of the certificate authority, if the ports are encrypted. */
  authority: string | undefined;
  readonly #clients: pg.Client[] = [];

  /** `security` is the protocol of the listener. With SASL, there are ACLs and the user admin. */
  static async start(
    security: 'PLAINTEXT' | 'SASL_PLAINTEXT' | 'SASL_SSL' = 'PLAINTEXT',
    more: Readonly<Record<string, string | number>> = {},
  ): Promise<TestPort> {
    const port = new TestPort();
    const keys = join(port.directory.path, 'keys');
    const secure = security === 'PLAINTEXT' ? [] : [...(await secureSettings(keys, [HOST, 'localhost']))];
    const settings = {
      ...Object.fromEntries(secure.filter(([name]) => security === 'SASL_SSL' || !name.startsWith('ssl.'))),
      'listener.security.protocol.map': `PLAINTEXT:${security}`,
      'postgres.port': 0,
      // With the default, a query gets a hundredth of a busy machine.
      'sql.niceness': 0,
      'query.timeout.secs': 120,
      'wal.sync.enable': false,
      ...more,
    };
    const storage = { folder: join(port.directory.path, 'data') };
    port.server = await startServer(serverOptions({ consolePort: 0, advertisedAddress: HOST, storage, settings }), {
      logger: silentLogger,
      onFatal: (error) => {
        throw error;
      },
    });
    port.adminPassword = /user_admin="(.*)"/.exec(new Map(secure).get('sasl.jaas.config') ?? '')?.[1] ?? '';
    port.authority = security === 'SASL_SSL' ? join(keys, 'authority.pem') : undefined;
    const login = { mechanism: 'PLAIN', user: 'admin', password: port.adminPassword } as const;
    const way = security === 'PLAINTEXT' ? {} : { security: { login, ...(port.tls && { tls: port.tls }) } };
    port.kafka = new KafkaClient([{ host: HOST, port: port.server.kafka.port, ...way }]);
    return port;
  }

  get port(): number {
    return this.server.postgresPort!;
  }

  get tls(): { ca: string } | undefined {
    return this.authority === undefined ? undefined : { ca: readFileSync(this.authority, 'utf8') };
  }

  async connect(config: pg.ClientConfig = {}): Promise<pg.Client> {
    const client = new pg.Client({
      host: HOST,
      port: this.port,
      user: 'ada',
      database: 'any',
      password: '-',
      ssl: this.tls ?? false,
      ...config,
    });
    this.#clients.push(client.on('error', () => {}));
    await client.connect();
    return client;
  }

  /** Creates the topic if it is missing, and sends the values as JSON. */
  async send(topic: string, values: readonly unknown[]): Promise<void> {
    await this.server.createTopics([topic]);
    for (let first = 0; first < values.length; first += 1_000) {
      const records = values.slice(first, first + 1_000).map((value, at) => ({
        timestamp: Date.now(),
        key: Buffer.from(`${first + at}`),
        value: Buffer.from(JSON.stringify(value)),
      }));
      await sendRecords(this.kafka, { topic, partition: 0 }, records);
    }
  }

  allow(user: string, topic: string, operation: AclOperation = AclOperation.Read): Promise<void> {
    const resource = { resourceType: AclResource.Topic, resourceName: topic, patternType: LITERAL } as const;
    return createAcls(this.kafka, [
      { ...resource, principal: `User:${user}`, host: '*', operation, permission: ALLOW },
    ]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.kafka.close();
    await this.server.stop();
    await Promise.all(this.#clients.map((client) => client.end()));
    this.directory.remove();
  }
}

/** The rows of a query, as lists. */
export async function rowsOf(client: pg.Client, text: string, values: unknown[] = []): Promise<unknown[][]> {
  return (await client.query({ text, values, rowMode: 'array' })).rows;
}

/** Asks for the columns of a query, and its values as text. */
export function textAnswers(client: pg.Client): Ask {
  return async (text) => {
    const { fields, rows } = await client.query({
      text,
      rowMode: 'array',
      types: { getTypeParser: () => String } as never,
    });
    return { columns: fields.map(({ name, dataTypeID }) => ({ name, oid: dataTypeID })), rows };
  };
}
