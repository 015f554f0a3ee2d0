import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ConfigSource, ResourceType } from '../../../src/config/index.ts';
import { createTopicsApi } from '../../../src/protocol/generated/create-topics.ts';
import { describeConfigsApi } from '../../../src/protocol/generated/describe-configs.ts';
import { until } from '../../../test/support/system/expect.ts';
import { repositoryRoot } from '../../../test/support/system/paths.ts';
import { Wire } from '../../../test/support/system/wire.ts';
import { KAFKA_JARS, type Servers } from './servers.ts';

const FILE = join(repositoryRoot, 'test', 'data', 'kafka-described-configs.json');
const RESOURCES = {
  topic: { resourceType: ResourceType.Topic, resourceName: 'described' },
  broker: { resourceType: ResourceType.Broker, resourceName: '1' },
  group: { resourceType: ResourceType.Group, resourceName: 'described' },
};

/** Writes name, type, default and `readOnly` of each setting that Kafka describes, for test/config/schema.test.ts. */
export async function recordSettings(kafka: Servers): Promise<void> {
  const wire = await Wire.open(kafka.addresses.admin);
  const topics = [{ name: 'described', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }];
  await wire.call(createTopicsApi, 7, { topics });
  const version = /kafka-clients-([\d.]+)\.jar/.exec(readdirSync(KAFKA_JARS).join())![1];
  const parts = [`"source":"DescribeConfigs of Apache Kafka ${version}"`];
  for (const [kind, resource] of Object.entries(RESOURCES)) {
    const request = { resources: [{ ...resource, configurationKeys: null }], includeSynonyms: true };
    const describe = async () => (await wire.call(describeConfigsApi, 4, request)).results[0]!.configs;
    await until(10_000, `Kafka describes the ${kind}`, async () => (await describe()).length > 0);
    const rows = (await describe())
      // Kafka also lists what only its configuration file has, such as the settings of an authorizer, without a type.
      .filter(({ name, configType }) => configType > 0 && !name.startsWith('listener.name.'))
      .map(({ name, configType, value, configSource, synonyms, readOnly }) => {
        const fallback = synonyms.find(({ source }) => source === ConfigSource.Default)?.value ?? null;
        return JSON.stringify([name, configType, configSource === ConfigSource.Default ? value : fallback, readOnly]);
      });
    parts.push(`"${kind}":[\n${rows.sort().join(',\n')}]`);
  }
  wire.close();
  writeFileSync(FILE, `{${parts.join(',\n')}}\n`);
  console.log(`${FILE}: the settings of Apache Kafka ${version}`);
}
