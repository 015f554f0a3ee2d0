// The process that writes this node's Iceberg tables, one after the other, so that their number does not add to its
// memory. It may be killed at any time.
import { setTimeout as sleep } from 'node:timers/promises';
import { Channel, type Logger, systemClock } from '../../base/index.ts';
import { KafkaClient } from '../../client/index.ts';
import { memoryPlan, ServerConfig } from '../../config/index.ts';
import { configuredObjectStore, openObjectStore } from '../../object-store/index.ts';
import { remoteSchemas } from '../../schemas/index.ts';
import { type IcebergTable, type LocalNode, nodeNetwork } from '../api/index.ts';
import { ParquetEngine } from './parquet/engine.ts';
import { ENGINE_BYTES, type ToWriter, type WriterHost, type WriterStart } from './writer-messages.ts';
import { LIMITS, TableWriter } from './writing/table-writer.ts';
import { LogSource } from './writing/topic-source.ts';

const IDLE_MS = 250;

const channel = new Channel<WriterHost>((message) => process.send!(message, undefined, undefined, () => {}));
const ask = ((name, parameter) => channel.call('ask', { name, parameter })) as LocalNode['ask'];
const logger: Pick<Logger, 'warn'> = { warn: (fields, message) => void channel.call('warn', { fields, message }) };

process.on('message', (message: ToWriter) => {
  if (!channel.receive(message)) void run(message);
});
// `exit` would wait for DuckDB's work.
process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'));
// Ctrl-C reaches this process too, but the web process decides when it ends.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {});

async function run({ facts, folder }: WriterStart): Promise<never> {
  const config = new ServerConfig(new Map(facts.settings));
  const { scale } = memoryPlan(config);
  const limits = { ...LIMITS, bytesMax: LIMITS.bytesMax * scale };
  const store = await openObjectStore(configuredObjectStore(config)!, { exists: true });
  const engine = await ParquetEngine.open(folder, ENGINE_BYTES, scale);
  const network =
    facts.login === undefined
      ? new KafkaClient([facts.kafka], 'chronik-iceberg')
      : nodeNetwork(facts.nodeId, (request) => ask('relay', request));
  const shared = { store, engine, schemas: remoteSchemas(channel), clock: systemClock, logger, limits };
  const writerOf = (table: IcebergTable): TableWriter =>
    new TableWriter(table, {
      ...shared,
      source: new LogSource(network, table, () => ask('localReplicas', table.topicId)),
      remove: (keys) => ask('icebergRemove', keys),
      swap: (from, to) => ask('icebergSwap', { id: table.id, from, to }),
    });
  let writers = new Map<string, TableWriter>();
  for (;;) {
    const tables = await ask('icebergTables', 'own');
    writers = new Map(tables.map((table) => [table.id, writers.get(table.id) ?? writerOf(table)]));
    const due = tables.filter((table) => writers.get(table.id)!.isDue || writers.get(table.id)!.isAskedBy(table));
    // From a random start, so that a table that ends this process does not starve those after it.
    due.push(...due.splice(0, Math.floor(Math.random() * due.length)));
    for (const table of due) {
      const report = await writers.get(table.id)!.turn(table);
      await ask('icebergReport', report);
      // After an internal error, DuckDB refuses all work until the next process starts.
      if (report.error?.includes('database has been invalidated') === true) throw new Error(report.error);
    }
    if (due.length === 0) await sleep(IDLE_MS);
  }
}
