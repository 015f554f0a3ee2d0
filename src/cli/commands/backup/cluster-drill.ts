// The commands that read the object store of a cluster directly, without any node.
import type { RestoreReport } from '../../../cluster/index.ts';
import { asApiError, drill, readPoints } from '../../../disaster-recovery/index.ts';
import { verdictOf } from '../../../recovery-points/index.ts';
import { parseTopicKey } from '../../../tiering/index.ts';
import { CommandError } from '../../failure.ts';
import { printJson, printTable } from '../../output/output.ts';
import { StepProgress } from '../../output/progress.ts';
import { type StoreOptions, withBackup } from './backup-session.ts';
import { printClusterReport } from './restore-report.ts';

interface PointsOptions extends StoreOptions {
  readonly from: string;
}

interface DrillOptions extends PointsOptions {
  readonly cluster?: string;
  readonly point?: string;
  readonly schemaTopic: string;
}

/** `chronik cluster drill --from URL [--cluster ID] [--point ID]` */
export function drillCluster(options: DrillOptions): Promise<void> {
  const { from, cluster: clusterId = '', point = '', schemaTopic } = options;
  return withBackup(from, { ...options, tiered: true }, 'read', async (store, signal) => {
    const progress = new StepProgress();
    let report: RestoreReport | undefined;
    try {
      for await (const step of drill(store, { clusterId, point, schemaTopic }, signal)) {
        progress.step(step);
        report = step.report;
      }
    } catch (error) {
      const known = asApiError(error);
      throw known === undefined ? error : new CommandError(known.message);
    } finally {
      progress.end();
    }
    printClusterReport(options.output, report!);
    if (verdictOf(report!.findings) !== 'complete')
      throw new CommandError('the drill has failed: the report names what is missing, damaged or not checked');
  });
}

/** `chronik cluster points --from URL` */
export function listPoints(options: PointsOptions): Promise<void> {
  return withBackup(options.from, { ...options, tiered: true }, 'read', async (store) => {
    const damage: string[] = [];
    const points = [];
    for await (const { id, timeMs, clusterId, storeId, parts } of readPoints(store, (text) => damage.push(text))) {
      const topicIds = [...parts.keys()].flatMap((name) => parseTopicKey(name)?.topicId ?? []);
      const time = new Date(timeMs).toISOString();
      points.push({
        point: id,
        time,
        clusterId,
        storeId: storeId || null,
        topics: new Set(topicIds).size,
        partitions: topicIds.length,
      });
    }
    if (options.output === 'json') printJson({ points });
    else
      printTable(
        ['POINT', 'TIME', 'CLUSTER', 'STORE', 'TOPICS', 'PARTITIONS'],
        points.map((each) => Object.values(each)),
      );
    if (damage.length > 0) throw new CommandError(damage.join(' '));
    if (points.length === 0)
      throw new CommandError(
        `${store.description} has no recovery points: check --from. Clusters write them from feature level 9 on.`,
      );
  });
}
