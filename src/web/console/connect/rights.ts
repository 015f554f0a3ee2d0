import { HttpError } from '../../../base/index.ts';
import type { WebServices } from '../../api/index.ts';

/**
 * Kafka has no ACLs for connectors. Whoever can change one acts with the worker's credentials and can read the worker's
 * files, so the permissions on the cluster decide.
 */
export async function requireRights({ node }: WebServices, isChange: boolean): Promise<void> {
  if (node.facts.login === undefined) return;
  if (isChange && !(await node.ask('mayChangeCluster', null)))
    throw new HttpError(403, 'changing or validating a connector needs Alter on the cluster');
  const { operations } = await node.ask('permissions', [['Cluster', null]]);
  if (!operations[0]!.includes('DescribeConfigs'))
    throw new HttpError(403, 'seeing connectors needs DescribeConfigs on the cluster');
}
