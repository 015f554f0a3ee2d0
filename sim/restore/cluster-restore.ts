import type { RestoreReport } from '../../src/cluster/index.ts';
import { kindOf } from '../../src/disaster-recovery/index.ts';
import { ApiError } from '../../src/metadata/index.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import type { FindingKind } from '../../src/recovery-points/index.ts';
import { check } from '../run/violation.ts';
import type { CrossingProducers } from './crossing-producers.ts';
import { EarlyTopic } from './early-topic.ts';
import type { FaultyStore } from './faulty-store.ts';
import { Moments } from './moments.ts';
import type { OldCluster } from './old-cluster.ts';
import type { RestorePlan } from './restore-plan.ts';
import type { Side, Surroundings } from './sim-cluster.ts';
import { reportOf, SOURCE_ADDRESS } from './store-copies.ts';

const { signal } = new AbortController();
/** More than all causes of a run together can explain. */
const ATTEMPTS_MAX = 8;

export interface ClusterRestoreOptions {
  readonly plan: RestorePlan;
  readonly target: Side;
  readonly stores: { readonly source: FaultyStore; readonly target: FaultyStore };
  readonly old: OldCluster;
  readonly producers: CrossingProducers;
  readonly surroundings: Surroundings;
}

/** An operator who repeats `chronik cluster restore` until it succeeds, while others interfere. */
export class ClusterRestore {
  private readonly options: ClusterRestoreOptions;
  private readonly moments: Moments;
  private readonly earlyTopic: EarlyTopic | undefined;

  constructor(options: ClusterRestoreOptions) {
    const { plan, target, stores, surroundings } = options;
    this.options = options;
    this.moments = new Moments(stores.target);
    this.earlyTopic =
      plan.earlyTopic === null ? undefined : new EarlyTopic(plan.earlyTopic, target, surroundings.trace);
  }

  async run(): Promise<RestoreReport> {
    const { moments, earlyTopic } = this;
    const { plan, stores, old, producers, surroundings } = this.options;
    moments.pass('before');
    await producers.start(moments, (moment) => moment === 'before');
    await earlyTopic?.create(moments);
    stores.source.failingRead = plan.failingRead;
    if (plan.stall !== null) surroundings.stalls.expect(plan.stall);
    const [report] = await Promise.all([
      this.repeat(),
      old.returnDuring(moments),
      producers.start(moments, (moment) => moment !== 'before'),
    ]);
    await earlyTopic?.checkKept();
    if (report.findings.some(({ kind }) => kind === 'former defaults kept')) {
      surroundings.trace.reach('a restored topic keeps a default of the old cluster');
    }
    return report;
  }

  private async repeat(): Promise<RestoreReport> {
    for (let attempt = 1; ; attempt++) {
      try {
        const report = await this.attempt();
        this.options.stores.source.failingRead = 0;
        this.moments.pass('after');
        return report;
      } catch (error) {
        if (!(error instanceof ApiError)) throw error;
        const isExplained = attempt < ATTEMPTS_MAX && (await this.removeCause(kindOf(error)));
        check(isExplained, 'a restore can be completed', () => error.message);
      }
    }
  }

  /** False if nothing in the plan explains the failure. */
  private async removeCause(failure: FindingKind | undefined): Promise<boolean> {
    const { old } = this.options;
    if (failure === 'store denied') return true;
    if (await this.earlyTopic?.giveWay(failure)) return true;
    // Until the mark is set, it may also delete what the restore is about to read.
    if (!old.hasReturned || (failure !== 'cluster running' && this.moments.hasPassed('marked'))) return false;
    old.stop();
    return true;
  }

  /** Asks one node after the other, as the command does that looks for the controller. */
  private async attempt(): Promise<RestoreReport> {
    const { plan, target } = this.options;
    const request = { from: plan.isSameStore ? '' : SOURCE_ADDRESS, clusterId: '', dryRun: false };
    for (const recovery of target.cluster.recoveries) {
      try {
        return await reportOf(recovery.restoreCluster(request, signal), (step) => this.moments.see(step));
      } catch (error) {
        if (!(error instanceof ApiError) || error.code !== ErrorCode.NOT_CONTROLLER) throw error;
      }
    }
    throw new Error('no node is the controller');
  }
}
