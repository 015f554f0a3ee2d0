/**
 * Reads Iceberg tables with real engines. Spark, Polars, ClickHouse and Daft must get the same awkward rows as a consumer,
 * and in Spark, the view of Debezium's topic must equal its table in PostgreSQL.
 */
import { join } from 'node:path';
import { Cluster } from '../../test/support/system/cluster.ts';
import { expect } from '../../test/support/system/expect.ts';
import { startPostgres } from '../../test/support/system/postgres.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { runProgram } from '../../test/support/system/tools.ts';
import { topicWith } from '../storage/tiered/topics.ts';
import { KEEP, readFlags } from '../support/flags.ts';
import { converters, startDebezium, TOOLS } from './engines/debezium.ts';

const { values } = readFlags({
  '--only PART': 'awkward (rows in four engines) or debezium',
  ...KEEP,
});
const TOPIC_SETTINGS = {
  'iceberg.enable': 'true',
  'iceberg.commit.interval.ms': '1000',
  'cleanup.policy': 'compact',
  // The checks count every record.
  'min.compaction.lag.ms': '86400000',
};

const directory = temporaryDirectory('engines');
const ends: (() => unknown)[] = [];

async function python(file: string, ...parameters: readonly unknown[]): Promise<void> {
  const script = join(import.meta.dirname, 'engines', file);
  const { code, output } = await runProgram(join(TOOLS, 'venv/bin/python'), ['-B', script, ...parameters.map(String)], {
    // Nothing may report its use, or look for credentials.
    environment: {
      TZ: 'UTC',
      DO_NOT_TRACK: 'true',
      SCARF_NO_ANALYTICS: 'true',
      AWS_EC2_METADATA_DISABLED: 'true',
      TOOLS,
    },
    folder: directory.path,
    timeoutMs: 900_000,
  });
  expect(code === 0, output);
  for (const line of output.match(/^ok .*/gm) ?? []) console.log(line);
}

try {
  const settings = { 'remote.log.storage.system.enable': 'true', 'object.store.url': join(directory.path, 'store') };
  const cluster = await Cluster.plan({ kind: 'chronik', directory: join(directory.path, 'node'), nodes: 1, settings });
  ends.push(() => cluster.killAll());
  const node = cluster.nodes[0]!;
  node.launchAlone();
  await cluster.launch();
  const url = `http://${node.address.host}:${node.address.kafkaPort + 2_000}`;

  if (values.only !== 'debezium') {
    await topicWith(cluster, 'odd.data', 2, TOPIC_SETTINGS);
    await python('awkward.py', url, cluster.bootstrap);
  }
  if (values.only !== 'awkward') {
    for (const format of ['avro', 'json']) await topicWith(cluster, `${format}.public.wide`, 2, TOPIC_SETTINGS);
    const postgres = await startPostgres(directory.path);
    ends.push(() => postgres.stop());
    await python('changes.py', 'create', url, postgres.port);
    const stop = await startDebezium(directory.path, cluster.bootstrap, postgres, {
      avro: converters('avro', url),
      json: { ...converters('json', url), 'tombstones.on.delete': false },
    });
    ends.push(stop);
    await python('changes.py', 'compare', url, postgres.port);
  }
} catch (error) {
  console.error(`${(error as Error).stack}\nrepeat with: node compat/run.ts web/engines --keep`);
  process.exitCode = 1;
} finally {
  for (const end of ends.toReversed()) await end();
  if (values.keep) console.log(`kept ${directory.path}`);
  else directory.remove();
}
