import type { KafkaConnection } from '../../client/index.ts';
import { apiVersionsApi } from '../../protocol/generated/api-versions.ts';
import { ApiKey } from '../../protocol/index.ts';
import { UsageError } from '../failure.ts';
import { kafkaFlags } from './flags.ts';
import { kafkaTarget, withBrokers } from './with-brokers.ts';

const ADVICE = 'For more, see chronik cluster --help.';

/** Stands in for Kafka's BrokerApiVersionsCommand, which does not wait, and succeeds if a bootstrap broker answers. */
export async function kafkaBrokerApiVersions(args: readonly string[]): Promise<number> {
  await withBrokers(kafkaTarget(kafkaFlags(args, {}, ADVICE), 0), (client, { brokers }) =>
    Promise.all(
      brokers.map(async ({ host, port, nodeId, rack }) => {
        const versions = await client
          .broker({ host, port })
          .then(versionsOf)
          .catch((error: Error) => `ERROR: ${error.message}`);
        return `${host}:${port} (id: ${nodeId} rack: ${rack} isFenced: false) -> ${versions}`;
      }),
    ),
  );
  return 0;
}

async function versionsOf(broker: KafkaConnection): Promise<string> {
  const names = new Map<number, string>(Object.entries(ApiKey).map(([name, key]) => [key, name]));
  const { apiKeys } = await broker.ask(apiVersionsApi, {}, 0);
  const lines = apiKeys
    .toSorted((a, b) => a.apiKey - b.apiKey)
    .map(({ apiKey, minVersion, maxVersion }) => {
      const range = minVersion === maxVersion ? minVersion : `${minVersion} to ${maxVersion}`;
      return `\t${names.get(apiKey) ?? 'UNKNOWN'}(${apiKey}): ${range} [usable: ${maxVersion}]`;
    });
  return `(\n${lines.join(',\n')}\n)`;
}

/** Stands in for the command cluster-id of Kafka's ClusterTool. */
export async function kafkaCluster([command = '', ...args]: readonly string[]): Promise<number> {
  if (command !== 'cluster-id') throw new UsageError(`"${command}" is not supported, only cluster-id. ${ADVICE}`);
  const renamed = args.map((arg) =>
    arg.replace(/^(-c|--config)(?==|$)/, '--command-config').replace(/^-b$/, '--bootstrap-server'),
  );
  await withBrokers(kafkaTarget(kafkaFlags(renamed, {}, ADVICE)), (_, { clusterId }) => [`Cluster ID: ${clusterId}`]);
  return 0;
}
