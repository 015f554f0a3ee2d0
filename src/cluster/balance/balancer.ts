import {
  type BalancerStatus,
  bytesText,
  type Clock,
  counted,
  type Logger,
  type MetricFamily,
  plainFamily,
  roughly,
  type Timer,
  type Uuid,
} from '../../base/index.ts';
import { type LiveConfig, ResourceType } from '../../config/index.ts';
import {
  ApiError,
  addingReplicas,
  type Metadata,
  sameOrder,
  type TopicController,
  without,
} from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { PlannedMove } from '../admin/admin-types.ts';
import type { ControllerTask } from '../controller/controller-election.ts';
import type { MemberController } from '../controller/member-controller.ts';
import { blocked, freedomOf, isAdvancing, isBeingRepaired, reasonNotToMove } from './guards.ts';
import { isLost, planLayout, type Work } from './planner.ts';
import { inSteps, type Survey, type SurveyedPartition, type Surveyor } from './survey.ts';

/** Limits for the moves in progress. They are small, so that a pause takes effect soon. */
const MOVES_AT_ONCE = 20;
const BYTES_AT_ONCE = 2 ** 30;
/** Interval of the checks while partitions move, and the shortest one between plans. */
const MOVING_CHECK_MS = 250;
const PLAN_INTERVAL_MS_MAX = 15_000;
/** The rest of an older plan is dropped, since sizes and free space change. */
const PLAN_AGE_MS_MAX = 600_000;
/** For this long, balancing moves no replica back to a member from which it has taken the partition. */
const NO_RETURN_MS = 3_600_000;

const CHECKING = waiting('checking the cluster');

export interface BalancerOptions {
  readonly metadata: Metadata;
  readonly topics: Pick<TopicController, 'reassign'>;
  readonly members: Pick<MemberController, 'demote'>;
  readonly surveyor: Surveyor;
  readonly isAtReserve: (member: NodeId) => boolean;
  readonly config: LiveConfig;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface StartedMove extends PlannedMove {
  readonly isRepair: boolean;
}

interface Move {
  readonly source: SurveyedPartition;
  readonly to: readonly NodeId[];
  readonly bytes: number;
  /** The members whose replicas it replaces because they are gone. */
  readonly replaced: readonly NodeId[];
}

/**
 * Repairs and balances on the controller: makes a plan and starts its moves a few at a time. Its state is in memory
 * only. A new controller measures all waiting times from its own start, so it acts later, never sooner.
 */
export class Balancer implements ControllerTask {
  readonly #options: BalancerOptions;
  readonly #awaySinceMs = new Map<NodeId, number>();
  /** By partition: the members from which balancing has taken it. */
  readonly #left = new Map<string, { readonly members: readonly NodeId[]; readonly atMs: number }>();
  #waiting: Move[] = [];
  #running: Move[] = [];
  #plannedMs = Number.NEGATIVE_INFINITY;
  /** Since when every plan has had moves that balance. */
  #unevenSinceMs: number | undefined;
  /** Changes whenever a plan is dropped, so that work that has waited meanwhile is dropped too. */
  #epoch = 0;
  /** The status while nothing moves. */
  #finding = CHECKING;
  /** Moves that have ended since none was planned or running. */
  #movesEnded = 0;
  #unrepaired = 0;
  #movesStarted = 0;
  #onMove: ((move: StartedMove) => void) | undefined;
  #timer: Timer | undefined;
  #isChecking = false;
  /** Undefined while this node is not the controller. */
  #stopListening: (() => void) | undefined;

  constructor(options: BalancerOptions) {
    this.#options = options;
  }

  /** Null if this node is not the controller. */
  get status(): BalancerStatus | null {
    if (this.#stopListening === undefined) return null;
    if (!this.#isEnabled) return { state: 'off', text: 'balancer.enable=true turns it on', advice: '' };
    const moves = [...this.#running, ...this.#waiting];
    if (moves.length === 0 || this.#finding.state === 'blocked') return this.#finding;
    const bytes = moves.reduce((sum, move) => sum + move.bytes, 0);
    const progress = `${this.#movesEnded} of ${counted(this.#movesEnded + moves.length, 'partition')}`;
    const task = moves.some(isRepair) ? 'repaired' : 'balanced';
    return { state: 'moving', text: `${progress} ${task}, at most ${bytesText(bytes)} left to copy`, advice: '' };
  }

  families(): MetricFamily[] {
    return [
      plainFamily(
        'chronik_balancer_moves_total',
        'Moves of partitions that this node has started as the controller, without a command.',
        'counter',
        () => this.#movesStarted,
      ),
      plainFamily(
        'chronik_balancer_pending_moves',
        'Moves of the current plan that are not complete; 0 except on the controller.',
        'gauge',
        () => this.#running.length + this.#waiting.length,
      ),
      plainFamily(
        'chronik_balancer_unrepaired_partitions',
        'Partitions whose replica on a lost node cannot be rebuilt elsewhere; 0 except on the controller.',
        'gauge',
        () => this.#unrepaired,
      ),
    ];
  }

  /** Sets the listener for each move that starts. */
  onMove(listener: (move: StartedMove) => void): void {
    this.#onMove = listener;
  }

  begin(): void {
    this.#stopListening = this.#options.metadata.onChange((change) => {
      if (change.kind === 'brokers-changed' || change.kind === 'replaced') this.#membersChanged();
      else if (change.kind === 'configs-changed' && change.resourceType === ResourceType.Broker) this.#schedule();
    });
    this.#membersChanged();
  }

  end(): void {
    this.#stopListening?.();
    this.#stopListening = undefined;
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#awaySinceMs.clear();
    this.#reset();
  }

  get #isEnabled(): boolean {
    const { config, metadata } = this.#options;
    const value = config.string('balancer.enable').trim().toLowerCase();
    return value === 'auto' ? metadata.state.balancesByDefault : value === 'true';
  }

  get #planIntervalMs(): number {
    const delayMs = this.#options.config.number('balancer.delay.ms');
    return Math.max(MOVING_CHECK_MS, Math.min(PLAN_INTERVAL_MS_MAX, delayMs / 4));
  }

  #membersChanged(): void {
    const { metadata, clock } = this.#options;
    const { fencedBrokers } = metadata.state;
    for (const member of this.#awaySinceMs.keys()) if (!fencedBrokers.has(member)) this.#awaySinceMs.delete(member);
    for (const member of fencedBrokers.keys()) {
      if (!this.#awaySinceMs.has(member)) this.#awaySinceMs.set(member, clock.monotonicMs());
    }
    this.#dropPlan(CHECKING);
    this.#schedule();
  }

  #dropPlan(finding: BalancerStatus): void {
    this.#epoch++;
    this.#waiting = [];
    this.#unevenSinceMs = undefined;
    this.#finding = finding;
  }

  #reset(): void {
    this.#dropPlan(CHECKING);
    this.#running = [];
    this.#unrepaired = 0;
  }

  #schedule(): void {
    if (this.#stopListening === undefined) return;
    if (!this.#isEnabled) {
      this.#reset();
      return;
    }
    if (this.#timer !== undefined || this.#isChecking) return;
    const isMoving = this.#running.length + this.#waiting.length > 0;
    this.#timer = this.#options.clock.setTimer(isMoving ? MOVING_CHECK_MS : this.#planIntervalMs, () => {
      this.#timer = undefined;
      void this.#run();
    });
  }

  async #run(): Promise<void> {
    this.#isChecking = true;
    try {
      if (this.#isEnabled) await this.#check();
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      this.#options.logger.debug({ err: error }, 'cannot start the next moves; planning again');
      this.#dropPlan(CHECKING);
    } finally {
      this.#isChecking = false;
    }
    this.#schedule();
  }

  async #check(): Promise<void> {
    const { metadata, isAtReserve, config, clock } = this.#options;
    const { state } = metadata;
    const nowMs = clock.monotonicMs();
    const awayMs = config.number('balancer.node.away.ms');
    const gone = new Set([...this.#awaySinceMs].filter(([, since]) => nowMs - since >= awayMs).map(([id]) => id));
    const isMoving = (topicId: Uuid, partition: number): boolean => isAdvancing(state, topicId, partition, isAtReserve);
    const running = this.#running.filter(({ source }) => isMoving(source.topicId, source.partition));
    const isOver = running.length + this.#waiting.length === 0;
    this.#movesEnded = isOver ? 0 : this.#movesEnded + this.#running.length - running.length;
    this.#running = running;
    const obstacle = reasonNotToMove(metadata, gone);
    if (obstacle !== undefined) {
      this.#dropPlan(obstacle);
      return;
    }
    const moving = [...state.unsettled()].filter(({ topic, partition }) => isMoving(topic.id, partition));
    const ageMs = nowMs - this.#plannedMs;
    if (this.#waiting.length > 0) {
      // A plan that balances does not know about moves that somebody else has started since.
      const isDisturbed = moving.length > this.#running.length && !isRepair(this.#waiting[0]!);
      if (isDisturbed || ageMs > PLAN_AGE_MS_MAX) this.#dropPlan(CHECKING);
    } else if (moving.length === 0 || ageMs >= this.#planIntervalMs) await this.#plan(gone, moving.length);
    await this.#startMoves();
    for (const member of gone) if (this.#stopListening !== undefined) await this.#options.members.demote(member);
  }

  /** Why only repairs are possible now; undefined if the cluster can be balanced. */
  #reasonToWait(gone: ReadonlySet<NodeId>, moving: number): string | undefined {
    const { state } = this.#options.metadata;
    for (const { nodeId, fenced, draining } of state.members.values()) {
      if (draining) return `node ${state.ownerOf(nodeId)} is being removed`;
      if (fenced && !gone.has(nodeId)) {
        const awayMs = this.#options.config.number('balancer.node.away.ms');
        return `node ${state.ownerOf(nodeId)} is away; its replicas are rebuilt elsewhere after ${roughly(awayMs)}, where possible`;
      }
    }
    return moving > 0 ? 'partitions are moving' : undefined;
  }

  async #plan(gone: ReadonlySet<NodeId>, moving: number): Promise<void> {
    const { metadata, surveyor, isAtReserve, config, clock } = this.#options;
    const epoch = this.#epoch;
    const nowMs = clock.monotonicMs();
    this.#plannedMs = nowMs;
    let reasonToWait = this.#reasonToWait(gone, moving);
    if (gone.size === 0) this.#unrepaired = 0;
    const isRepairing = [...metadata.state.unsettled()].some(({ topic, partition }) =>
      isBeingRepaired(metadata.state, topic.id, partition, gone),
    );
    if (gone.size === 0 && !isRepairing && reasonToWait !== undefined) {
      this.#dropPlan(waiting(reasonToWait));
      return;
    }
    for (const [key, { atMs }] of this.#left) if (nowMs - atMs >= NO_RETURN_MS) this.#left.delete(key);
    const survey = await surveyor.survey(({ id }, partition, assignment, lacksRoom) => ({
      stuck: isBeingRepaired(metadata.state, id, partition, gone)
        ? addingReplicas(assignment).filter((member) => isAtReserve(member) || lacksRoom(member))
        : [],
      freedom: freedomOf(metadata.state, id, partition, isAtReserve),
      avoid: this.#left.get(`${id}:${partition}`)?.members ?? [],
    }));
    const { partitions, silent } = survey;
    if (silent.length > 0) {
      const text = `node ${survey.ownerOf(silent[0]!)} does not report its disk use`;
      this.#dropPlan(blocked(text, 'Check its load and its network.'));
      return;
    }
    if (partitions.some(({ freedom }) => freedom === 'none')) reasonToWait ??= 'partitions lack a majority';
    const lacksReplicas = ({ replicas, replicasMin = 0, stuck = [] }: SurveyedPartition): boolean =>
      replicas.length < replicasMin || stuck.length > 0 || replicas.some((member) => gone.has(member));
    if (partitions.some(lacksReplicas)) reasonToWait ??= 'replicas are lost';
    const { moves, unrepaired } = await inSteps(clock, planMoves(survey, gone, reasonToWait !== undefined));
    if (epoch !== this.#epoch) return;
    this.#unrepaired = unrepaired;
    // A stuck repair must not take the place of the move that replaces it.
    const stuck = new Set(partitions.filter((each) => (each.stuck?.length ?? 0) > 0).map(keyOf));
    this.#running = this.#running.filter(({ source }) => !stuck.has(keyOf(source)));
    if (reasonToWait === undefined && moves.length > 0) {
      this.#unevenSinceMs ??= nowMs;
      const leftMs = this.#unevenSinceMs + config.number('balancer.delay.ms') - nowMs;
      if (leftMs > 0) {
        this.#finding = waiting(`the cluster is uneven; balancing begins in ${roughly(leftMs)}`);
        return;
      }
    }
    this.#unevenSinceMs = undefined;
    this.#waiting = moves;
    this.#finding = moves.length > 0 ? CHECKING : this.#whyNoMoves(reasonToWait);
  }

  #whyNoMoves(reasonToWait: string | undefined): BalancerStatus {
    const { metadata, isAtReserve } = this.#options;
    if (this.#unrepaired > 0) {
      return blocked(
        `the lost replicas of ${counted(this.#unrepaired, 'partition')} cannot be rebuilt`,
        'Each needs a majority of its replicas, and another node with room. Start the nodes that are down, or add one.',
      );
    }
    if (reasonToWait !== undefined) return waiting(reasonToWait);
    const full = [...metadata.state.brokers.keys()].find(isAtReserve);
    if (full !== undefined) {
      const text = `no partition can leave the full disk of node ${metadata.state.ownerOf(full)}`;
      return blocked(text, 'Shorten the retention of large topics, add space, or add a node.');
    }
    return { state: 'idle', text: 'nothing to move', advice: '' };
  }

  async #startMoves(): Promise<void> {
    const [next] = this.#waiting;
    if (next === undefined) return;
    // Repairs do not wait for moves that balance.
    const running = isRepair(next) ? this.#running.filter(isRepair) : this.#running;
    const countMax = Math.min(MOVES_AT_ONCE - running.length, this.#waiting.length);
    let bytes = running.reduce((sum, move) => sum + move.bytes, 0);
    let count = 0;
    while (count < countMax && bytes < BYTES_AT_ONCE) bytes += this.#waiting[count++]!.bytes;
    await Promise.all(this.#waiting.splice(0, count).map((move) => this.#start(move)));
  }

  /** Skips a move if its partition has changed since the plan, or a disk that it needs has filled. */
  async #start(move: Move): Promise<void> {
    const { metadata, topics, isAtReserve, clock, logger } = this.#options;
    const { source, to, replaced } = move;
    const { topic, topicId, partition, replicas: from } = source;
    const epoch = this.#epoch;
    const onlyIf = (): boolean => {
      const assignment = metadata.state.assignment(topicId, partition);
      const freedom = freedomOf(metadata.state, topicId, partition, isAtReserve);
      if (epoch !== this.#epoch || assignment === undefined || freedom === 'none') return false;
      if (without(to, from).some(isAtReserve)) return false;
      return sameOrder(assignment.target ?? assignment.replicas, from) && (freedom === 'any' || isRepair(move));
    };
    const [outcome] = await topics.reassign([{ topic, partition, replicas: to }], { isPlanned: true, onlyIf });
    if (outcome?.errorCode !== ErrorCode.NONE) return;
    this.#movesStarted++;
    if (this.#stopListening !== undefined) this.#running.push(move);
    logger.info(
      { event: 'balancer move', topic, topicId, partition, from, to, replaced },
      'the balancer moves a partition',
    );
    this.#onMove?.({ topic, partition, from, to, isRepair: isRepair(move) });
    if (isRepair(move)) return;
    const key = keyOf(source);
    const members = [...(this.#left.get(key)?.members ?? []), ...without(from, to)];
    this.#left.set(key, { members, atMs: clock.monotonicMs() });
  }
}

function* planMoves(
  survey: Survey,
  gone: ReadonlySet<NodeId>,
  isRepairOnly: boolean,
): Work<{ readonly moves: Move[]; readonly unrepaired: number }> {
  const plan = yield* planLayout({ ...survey, gone, isRepairOnly });
  const moves: Move[] = [];
  for (const [at, source] of survey.partitions.entries()) {
    const to = plan.replicas[at]!;
    if (to === source.replicas) continue;
    const replaced = without(source.replicas, to).filter((member) => isLost(source, member, gone));
    moves.push({ source, to, bytes: without(to, source.replicas).length * source.sizeBytes, replaced });
    yield;
  }
  return { moves, unrepaired: plan.incomplete.length };
}

function keyOf({ topicId, partition }: SurveyedPartition): string {
  return `${topicId}:${partition}`;
}

function isRepair({ source, to, replaced }: Move): boolean {
  return replaced.length > 0 || to.length > source.replicas.length;
}

function waiting(text: string): BalancerStatus {
  return { state: 'waiting', text, advice: '' };
}
