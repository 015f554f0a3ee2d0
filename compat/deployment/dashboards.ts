// Runs every query of deploy/grafana/ against a Prometheus that scrapes three nodes under load. Fails if one returns nothing.
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { KafkaClient, sendRecords } from '../../src/client/index.ts';
import { Cluster } from '../../test/support/system/cluster.ts';
import { repositoryRoot } from '../../test/support/system/paths.ts';
import { startPrometheus } from '../../test/support/system/prometheus.ts';
import { startS3 } from '../../test/support/system/s3-server.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { topicWith } from '../storage/tiered/topics.ts';
import { createExampleData } from '../web/console/example-data.ts';

const METRICS_DISTANCE = 1_000;
const CONSOLE_DISTANCE = 2_000;
/** Enough samples for a rate, and a failover with its elections among them. */
const LOAD_MS = 30_000;
/** What Grafana would fill in. Nothing fails here, so that what selects failures would find none. */
const VARIABLES = { $__rate_interval: '1m', $node: '.*', $topic: '.*', '{outcome!="ok"}': '' };
const TIERED = 'archive';
/** Closed segments leave the nodes at once. */
const TIERED_SETTINGS = {
  'remote.storage.enable': 'true',
  'segment.bytes': `${1 << 20}`,
  'local.retention.bytes': '1',
  'remote.copy.interval.ms': '1000',
};
const TIERED_BATCH = Array.from({ length: 50 }, () => ({ value: Buffer.alloc(1_000, 'a'), timestamp: Date.now() }));

interface Target {
  readonly expr: string;
}
interface Panel {
  readonly title: string;
  readonly type: string;
  readonly targets?: readonly Target[];
}

function panelsOf(file: string): readonly Panel[] {
  const { panels } = JSON.parse(readFileSync(join(repositoryRoot, 'deploy/grafana', file), 'utf8')) as {
    panels: Panel[];
  };
  return panels.filter(({ type }) => type !== 'row');
}

function withVariables(expr: string): string {
  return Object.entries(VARIABLES).reduce((text, [name, value]) => text.replaceAll(name, value), expr);
}

async function produce(port: number, signal: AbortSignal): Promise<void> {
  const kafka = new KafkaClient([{ host: '127.0.0.1', port }], 'load');
  for (let count = 0; !signal.aborted; count++) {
    const records = Array.from({ length: 20 }, () => ({ value: Buffer.alloc(200, 'a'), timestamp: Date.now() }));
    await sendRecords(kafka, { topic: 'orders', partition: count % 6 }, records).catch(() => {});
    await sendRecords(kafka, { topic: TIERED, partition: 0 }, TIERED_BATCH).catch(() => {});
    // The oldest records, which the store has after some seconds.
    if (count % 20 === 0)
      await fetch(`http://localhost:${port + CONSOLE_DISTANCE}/_api/topics/${TIERED}/records?from=earliest`);
    await sleep(50);
  }
  kafka.close();
}

const failures: string[] = [];
const rules = spawnSync('promtool', ['check', 'rules', join(repositoryRoot, 'deploy/alerts.yaml')], {
  encoding: 'utf8',
});
if (rules.status !== 0) failures.push(`deploy/alerts.yaml: ${rules.stderr}`);

const folder = temporaryDirectory('dashboards');
const store = await startS3({ directory: join(folder.path, 'store') });
const settings = {
  ...store.settings,
  'group.initial.rebalance.delay.ms': '0',
  'remote.log.manager.task.interval.ms': '500',
  'log.retention.check.interval.ms': '1000',
};
const cluster = await Cluster.start({ kind: 'chronik', directory: folder.path, settings }).catch(async (error) => {
  await store.stop();
  throw error;
});
const metrics = cluster.nodes.map(({ address }) => `127.0.0.1:${address.kafkaPort + METRICS_DISTANCE}`);
const prometheus = await startPrometheus(folder.path, metrics, join(repositoryRoot, 'deploy/alerts.yaml'));
const ending = new AbortController();
try {
  const survivor = cluster.nodes[0]!;
  const endMember = await createExampleData(survivor.address.kafkaPort, 3);
  await topicWith(cluster, TIERED, 1, TIERED_SETTINGS);
  const load = produce(survivor.address.kafkaPort, ending.signal);
  await sleep(LOAD_MS / 2);
  const victim = cluster.nodes[2]!;
  await victim.kill();
  await sleep(3_000);
  victim.launch();
  await sleep(LOAD_MS / 2);
  for (const file of readdirSync(join(repositoryRoot, 'deploy/grafana'))) {
    const panels = panelsOf(file);
    for (const { title, targets = [] } of panels)
      for (const { expr } of targets)
        if ((await prometheus.query(withVariables(expr))).length === 0)
          failures.push(`${file}: "${title}" has no data: ${expr}`);
    process.stdout.write(`${file}: ${panels.length} panels\n`);
  }
  const guide = readFileSync(join(repositoryRoot, 'docs/metrics.md'), 'utf8');
  const page = await (await fetch(`http://${metrics[0]}/metrics`)).text();
  for (const [, name] of page.matchAll(/^# TYPE (\S+)/gm))
    if (!guide.includes(`\`${name}\``)) failures.push(`docs/metrics.md lacks ${name}`);
  ending.abort();
  await load;
  await endMember();
} finally {
  ending.abort();
  await prometheus.stop();
  await cluster.killAll();
  await store.stop();
  folder.remove();
}
process.stdout.write(failures.length === 0 ? 'every query has data\n' : `${failures.join('\n')}\n`);
process.exit(failures.length === 0 ? 0 : 1);
