import { AclOperation, AclResource, CLUSTER_RESOURCE } from '../../api/index.ts';
import type { Broker } from '../../broker/index.ts';
import type { HttpAccess } from '../../http/index.ts';

/**
 * Authenticates the users of `listener` for the metrics port, and requires Describe on the cluster. Throws ConfigError.
 */
export function metricsLogin(broker: Broker, listener: string | undefined): HttpAccess['logIn'] {
  if (listener === undefined) return undefined;
  const isPasswordOf = broker.passwords(listener);
  return async (user, password, host) => {
    if (!(await isPasswordOf(user, password, host))) return 'wrong';
    const isAllowed = broker.allows({ name: user, host }, AclOperation.Describe, AclResource.Cluster, CLUSTER_RESOURCE);
    return isAllowed ? 'accepted' : 'forbidden';
  };
}
