import { isDeepStrictEqual } from 'node:util';
import { KafkaClient } from '../../src/client/index.ts';
import { KAFKA_PORT } from '../client/broker-connection.ts';
import { simulatedBrokers } from '../client/simulated-brokers.ts';
import { LATEST, ROUNDS } from '../client/topic-names.ts';
import type { NodesPlan } from '../cluster/cluster-plan.ts';
import { type ClusterResult, type Companion, runCluster, SOUND_CLUSTER } from '../cluster/cluster-run.ts';
import { machinesOf, nodeIdsOf } from '../cluster/sim-cluster.ts';
import { hostOf } from '../cluster/sim-network.ts';
import type { Stage } from '../cluster/stage.ts';
import { Trace } from '../run/trace.ts';
import { check } from '../run/violation.ts';
import type { HostEnvironment } from '../world/host.ts';
import type { LinkPlan } from './link-plan.ts';
import { MovingGroup } from './moving-group.ts';
import { Operator, OWN } from './operator.ts';
import { TargetCluster } from './target-cluster.ts';
import { checkPrefix, newestValues, type SeenPartition, Witness } from './witness.ts';

/** The machine of the operator and the witnesses. */
const OPERATOR_ID = 100;
const TIMEOUT_MS = 3_000;

export interface LinkResult extends Omit<ClusterResult, 'plan'> {
  readonly plan: LinkPlan;
  /** Records of the copies that were compared with the source. */
  readonly copiedCount: number;
  /** Committed transactions that a failover has ended. */
  readonly splitCount: number;
}

/** Runs a cluster with all its clients and faults, and a second one that copies it under faults of its own. */
export async function runLinks(plan: LinkPlan, trace = new Trace()): Promise<LinkResult> {
  // Loaded before virtual time starts, because no promise within a run may wait for a file.
  await import('../../src/links/index.ts');
  const run = new LinkRun(plan);
  const result = await runCluster({ ...plan, layer: 'cluster' }, SOUND_CLUSTER, trace, run);
  return { ...result, plan, copiedCount: run.copiedCount, splitCount: run.splitCount };
}

class LinkRun implements Companion {
  readonly machines: readonly number[];
  copiedCount = 0;
  splitCount = 0;
  private readonly plan: LinkPlan;
  private stage!: Stage;
  private environment!: HostEnvironment;
  private target!: TargetCluster;
  private operator!: Operator;
  private group!: MovingGroup;
  private ofSource!: Witness;
  private ofCopies!: Witness;

  constructor(plan: LinkPlan) {
    this.plan = plan;
    this.machines = [OPERATOR_ID, ...machinesOf(plan.target.nodes)];
  }

  async start(stage: Stage): Promise<void> {
    const { plan } = this;
    this.stage = stage;
    this.target = new TargetCluster(plan, stage);
    await this.target.boot();
    let isCreated = false;
    stage.world.start(OPERATOR_ID, async (environment) => {
      this.environment = environment;
      this.operator = new Operator(plan, environment, this.connector(plan.target.nodes));
      this.ofSource = new Witness(this.connector(plan.nodes));
      this.ofCopies = new Witness(this.connector(plan.target.nodes));
      const connect = { source: this.connector(plan.nodes), target: this.connector(plan.target.nodes) };
      this.group = new MovingGroup(plan, environment.clock, this.operator, connect, stage.trace);
      await this.group.prepare();
      await this.operator.create();
      isCreated = true;
      this.target.startFaults(environment);
      const { operator, group, ofSource, ofCopies } = this;
      await Promise.all([operator.takeSteps(), operator.watch(), group.run(), ofSource.run(), ofCopies.run()]);
    });
    await stage.until(() => isCreated, plan.settleMs, 'the link is created');
  }

  heal(): void {
    this.target.heal();
  }

  async finish(): Promise<void> {
    const { plan, stage, operator, group, ofSource, ofCopies } = this;
    const until = (isTrue: () => boolean, what: () => string): Promise<void> =>
      stage.until(isTrue, plan.settleMs, what);
    await this.target.settle();
    group.rest();
    await until(
      () => operator.stepsDone === plan.steps.length && group.isResting,
      () => 'the operator and the moving group are answered',
    );
    const isOpen = ({ state }: { readonly state: string }): boolean => state === 'copying' || state === 'paused';
    let isAsked = false;
    let complete: readonly string[] = [];
    this.onOperator(async () => {
      await operator.take({ action: 'resume' }, 0);
      complete = (await operator.look()).topics.filter(isOpen).map(({ name }) => name);
      await operator.take({ action: 'promote' }, 0);
      isAsked = true;
    });
    const count = (): number => operator.status!.topics.reduce((sum, { partitions }) => sum + partitions.length, 0);
    await until(
      () => isAsked && operator.status?.state === 'promoted' && operator.written.size === count(),
      () => `the link is promoted and its topics take records: ${JSON.stringify(operator.status)}`,
    );
    group.end();
    await until(
      () => group.isDone,
      () => `the group has moved and read everything: ${JSON.stringify(operator.status?.problems)}`,
    );
    operator.stop();
    const afresh = new Witness(this.connector(plan.target.nodes));
    const sourceAfresh = new Witness(this.connector(plan.nodes));
    this.onOperator(() => Promise.all([afresh.run(), sourceAfresh.run()]));
    for (const witness of [ofSource, sourceAfresh])
      await until(witness.finish(), () => 'the source is read to its end');
    for (const witness of [ofCopies, afresh]) {
      await stage.until(witness.finish(), plan.settleMs, () => {
        const { topic, partition, offset, highWatermark } = witness.unread() ?? {};
        check(
          topic === undefined,
          'no copied transaction stays open',
          () => `${topic}-${partition} is stable up to ${offset}, and ends at ${highWatermark}`,
        );
        return 'the copies are read to their ends';
      });
    }
    if (stage.hasFailed()) return;
    for (const copy of ofCopies.seen.values()) this.compare(copy, ofCopies.partitions.includes(copy));
    for (const copy of afresh.partitions) this.compare(copy, true);
    for (const source of sourceAfresh.partitions)
      if (complete.includes(source.topic)) this.checkComplete(source, afresh);
    this.splitCount = operator.status!.topics.flatMap(({ partitions }) =>
      partitions.flatMap(({ splitOffsets }) => splitOffsets),
    ).length;
  }

  /** `isCurrent`: false for a copy that the operator has deleted. */
  private compare(copy: SeenPartition, isCurrent: boolean): void {
    const name = `${copy.topic}-${copy.partition}`;
    const endOffset = isCurrent ? (this.endOf(copy) ?? 0) : Number.POSITIVE_INFINITY;
    for (const [offset, { key }] of copy.records) {
      const isOwn = key === OWN.toString('hex');
      check(
        isOwn || offset < endOffset,
        'nothing is copied after a promotion',
        () => `${name} was fenced at ${endOffset}, and has a copied record at ${offset}`,
      );
      check(
        !isOwn || !isCurrent || offset >= endOffset,
        'a copy is a prefix of its source',
        () => `${name} took a producer's record at ${offset}`,
      );
      if (!isOwn) this.copiedCount++;
    }
    const [first] = copy.records;
    const generations = [...this.ofSource.seen.values()].filter(
      ({ topic, partition }) => topic === copy.topic && partition === copy.partition,
    );
    // The generation of a topic that is created again shows in the first record.
    const source =
      copy.topic === ROUNDS
        ? generations.find(({ records }) => first && records.get(first[0])?.content === first[1].content)
        : generations[0];
    if (source === undefined) return;
    const ownOffset = [...copy.records].find(([, { key }]) => key === OWN.toString('hex'))?.[0] ?? endOffset;
    checkPrefix(copy, source, Math.min(endOffset, isCurrent ? endOffset : ownOffset), copy.topic === LATEST);
    if (isCurrent && copy.topic !== ROUNDS)
      check(
        endOffset <= source.offset,
        'a copy is a prefix of its source',
        () => `${name} ends at ${endOffset}, and the source at ${source.offset}`,
      );
  }

  /** A topic that was promoted when the source was quiet has everything. */
  private checkComplete(source: SeenPartition, copies: Witness): void {
    const name = `${source.topic}-${source.partition}`;
    const endOffset = this.endOf(source);
    check(
      endOffset === source.offset,
      'a promotion loses nothing',
      () => `${name} was fenced at ${endOffset}, and the source ends at ${source.offset}`,
    );
    const copy = copies.partitions.find(
      ({ topic, partition }) => topic === source.topic && partition === source.partition,
    )!;
    const [firstOffset = 0] = source.records.keys();
    check(
      copy.knows(firstOffset) || source.topic === LATEST || source.records.size === 0,
      'a promotion loses nothing',
      () => `${name} lacks offset ${firstOffset}`,
    );
    if (source.topic !== LATEST || this.plan.acceptsGaps) return;
    const copied = newestValues(copy).filter((content) => !content.includes(OWN.toString('hex')));
    check(
      isDeepStrictEqual(copied, newestValues(source)),
      'a promotion loses nothing',
      () => `${name} has other keys or values than its source`,
    );
  }

  private endOf({ topic, partition }: SeenPartition): number | undefined {
    return this.operator.status!.topics.find(({ name }) => name === topic)?.partitions[partition]?.endOffset;
  }

  private onOperator(work: () => Promise<unknown>): void {
    this.stage.world.machine(OPERATOR_ID).run(() => void work().catch(this.stage.fail));
  }

  /** Each client begins with another node. */
  private connector(nodes: NodesPlan): () => KafkaClient {
    const all = nodeIdsOf(nodes).map((id) => ({ host: hostOf(id), port: KAFKA_PORT }));
    return () => {
      all.push(all.shift()!);
      const { environment } = this;
      return new KafkaClient(
        [...all],
        'operator',
        {},
        { clock: environment.clock, open: simulatedBrokers(environment, TIMEOUT_MS) },
      );
    };
  }
}
