import { type Command, Option } from 'commander';
import { formatAddress } from '../../../base/index.ts';
import { wholeNumber } from '../../arguments.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { printJson, printLine, printTable } from '../../output/output.ts';
import { watchable } from '../../output/watch.ts';
import { freeNames, restoreCluster } from '../backup/cluster-restore.ts';
import { addNode, reassign, rebalance, removeNode, restartPartition, transferLeader } from './cluster-changes.ts';
import { finalize } from './cluster-finalize.ts';
import { showStatus } from './cluster-status.ts';

const POINT = ['--point <id>', 'exactly this recovery point; else the newest one and all later uploads'] as const;

const HELP = `
Any member answers for all. --node takes Raft addresses, tried in turn, as in --node node1:9093,node2:9093. Without it, the
bootstrap brokers (see chronik --help) supply the Raft addresses.

Examples:
  chronik cluster status --check
  chronik cluster status --watch
  chronik cluster add-node 4 --timeout 120
  chronik cluster rebalance --dry-run
  chronik cluster rebalance --replication-factor 3
  chronik cluster transfer-leader orders 0 --to 2
  chronik cluster reassign orders:0=2,3,1 orders:1=3,1,2
  chronik cluster remove-node 4
  chronik cluster drill --from s3://production
  chronik cluster restore --from s3://production --dry-run

Ctrl-C only stops the waiting: the change continues in the cluster.`;

/** `chronik cluster …` */
export function addClusterCommands(program: Command): void {
  const cluster = onNodes(program.command('cluster'))
    .description('look at the cluster and change its members')
    .addHelpText('after', HELP);

  cluster
    .command('info')
    .description('show the cluster id, the controller and the brokers with their partitions; also works with Kafka')
    .action((_: unknown, command: Command) => showCluster(command.optsWithGlobals()));

  watchable(onNodes(cluster.command('status')))
    .description('show the members with their state and lag, and unhealthy partitions')
    .option('--check', 'exit with 1 if the cluster is not healthy')
    .action((_: unknown, command: Command) => showStatus(command.optsWithGlobals()));

  onNodes(cluster.command('add-node').argument('<id>', 'id of the node', nodeId))
    .description('wait until a node that was started with this cluster\u2019s peers has joined')
    .option('--timeout <seconds>', 'give up after this long', wholeNumber(1), 60)
    .action((id: number, _: unknown, command: Command) => addNode(id, command.optsWithGlobals()));

  onNodes(cluster.command('remove-node').argument('<id>', 'id of the node', nodeId))
    .description('move all partitions off a node, and remove it from the cluster')
    .option('--cancel', 'let a node stay whose removal is under way')
    .action((id: number, _: unknown, command: Command) => removeNode(id, command.optsWithGlobals()));

  onNodes(cluster.command('rebalance'))
    .description('replace the replicas of nodes that are down, and spread data and leaders evenly')
    .option('--dry-run', 'only show what would move')
    .option('-r, --replication-factor <count>', 'raise partitions with fewer replicas to this many', wholeNumber(1))
    .action((_: unknown, command: Command) => rebalance(command.optsWithGlobals()));

  onNodes(cluster.command('transfer-leader'))
    .argument('<topic>', 'name of the topic')
    .argument('<partition>', 'number of the partition', wholeNumber(0))
    .description('hand the leadership of a partition to another of its replicas')
    .requiredOption('--to <id>', 'the new leader', nodeId)
    .option('--timeout <seconds>', 'give up after this long', wholeNumber(1), 10)
    .action((topic: string, partition: number, _: unknown, command: Command) =>
      transferLeader(topic, partition, command.optsWithGlobals()),
    );

  onNodes(cluster.command('reassign <topic:partition=nodes...>'))
    .description('set the replicas of partitions, the preferred leader first; also another replication factor')
    .option('--cancel', 'stop moves that are under way; then without =nodes')
    .option('--no-wait', 'do not wait until the moves are complete')
    .action((words: string[], _: unknown, command: Command) => reassign(words, command.optsWithGlobals()));

  onNodes(cluster.command('restart-partition'))
    .argument('<topic>', 'name of the topic')
    .argument('<partition>', 'number of the partition', wholeNumber(0))
    .description(
      'give up the records of a partition whose replicas are all lost, damaged or down, and continue it empty',
    )
    .requiredOption('--accept-data-loss', 'confirm that the records are deleted, even if their node returns')
    .requiredOption(
      '--offset <offset>',
      'offset of the next record; groups whose offset is higher would skip records',
      wholeNumber(0),
    )
    .action((topic: string, partition: number, _: unknown, command: Command) =>
      restartPartition(topic, partition, command.optsWithGlobals()),
    );

  cluster
    .command('finalize')
    .description('end an upgrade that auto.finalize.enable=false holds; no node can go back after that')
    .option('--dry-run', 'only check that all nodes are ready')
    .action((_: unknown, command: Command) => finalize(command.optsWithGlobals()));

  addRecoveryCommands(cluster);
}

function addRecoveryCommands(cluster: Command): void {
  onNodes(cluster.command('restore'))
    .description('restore a lost cluster from its object store into this new, empty cluster')
    .option('--from <url>', 's3://bucket/prefix or file:///folder; else the object store of this cluster')
    .option('--cluster <id>', 'the lost cluster, if the store has several')
    .option(...POINT)
    .option('--dry-run', 'only show what would be restored and what is lost')
    .action((_: unknown, command: Command) => restoreCluster(command.optsWithGlobals()));

  onNodes(cluster.command('free-names'))
    .description('give up an unfinished restore: let clients create the topics that it has not created yet')
    .action((_: unknown, command: Command) => freeNames(command.optsWithGlobals()));

  const load = () => import('../backup/cluster-drill.ts');
  onStore(cluster.command('drill'))
    .description(
      'read and check all that a restore would use, and print its report; needs no nodes, and changes nothing',
    )
    .option('--cluster <id>', 'the cluster, if the store has several')
    .option(...POINT)
    .option('--schema-topic <name>', 'kafkastore.topic of the cluster', '_schemas')
    .action(async (_: unknown, command: Command) => (await load()).drillCluster(command.optsWithGlobals()));

  onStore(cluster.command('points'))
    .description('list the recovery points in the object store of a cluster')
    .action(async (_: unknown, command: Command) => (await load()).listPoints(command.optsWithGlobals()));
}

function onStore(command: Command): Command {
  return command
    .requiredOption('--from <url>', 's3://bucket/prefix, or a folder of this machine')
    .option('--instance-role', 'use the role of this machine at Amazon, or the workload identity at Azure');
}

function onNodes(command: Command): Command {
  return command.addOption(new Option('--node <host:port,...>', 'Raft addresses of members to ask, tried in turn'));
}

function nodeId(text: string): number {
  return wholeNumber(0)(text);
}

async function showCluster(options: GlobalOptions): Promise<void> {
  await withKafka(options, async (client) => {
    const metadata = await client.metadata(null);
    const topics = metadata.topics.filter(({ isInternal }) => !isInternal);
    const partitions = topics.flatMap((topic) => topic.partitions);
    const brokers = metadata.brokers.map(({ nodeId, host, port, rack }) => ({
      nodeId,
      host,
      port,
      rack,
      controller: nodeId === metadata.controllerId,
      leads: partitions.filter(({ leaderId }) => leaderId === nodeId).length,
      replicas: partitions.filter(({ replicaNodes }) => replicaNodes.includes(nodeId)).length,
    }));
    const summary = {
      clusterId: metadata.clusterId,
      topics: topics.length,
      partitions: partitions.length,
      leaderless: partitions.filter(({ leaderId }) => leaderId < 0).length,
      underReplicated: partitions.filter(({ isrNodes, replicaNodes }) => isrNodes.length < replicaNodes.length).length,
    };
    if (options.output === 'json') {
      printJson({ ...summary, brokers });
      return;
    }
    printTable(['CLUSTER', 'TOPICS', 'PARTITIONS', 'LEADERLESS', 'UNDER-REPLICATED'], [Object.values(summary)]);
    printLine();
    printTable(
      ['NODE', 'ADDRESS', 'RACK', 'CONTROLLER', 'LEADS', 'REPLICAS'],
      brokers.map((each) => [
        each.nodeId,
        formatAddress(each.host, each.port),
        each.rack,
        each.controller ? 'yes' : '',
        each.leads,
        each.replicas,
      ]),
    );
  });
}
