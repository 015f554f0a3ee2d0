import type { ClusterRestoreRequest, RestoreStep } from '../../cluster/index.ts';
import { MetadataState } from '../../metadata/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { finding } from '../../recovery-points/index.ts';
import { listClusters } from '../source/cluster-listing.ts';
import { surveySource } from '../source/source-survey.ts';
import { chooseCluster } from './choose-cluster.ts';
import { reportStep } from './cluster-report.ts';
import { inheritedFindings } from './earlier-restores.ts';
import { planCluster } from './plan-cluster.ts';
import { surveyClusters } from './survey.ts';
import { checkSegments, type DamagedSegments } from './transfer.ts';

/** Each pass reads only the segments that are new since the one before. */
const PASSES_MAX = 10;
const NO_CLUSTER = 'drill';
const TOO_FAST =
  'The cluster replaces its segments faster than they are read. Set recovery.point.retention.ms, and choose a point with --point.';

export interface DrillRequest extends Required<Pick<ClusterRestoreRequest, 'clusterId' | 'point'>> {
  readonly schemaTopic: string;
}

/**
 * Surveys and plans as a restore does, and then reads every segment instead of executing the plan. Needs no cluster, and
 * only lists and reads the store. Rejects with the errors that asApiError knows.
 */
export async function* drill(
  store: ObjectStore,
  request: DrillRequest,
  signal: AbortSignal,
): AsyncIterable<RestoreStep> {
  const listed = await listClusters(store);
  const cluster = chooseCluster(
    await surveyClusters(store, listed),
    NO_CLUSTER,
    request.clusterId,
    store.description,
    request.point,
  );
  const findings = await inheritedFindings(store, NO_CLUSTER, request, listed, cluster);
  const damaged: DamagedSegments = new Map();
  const intact = new Set<string>();
  for (let pass = 1; ; pass++) {
    const survey = await surveySource(store, { ...request, clusterId: cluster.clusterId, damaged });
    const plan = planCluster(survey, {
      ...request,
      state: new MetadataState(),
      defaults: survey.lost.retentionDefaults,
      otherRestores: 0,
    });
    const unread = plan.topics
      .flatMap(({ partitions }) =>
        partitions.flatMap(({ log }) => (log === undefined ? [] : [...log.kept, ...log.appended])),
      )
      .filter(({ key }) => !intact.has(key));
    // The next survey tells whether a missing segment was replaced or is lost.
    for await (const done of checkSegments(store, unread, { intact, damaged }, signal))
      yield { message: `reading ${unread.length} segments`, done, total: unread.length, report: undefined };
    const isRead = unread.every(({ key }) => intact.has(key));
    if (!isRead && pass < PASSES_MAX) continue;
    if (!isRead) findings.push(finding('failure', TOO_FAST));
    return yield { ...reportStep(plan, findings), message: `${intact.size} segments are intact; nothing was changed` };
  }
}
