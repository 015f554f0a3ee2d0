// Kafka Connect with Debezium's connector for PostgreSQL.
import { spawn } from 'node:child_process';
import { openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../../../test/support/free-port.ts';
import { cacheRoot } from '../../../test/support/system/paths.ts';
import type { Postgres } from '../../../test/support/system/postgres.ts';

export const TOOLS = join(cacheRoot, 'engines');
const HOST = '127.0.0.1';

type Settings = Readonly<Record<string, string | number | boolean>>;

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
