import { allFindings, type Problem } from '../../../diagnosis/index.ts';
import { tool } from './tool.ts';

interface Overview {
  readonly problems: readonly Problem[];
  readonly unchecked: readonly string[];
}

export const clusterTools = [
  tool(
    'diagnose_cluster',
    'Check whether the cluster is healthy: problems of nodes, partitions, disks, links and groups, the most urgent first, each with its remedy.',
    {},
    async (_, routes) => {
      const { problems, unchecked } = await routes.get<Overview>('/_api/overview');
      const findings = allFindings(problems, unchecked);
      return { answer: { healthy: findings.length === 0, findings } };
    },
  ),
];
