// PostgreSQL, and Kafka Connect with Debezium's connector for it.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, chownSync, globSync, mkdirSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../../../test/support/free-port.ts';
import { until } from '../../../test/support/system/expect.ts';
import { cacheRoot } from '../../../test/support/system/paths.ts';
import { runProgram } from '../../../test/support/system/tools.ts';

export const TOOLS = join(cacheRoot, 'engines');
const HOST = '127.0.0.1';
const NOBODY = 65_534;

type Settings = Readonly<Record<string, string | number | boolean>>;

interface Postgres {
  readonly port: number;
  stop(): Promise<void>;
}

export async function startPostgres(parent: string): Promise<Postgres> {
  const programs = globSync('/usr/lib/postgresql/*/bin').at(-1)!;
  const [folder, port] = [join(parent, 'postgres'), await freePort()];
  mkdirSync(folder);
  // PostgreSQL refuses to run as root.
  const user = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY, cwd: folder } : undefined;
  if (user !== undefined) {
    chmodSync(parent, 0o711);
    chownSync(folder, NOBODY, NOBODY);
  }
  execFileSync(
    join(programs, 'initdb'),
    ['-U', 'postgres', '-A', 'trust', '-E', 'UTF8', '--locale=C', '-N', folder],
    user,
  );
  const settings = [
    `listen_addresses=${HOST}`,
    `port=${port}`,
    'unix_socket_directories=',
    'wal_level=logical',
    'fsync=off',
  ];
  const server = spawn(join(programs, 'postgres'), ['-D', folder, ...settings.flatMap((each) => ['-c', each])], {
    ...user,
    stdio: 'ignore',
  });
  const exit = once(server, 'exit');
  const isReady = async () =>
    (await runProgram(join(programs, 'pg_isready'), ['-h', HOST, '-p', `${port}`])).code === 0;
  await until(60_000, 'PostgreSQL starts', isReady);
  return {
    port,
    async stop() {
      server.kill('SIGQUIT');
      await exit;
    },
  };
}

export function converters(format: 'avro' | 'json', registryUrl: string): Settings {
  const name = format === 'avro' ? 'AvroConverter' : 'org.apache.kafka.connect.json.JsonConverter';
  return Object.fromEntries(
    ['key', 'value'].flatMap((side) => [
      [`${side}.converter`, name],
      [`${side}.converter.schema.registry.url`, registryUrl],
    ]),
  );
}

/** Starts a connector for each name, with which its topics begin. Returns a function that ends them. */
export async function startDebezium(
  folder: string,
  bootstrap: string,
  postgres: Postgres,
  connectors: Readonly<Record<string, Settings>>,
): Promise<() => void> {
  const file = (name: string, settings: Settings): string => {
    const path = join(folder, `${name}.properties`);
    writeFileSync(
      path,
      Object.entries(settings).reduce((text, [key, value]) => `${text}${key}=${value}\n`, ''),
    );
    return path;
  };
  const worker = file('worker', {
    'bootstrap.servers': bootstrap,
    listeners: `http://${HOST}:${await freePort()}`,
    'offset.storage.file.filename': join(folder, 'connect-offsets'),
    'plugin.discovery': 'service_load',
    ...converters('json', ''),
  });
  const files = Object.entries(connectors).map(([name, settings]) =>
    file(name, {
      name,
      'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
      'database.hostname': HOST,
      'database.port': postgres.port,
      'database.user': 'postgres',
      'database.dbname': 'postgres',
      'plugin.name': 'pgoutput',
      'slot.name': name,
      'publication.name': name,
      'topic.prefix': name,
      ...settings,
    }),
  );
  const log = openSync(join(folder, 'connect.log'), 'w');
  const options = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', `${TOOLS}/classes:${TOOLS}/libs/*`];
  const connect = spawn('java', [...options, 'org.apache.kafka.connect.cli.ConnectStandalone', worker, ...files], {
    stdio: ['ignore', log, log],
  });
  return () => void connect.kill('SIGKILL');
}
