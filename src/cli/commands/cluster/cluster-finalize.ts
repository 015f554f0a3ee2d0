import { version } from '../../../base/index.ts';
import { type KafkaClient, KafkaError } from '../../../client/index.ts';
import { apiVersionsApi } from '../../../protocol/generated/api-versions.ts';
import { updateFeaturesApi } from '../../../protocol/generated/update-features.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { CommandError } from '../../failure.ts';
import { report } from '../../output/output.ts';

const FEATURE = 'chronik.version';
/** The first version of ApiVersions with features. */
const FEATURES_VERSION = 3;

interface BrokerLevels {
  readonly nodeId: number;
  readonly supported: number;
  readonly finalized: number;
}

/** `chronik cluster finalize [--dry-run]`. Uses the Kafka protocol, because a standalone server has no Raft port. */
export function finalize(options: GlobalOptions & { readonly dryRun?: boolean }): Promise<void> {
  return withKafka(options, async (client) => {
    const brokers = await levelsOf(client);
    const from = Math.max(...brokers.map(({ finalized }) => finalized));
    const level = Math.max(...brokers.map(({ supported }) => supported));
    const older = brokers.filter(({ supported }) => supported < level).map(({ nodeId }) => nodeId);
    if (older.length > 0)
      throw new CommandError(`upgrade all nodes first: an older release runs on broker ${older.join(', ')}`);
    if (level === from) {
      const text = `nothing to do: feature level ${level} is the highest that the nodes support`;
      report(options.output, { from, featureLevel: level, finalized: true }, text);
      return;
    }
    const validateOnly = options.dryRun === true;
    const featureUpdates = [{ feature: FEATURE, maxVersionLevel: level }];
    const { errorCode, errorMessage } = await client.ask(updateFeaturesApi, { featureUpdates, validateOnly });
    if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, errorMessage);
    const text = validateOnly
      ? `the feature level would rise from ${from} to ${level}; after that, no node can return to the previous release`
      : `the feature level has risen from ${from} to ${level}: no node can return to the previous release`;
    report(options.output, { from, featureLevel: level, finalized: !validateOnly }, text);
  });
}

async function levelsOf(client: KafkaClient): Promise<readonly BrokerLevels[]> {
  const { brokers } = await client.metadata([]);
  const software = { clientSoftwareName: 'chronik-cli', clientSoftwareVersion: version() };
  return Promise.all(
    brokers.map(async (broker) => {
      const response = await (await client.broker(broker)).ask(apiVersionsApi, software, FEATURES_VERSION);
      const supported = response.supportedFeatures.find(({ name }) => name === FEATURE)?.maxVersion;
      const finalized = response.finalizedFeatures.find(({ name }) => name === FEATURE)?.maxVersionLevel;
      if (supported === undefined || finalized === undefined) {
        throw new CommandError(`broker ${broker.nodeId} has no feature ${FEATURE}: it is not a node of Chronik`);
      }
      return { nodeId: broker.nodeId, supported, finalized };
    }),
  );
}
