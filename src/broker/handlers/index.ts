import type { AnyApiHandler } from '../../api/index.ts';
import { Features } from '../cluster/features.ts';
import type { ShareGroups } from '../share/share-groups.ts';
import type { HandlerServices } from '../types.ts';
import { alterClientQuotasHandler } from './alter-client-quotas.ts';
import { alterConfigsHandler } from './alter-configs.ts';
import { alterPartitionReassignmentsHandler } from './alter-partition-reassignments.ts';
import { alterReplicaLogDirsHandler } from './alter-replica-log-dirs.ts';
import { alterUserScramCredentialsHandler } from './alter-user-scram-credentials.ts';
import { apiVersionsHandler } from './api-versions.ts';
import { createAclsHandler } from './create-acls.ts';
import { createDelegationTokenHandler } from './create-delegation-token.ts';
import { createPartitionsHandler } from './create-partitions.ts';
import { createTopicsHandler } from './create-topics.ts';
import { deleteAclsHandler } from './delete-acls.ts';
import { deleteRecordsHandler } from './delete-records.ts';
import { deleteTopicsHandler } from './delete-topics.ts';
import { describeAclsHandler } from './describe-acls.ts';
import { describeAuditHandler } from './describe-audit.ts';
import { describeClientQuotasHandler } from './describe-client-quotas.ts';
import { describeClusterHandler } from './describe-cluster.ts';
import { describeConfigsHandler } from './describe-configs.ts';
import { describeDelegationTokenHandler } from './describe-delegation-token.ts';
import { describeGroupProgressHandler } from './describe-group-progress.ts';
import { describeHealthHandler } from './describe-health.ts';
import { describeLogDirsHandler } from './describe-log-dirs.ts';
import { describeProducersHandler } from './describe-producers.ts';
import { describeQuorumHandler } from './describe-quorum.ts';
import { describeTopicPartitionsHandler } from './describe-topic-partitions.ts';
import { describeUserScramCredentialsHandler } from './describe-user-scram-credentials.ts';
import { electLeadersHandler } from './elect-leaders.ts';
import { expireDelegationTokenHandler } from './expire-delegation-token.ts';
import { fetchHandler } from './fetch.ts';
import { getTelemetrySubscriptionsHandler } from './get-telemetry-subscriptions.ts';
import { incrementalAlterConfigsHandler } from './incremental-alter-configs.ts';
import { linkHandlers } from './links.ts';
import { listConfigResourcesHandler } from './list-config-resources.ts';
import { listOffsetsHandler } from './list-offsets.ts';
import { listPartitionReassignmentsHandler } from './list-partition-reassignments.ts';
import { metadataHandler } from './metadata.ts';
import { offsetForLeaderEpochHandler } from './offset-for-leader-epoch.ts';
import { produceHandler } from './produce.ts';
import { pushTelemetryHandler } from './push-telemetry.ts';
import { renewDelegationTokenHandler } from './renew-delegation-token.ts';
import { restoreRecordsHandler } from './restore-records.ts';
import { saslAuthenticateHandler } from './sasl-authenticate.ts';
import { saslHandshakeHandler } from './sasl-handshake.ts';
import { shareAcknowledgeHandler } from './share-acknowledge.ts';
import { shareFetchHandler } from './share-fetch.ts';
import { skipDamageHandler } from './skip-damage.ts';
import { updateFeaturesHandler } from './update-features.ts';

/** The handlers of all APIs that this broker supports and advertises. `others`: those of other modules. */
export function createHandlers(
  services: HandlerServices,
  shareGroups: ShareGroups | undefined,
  others: readonly AnyApiHandler[],
): readonly AnyApiHandler[] {
  const handlers = [
    produceHandler(services),
    fetchHandler(services),
    listOffsetsHandler(services),
    saslHandshakeHandler(),
    deleteRecordsHandler(services),
    offsetForLeaderEpochHandler(services),
    alterReplicaLogDirsHandler(services),
    describeLogDirsHandler(services),
    describeProducersHandler(services),
    metadataHandler(services),
    createTopicsHandler(services),
    deleteTopicsHandler(services),
    describeAclsHandler(services),
    createAclsHandler(services),
    deleteAclsHandler(services),
    describeConfigsHandler(services),
    saslAuthenticateHandler(),
    alterConfigsHandler(services),
    createPartitionsHandler(services),
    createDelegationTokenHandler(services),
    renewDelegationTokenHandler(services),
    expireDelegationTokenHandler(services),
    describeDelegationTokenHandler(services),
    electLeadersHandler(services),
    alterPartitionReassignmentsHandler(services),
    listPartitionReassignmentsHandler(services),
    incrementalAlterConfigsHandler(services),
    describeClientQuotasHandler(services),
    alterClientQuotasHandler(services),
    describeUserScramCredentialsHandler(services),
    alterUserScramCredentialsHandler(services),
    describeQuorumHandler(services),
    describeClusterHandler(services),
    listConfigResourcesHandler(services),
    describeTopicPartitionsHandler(services),
    ...(shareGroups === undefined
      ? []
      : [shareFetchHandler(services, shareGroups), shareAcknowledgeHandler(services, shareGroups)]),
    getTelemetrySubscriptionsHandler(services),
    pushTelemetryHandler(services),
    restoreRecordsHandler(services),
    skipDamageHandler(services),
    ...linkHandlers(services),
    describeGroupProgressHandler(services),
    describeHealthHandler(services),
    ...(services.audit === undefined ? [] : [describeAuditHandler(services.audit)]),
    ...others,
  ];
  const features = new Features(services.metadata, handlers);
  const all = [...handlers, updateFeaturesHandler(services, features)];
  return [...all, apiVersionsHandler(services, features, all)];
}
