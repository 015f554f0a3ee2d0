import { AclOperation, AclResource, CLUSTER_RESOURCE } from '../../api/index.ts';
import type { Broker } from '../../broker/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import type { HttpAccess } from '../../http/index.ts';
import { protocolOf } from '../../security/index.ts';
import { METRICS_LISTENER } from './http-endpoint.ts';

/**
 * Authenticates Kafka users for the metrics port, and requires Describe on the cluster. Undefined if the port does not
 * use SASL. Throws ConfigError.
 */
export function metricsLogin(broker: Broker, config: LiveConfig): HttpAccess['logIn'] {
  if (!protocolOf(config, METRICS_LISTENER).startsWith('SASL')) return undefined;
  const isPasswordOf = broker.passwords(METRICS_LISTENER);
  return async (user, password, host) => {
    if (!(await isPasswordOf(user, password, host))) return 'wrong';
    const isAllowed = broker.allows({ name: user }, AclOperation.Describe, AclResource.Cluster, CLUSTER_RESOURCE, host);
    return isAllowed ? 'accepted' : 'forbidden';
  };
}
