import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { KafkaClient, sendRecords } from '../../../src/client/index.ts';
import type { Problem } from '../../../src/diagnosis/index.ts';
import { runInProcess } from '../../../test/support/run-command.ts';
import { Cluster, type ClusterNode } from '../../../test/support/system/cluster.ts';
import { expect, pause, until } from '../../../test/support/system/expect.ts';
import { repositoryRoot } from '../../../test/support/system/paths.ts';
import { startPrometheus } from '../../../test/support/system/prometheus.ts';
import { startS3 } from '../../../test/support/system/s3-server.ts';
import { temporaryDirectory } from '../../../test/support/system/temporary.ts';
import { ProcessFaults } from '../../cluster/chaos/process-faults.ts';
import { topicWith } from '../../storage/tiered/topics.ts';

/** A minute in the `for` of a rule lasts this long here. Nothing else in the rules is changed. */
export const MINUTE_MS = 6_000;
export const PATIENCE_MS = 120_000;
const METRICS_DISTANCE = 1_000;
const CONSOLE_DISTANCE = 2_000;
const PARTITIONS = 3;
const TIERED = { 'remote.storage.enable': 'true', 'remote.copy.interval.ms': '1000' };

export interface Layout {
  /** Default: three. One is a standalone server. */
  readonly nodes?: number;
  readonly hasStore?: true;
  /** No producer runs. */
  readonly isQuiet?: true;
  readonly settings?: Readonly<Record<string, string>>;
}

export type Site = Awaited<ReturnType<typeof startSite>>;

/** Starts nodes with the topic `orders`, a producer, and a Prometheus with the shipped rules. `stack` ends them. */
export async function startSite({ nodes = 3, hasStore, isQuiet, settings }: Layout, stack: AsyncDisposableStack) {
  const { path: folder, remove } = temporaryDirectory('troubles');
  stack.defer(remove);
  const store = hasStore && (await startS3({ directory: join(folder, 'store') }));
  stack.defer(() => store?.stop());
  const all = { 'bind.addr': '127.0.0.1', ...store?.settings, ...settings };
  const cluster = await Cluster.plan({ kind: 'chronik', directory: folder, nodes, settings: all });
  stack.defer(() => cluster.killAll());
  const faults = new Map(cluster.nodes.map(({ id }) => [id, new ProcessFaults(folder, id)]));
  const linkFile = (id: number): string => join(folder, `link-${id}`);
  const launch = (node: ClusterNode): void => {
    writeFileSync(linkFile(node.id), '', { flag: 'a' });
    const link = { NODE_OPTIONS: `--import ${import.meta.resolve('./lossy-link.ts')}`, LOSSY_LINK: linkFile(node.id) };
    if (nodes === 1) node.launchAlone();
    else node.launch({ ...faults.get(node.id)!.environment, ...link });
  };
  cluster.nodes.forEach(launch);
  await cluster.launch();
  await topicWith(cluster, 'orders', PARTITIONS, hasStore ? TIERED : {});

  const metricsOf = ({ address }: ClusterNode): string => `127.0.0.1:${address.kafkaPort + METRICS_DISTANCE}`;
  const prometheus = await startPrometheus(folder, cluster.nodes.map(metricsOf), hastenedRules(folder));
  stack.defer(prometheus.stop);
  await until(
    PATIENCE_MS,
    'the first scrapes',
    async () => (await prometheus.query('up == 1').catch(() => [])).length === nodes,
  );

  /** Runs `step` again and again until the site ends. */
  const repeat = (step: () => Promise<unknown>): void => {
    const ended = (async () => {
      while (!stack.disposed) await step();
    })();
    stack.defer(() => ended);
  };
  const kafka = new KafkaClient(cluster.nodes.map(({ address }) => ({ host: address.host, port: address.kafkaPort })));
  const write = (partition: number, bytes = 4_000) =>
    sendRecords(kafka, { topic: 'orders', partition }, [{ value: Buffer.alloc(bytes, 'a'), timestamp: Date.now() }]);
  for (let partition = 0; partition < PARTITIONS && !isQuiet; partition++)
    repeat(() => Promise.allSettled([write(partition), pause(200)]));
  stack.defer(() => kafka.close());

  const first = cluster.node(1);
  const command = (line: string) => runInProcess(['-b', first.bootstrap, ...line.split(' ')]);
  return {
    folder,
    cluster,
    store,
    faults,
    prometheus,
    repeat,
    write,
    command,
    async run(line: string): Promise<void> {
      const { code, stderr } = await command(line);
      expect(code === 0, `${line}: ${stderr}`);
    },
    async restart(id: number, more: ClusterNode['settings'] = {}): Promise<void> {
      const node = cluster.node(id);
      await node.stop();
      node.settings = more;
      launch(node);
    },
    /** Drops the writes above `bytesMax` on the connections that one node opens to another. */
    drop(from: number, to: number, bytesMax: number): void {
      writeFileSync(linkFile(from), JSON.stringify({ port: cluster.node(to).raftPort, bytesMax }));
    },
    isReady: (id: number, query: string): Promise<boolean> =>
      fetch(`http://${metricsOf(cluster.node(id))}/health/ready?${query}`).then(
        ({ ok }) => ok,
        () => false,
      ),
    doctor: async (): Promise<string[]> => sentences(JSON.parse((await command('doctor --json')).stdout).findings),
    async overview(): Promise<string[]> {
      const response = await fetch(`http://127.0.0.1:${first.address.kafkaPort + CONSOLE_DISTANCE}/_api/overview`);
      return response.ok
        ? sentences(((await response.json()) as { problems: Problem[] }).problems)
        : [await response.text()];
    },
  };
}

/** Leaves out how full the disk of the machine is that runs the test. */
function sentences(problems: readonly Problem[]): string[] {
  return problems
    .filter(({ text }) => !/% full$|reaches its reserve in/.test(text))
    .map(({ text, advice }) => `${text}. ${advice}`);
}

function hastenedRules(folder: string): string {
  const shipped = readFileSync(join(repositoryRoot, 'deploy/alerts.yaml'), 'utf8');
  const file = join(folder, 'alerts.yaml');
  writeFileSync(
    file,
    shipped.replaceAll(/for: (\d+)m$/gm, (_, minutes) => `for: ${minutes * MINUTE_MS}ms`),
  );
  return file;
}
