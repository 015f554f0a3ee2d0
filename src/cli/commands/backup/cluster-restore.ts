import type { AdminClient } from '../../../admin/index.ts';
import { formatAddress } from '../../../base/index.ts';
import { type ClusterOptions, withCluster } from '../../connection/cluster-session.ts';
import { report } from '../../output/output.ts';
import { followRestore, printClusterReport } from './restore-report.ts';

export interface ClusterRestoreOptions extends ClusterOptions {
  readonly from?: string;
  readonly cluster?: string;
  readonly point?: string;
  readonly dryRun?: boolean;
}

/** `chronik cluster restore --from URL [--cluster ID] [--point ID] [--dry-run]` */
export async function restoreCluster(options: ClusterRestoreOptions): Promise<void> {
  const { from = '', cluster: clusterId = '', point = '', dryRun = false } = options;
  await withCluster(options, async (client) => {
    await preferController(client);
    const begin = (signal: AbortSignal) => client.restoreCluster({ from, clusterId, point, dryRun }, signal);
    await followRestore(
      begin,
      'interrupted: the same command continues the restore',
      (report) => printClusterReport(options.output, report),
      dryRun,
    );
  });
}

/** `chronik cluster free-names` */
export async function freeNames(options: ClusterOptions): Promise<void> {
  await withCluster(options, async (client) => {
    await preferController(client);
    await client.freeNames();
  });
  report(options.output, { freed: true }, 'no names are reserved for a restore any more');
}

async function preferController(client: AdminClient): Promise<void> {
  const { members, controllerId } = await client.status();
  const controller = members.filter(({ nodeId }) => nodeId === controllerId);
  await client.prefer(controller.map(({ raftHost, raftPort }) => formatAddress(raftHost, raftPort)));
}
