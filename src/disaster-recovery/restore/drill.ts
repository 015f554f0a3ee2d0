import type { ClusterRestoreRequest, RestoreStep } from '../../cluster/index.ts';
import { MetadataState } from '../../metadata/index.ts';
import { type ObjectStore, ObjectStoreError } from '../../object-store/index.ts';
import { finding } from '../../recovery-points/index.ts';
import { listClusters } from '../source/cluster-listing.ts';
import { surveySource } from '../source/source-survey.ts';
import { chooseCluster } from './choose-cluster.ts';
import { reportStep } from './cluster-report.ts';
import { inheritedFindings } from './earlier-restores.ts';
import { planCluster } from './plan-cluster.ts';
import { surveyClusters } from './survey.ts';
import { type DamagedSegments, findDamaged } from './transfer.ts';

const READS_AT_ONCE = 8;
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
    for (let done = 0; done < unread.length; done += READS_AT_ONCE) {
      yield { message: `reading ${unread.length} segments`, done, total: unread.length, report: undefined };
      const reads = unread.slice(done, done + READS_AT_ONCE).map(async (segment) => {
        const [reason] = (await findDamaged(store, [segment], signal)).values();
        if (reason === undefined) intact.add(segment.key);
        else damaged.set(segment.key, reason);
      });
      await Promise.all(reads.map((read) => read.catch(unlessMissing)));
    }
    const isRead = unread.every(({ key }) => intact.has(key));
    if (!isRead && pass < PASSES_MAX) continue;
    if (!isRead) findings.push(finding('failure', TOO_FAST));
    return yield { ...reportStep(plan, findings), message: `${intact.size} segments are intact; nothing was changed` };
  }
}

/** Ignores a missing segment: the next survey tells whether it was replaced or is lost. */
function unlessMissing(error: unknown): void {
  if (!(error instanceof ObjectStoreError && error.reason === 'missing')) throw error;
}
