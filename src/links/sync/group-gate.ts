import { type Clock, withTimeout } from '../../base/index.ts';
import {
  type CommittedOffset,
  KafkaError,
  LATEST,
  offsetsAt,
  partitionKey,
  type TopicPartition,
} from '../../client/index.ts';
import type { FirstJoin, FirstRead } from '../../coordinator/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { reasonOf } from '../reason.ts';
import { anyPattern, type Finding } from '../source/scope.ts';
import { type GroupName, hasMembers, offsetsOf } from '../source/source-group.ts';
import { deadLettersToCopy } from './dead-letters.ts';
import { divergedText, Move } from './move.ts';
import {
  linkedOffsets,
  mirrorEnds,
  offsetsHere,
  placeOffsets,
  unmatchedOffset,
  withinLog,
  writeOffsets,
} from './offset-sync.ts';
import type { PresentTopic, PresentTopics, Sides } from './sides.ts';
import { dropStaleOffsets } from './stale-offsets.ts';

/** Maximum delay of a join's response; the client's retry finds the decision. */
const ANSWER_MS = 2_000;
/** How long a decision is reused, so that repeated requests share one query to the source. */
const DECISION_MS = 500;
/** How long a group that has moved waits for the source. Longer than `offsetsOf` waits for a transaction. */
const SOURCE_MS = 5_000;
/** How long groups that can do without an unreachable source skip waiting for it. */
const SOURCE_GONE_MS = 30_000;
/** A group that nobody has tried to join for this long is not waiting any more. */
const FORGET_MS = 30_000;
const GROUPS_MAX = 10_000;

/** A group without members at the source. */
interface AtSource {
  readonly committed: readonly CommittedOffset[];
  /** The link's topics of these offsets. */
  readonly topics: PresentTopics;
  /** A partition with an offset that has no mirror yet. */
  readonly uncopied: TopicPartition | undefined;
  /** The move as stored before the offsets were read. */
  readonly move: Move;
}

/** A join or offset read that the gate holds. */
interface Request extends GroupName {
  /** Whether the client continues with the local offsets unless the source contradicts in time. */
  hasMoved(): boolean;
  /** Set if the client also continues while the source is unreachable. */
  readonly mayBeMonitor?: boolean;
  /** Reads the group's offsets at the source. Resolves with undefined while it has members there. */
  read(): Promise<readonly CommittedOffset[] | undefined>;
  /** Mirrors the offsets. Resolves with the reason to wait, if any. */
  takeOver(found: AtSource, waiting: Waiting): Promise<string | undefined>;
  /** A reason to wait that does not depend on the source. */
  obstacle?(): string | undefined;
}

interface Waiting {
  readonly group: string;
  decision: Promise<string | undefined>;
  /** Infinite until the decision is made. */
  validUntilMs: number;
  reason: string | undefined;
  hadMembers: boolean;
  /** The partitions in which the decision mirrored a source offset to the group. */
  copied: readonly TopicPartition[];
}

/**
 * Decides, on a group's coordinator, whether its first member may join: once the group has no members at the source,
 * and its last source offsets are committed here. A client that finds no offset in a mirror topic also waits for the
 * source's offset.
 */
export class GroupGate {
  readonly #sides: Sides;
  readonly #clock: Clock;
  readonly #waiting = new Map<string, Waiting>();
  #goneUntilMs = 0;

  constructor(sides: Sides) {
    this.#sides = sides;
    this.#clock = sides.services.clock;
  }

  close(): void {
    this.#sides.close();
  }

  /** The groups whose members wait at this node, with the reason. */
  async held(): Promise<Finding[]> {
    this.#forget();
    const { groups, nodeId } = this.#sides.services;
    const held = [...this.#waiting.values()].filter(({ reason }) => reason !== undefined);
    const findings: Finding[] = [];
    // Skip groups that have moved: a former coordinator does not see them join, and might advise deleting them.
    for (const [group, reason] of new Map(held.map(({ group, reason }) => [group, reason])))
      if (((await groups.findNode(group)) ?? nodeId) === nodeId)
        findings.push({ kind: 'held', subject: group, message: `its members here wait: ${reason}` });
    return findings;
  }

  concerns(join: FirstJoin): boolean {
    if (!anyPattern(this.#sides.scope.groups)(join.group)) return false;
    if (join.isShare && deadLettersToCopy(this.#sides, join.group) !== undefined) return true;
    return this.#topicsOf(join).length > 0 || this.#awaitsCopy(join);
  }

  hold(join: FirstJoin): Promise<string | undefined> {
    return this.#hold(JSON.stringify([join.group]), {
      ...join,
      hasMoved: () => !this.#awaitsCopy(join) && this.#haveMoved(join, this.#topicsOf(join)),
      read: () => this.#lastOffsets(join),
      takeOver: (found, waiting) => this.#takeOver(join, found, waiting),
      obstacle: () => (join.isShare ? deadLettersToCopy(this.#sides, join.group) : undefined),
    });
  }

  /**
   * Holds an offset read until the source's offsets are mirrored. Promoted topics are skipped: they have all offsets.
   */
  holdRead(read: FirstRead): Promise<string | undefined> | undefined {
    const sides = this.#sides;
    if (!anyPattern(sides.scope.groups)(read.group)) return undefined;
    const name = { group: read.group, isShare: false };
    const names = [...new Set(read.partitions.map(({ topic }) => topic))];
    const topics = this.#topicsOf({ ...name, topics: names }).filter(({ promotion }) => promotion === undefined);
    // The client may know of a new mirror topic before this node does.
    const { metadata, controller } = sides.services;
    const isNew =
      sides.link.ending !== 'ended' &&
      read.partitions.some(({ topic, partition }) => partition >= (metadata.topic(topic)?.partitions.length ?? 0));
    if (topics.length === 0 && !isNew) return undefined;
    const keys = new Set(read.partitions.map(partitionKey));
    return this.#hold(JSON.stringify([read.group, read.hasMembers, ...keys]), {
      ...name,
      // Lag monitoring tools send the same request, and are needed most while the source is down.
      mayBeMonitor: !read.hasMembers,
      hasMoved: () => !isNew && this.#haveMoved(name, topics),
      read: async () => {
        if (isNew) await controller.catchUp();
        return (await offsetsOf(sides.source, name)).filter((each) => keys.has(partitionKey(each)));
      },
      takeOver: (found, waiting) => this.#copyOffsets(name, found, [], waiting),
    });
  }

  #hold(key: string, request: Request): Promise<string | undefined> {
    let waiting = this.#waiting.get(key);
    if (waiting === undefined) {
      this.#forget();
      if (this.#waiting.size >= GROUPS_MAX) return Promise.resolve(`More than ${GROUPS_MAX} groups wait for a link.`);
      const { group } = request;
      const decision = Promise.resolve(undefined);
      waiting = { group, decision, validUntilMs: -1, reason: undefined, hadMembers: false, copied: [] };
      this.#waiting.set(key, waiting);
    }
    const decision = this.#sharedDecision(request, waiting);
    return withTimeout(this.#clock, ANSWER_MS, decision, () => 'the source has not answered yet').then((reason) =>
      reason === undefined ? undefined : `The link ${this.#sides.link.name} holds the group: ${reason}.`,
    );
  }

  async #sharedDecision(request: Request, waiting: Waiting): Promise<string | undefined> {
    const earlier = waiting.decision;
    if (this.#clock.monotonicMs() <= waiting.validUntilMs) {
      const reason = await earlier;
      if (reason !== undefined) return reason;
      const { copied } = waiting;
      if ((await this.#hasOffsets(request, copied)) && !this.#hasDiverged(request, copied)) return undefined;
    }
    if (waiting.decision === earlier) {
      waiting.validUntilMs = Number.POSITIVE_INFINITY;
      waiting.decision = this.#decide(request, waiting);
    }
    return waiting.decision;
  }

  /**
   * Checks that mirrored offsets still exist. They are deleted with their group or topic, and a client would then begin
   * at its auto.offset.reset.
   */
  async #hasOffsets(name: GroupName, partitions: readonly TopicPartition[]): Promise<boolean> {
    if (partitions.length === 0) return true;
    const present = await offsetsHere(this.#sides, name).catch(() => undefined);
    return partitions.every((each) => present?.has(partitionKey(each)));
  }

  #hasDiverged(name: GroupName, partitions: readonly TopicPartition[]): boolean {
    const move = new Move(this.#sides, name);
    const topics = [...new Set(partitions.map(({ topic }) => topic))];
    return this.#topicsOf({ ...name, topics }).some((topic) => move.hasDiverged(topic));
  }

  /** Returns the linked topics that a join reads, except failed-over ones, which never wait for the source. */
  #topicsOf({ topics }: FirstJoin): PresentTopic[] {
    const linked = this.#sides.topics();
    const read = topics === null ? [...linked.values()] : topics.flatMap((name) => linked.get(name) ?? []);
    return read.filter(({ isFailover }) => !isFailover);
  }

  /**
   * Whether a join needs a mirror topic that does not exist yet. A member admitted now would not wait for the members
   * at the source.
   */
  #awaitsCopy({ topics }: FirstJoin): boolean {
    const sides = this.#sides;
    return topics === null ? sides.link.ending !== 'ended' && sides.topics().size === 0 : topics.some(sides.awaited());
  }

  /** Whether the group has left the source in all these topics, by itself or with their promotion. */
  #haveMoved(name: GroupName, topics: readonly PresentTopic[]): boolean {
    const move = new Move(this.#sides, name);
    return topics.every((each) => (each.promotion === undefined ? move.hasMoved(each) : !move.hasDiverged(each)));
  }

  async #decide(request: Request, waiting: Waiting): Promise<string | undefined> {
    const [{ logger }, link] = [this.#sides.services, this.#sides.link.name];
    const { group } = request;
    let reason = request.obstacle?.();
    let validMs = DECISION_MS;
    waiting.copied = [];
    try {
      if (reason === undefined) {
        const found = await this.#ask(request, waiting);
        if (found === 'unknown') validMs = SOURCE_MS;
        else if (found === 'active') [waiting.hadMembers, reason] = [true, 'it still has members at the source'];
        else reason = await request.takeOver(found, waiting);
      }
    } catch (error) {
      reason = `its state at the source is not known: ${reasonOf(error)}; "chronik link update --groups" can leave it out`;
    }
    if (reason !== undefined && waiting.reason === undefined)
      logger.info({ link, group }, `The members of a group wait: ${reason}`);
    if (reason === undefined && waiting.reason !== undefined)
      logger.info({ link, group }, 'The members of a group may join now.');
    waiting.reason = reason;
    waiting.hadMembers &&= reason !== undefined;
    waiting.validUntilMs = this.#clock.monotonicMs() + validMs;
    return reason;
  }

  /** Asks the source about a group. Resolves with `unknown` after a failure that the client need not wait for. */
  async #ask(request: Request, { hadMembers }: Waiting): Promise<AtSource | 'active' | 'unknown'> {
    const sides = this.#sides;
    const isIndependent = (): boolean => request.mayBeMonitor === true || request.hasMoved();
    if (this.#clock.monotonicMs() < this.#goneUntilMs && isIndependent()) return 'unknown';
    let isReached = false;
    const read = async (): Promise<AtSource | 'active'> => {
      await sides.reach();
      isReached = true;
      const move = new Move(sides, request);
      const committed = await request.read();
      if (committed === undefined) return 'active';
      const uncopied = await this.#withoutCopy(committed);
      return { committed, move, uncopied, topics: await sides.topicsAtSource(committed.map(({ topic }) => topic)) };
    };
    const hasMoved = (): boolean => !hadMembers && request.hasMoved();
    try {
      if (!hasMoved()) return await read();
      return await withTimeout(this.#clock, SOURCE_MS, read(), () => {
        throw new Error(`no answer within ${SOURCE_MS / 1000} s`);
      });
    } catch (error) {
      const isCommitting = error instanceof KafkaError && error.is(ErrorCode.UNSTABLE_OFFSET_COMMIT);
      if (isCommitting || !(isReached ? hasMoved() : isIndependent())) throw error;
      sides.services.logger.warn(
        { link: sides.link.name, group: request.group },
        `A group goes on with its offsets here, because its state at the source is not known: ${reasonOf(error)}`,
      );
      if (!isReached) this.#goneUntilMs = this.#clock.monotonicMs() + SOURCE_GONE_MS;
      return 'unknown';
    }
  }

  async #lastOffsets(join: FirstJoin): Promise<readonly CommittedOffset[] | undefined> {
    const sides = this.#sides;
    if (await hasMembers(sides.source, join)) return undefined;
    const read = [...this.#topicsOf(join).map(({ name }) => name), ...(join.topics?.filter(sides.awaited()) ?? [])];
    return offsetsOf(sides.source, join, read);
  }

  /** Resolves with the reason why the group cannot be taken over yet. */
  async #takeOver(join: FirstJoin, found: AtSource, waiting: Waiting): Promise<string | undefined> {
    if (!join.isShare) await dropStaleOffsets(this.#sides, join.group, found.committed);
    const reason = await this.#copyOffsets(join, found, this.#topicsOf(join), waiting);
    // With all offsets here, no client repeats a read that was held.
    if (reason === undefined)
      for (const [key, other] of this.#waiting)
        if (other !== waiting && other.group === join.group && other.reason !== undefined) this.#waiting.delete(key);
    return reason;
  }

  /** Commits the source's offsets here, and stores the group's move. Resolves with the reason to wait, if any. */
  async #copyOffsets(
    name: GroupName,
    { committed, topics, uncopied, move }: AtSource,
    taken: readonly PresentTopic[],
    waiting: Waiting,
  ): Promise<string | undefined> {
    const sides = this.#sides;
    const { hadMembers } = waiting;
    if (uncopied !== undefined)
      return `it has an offset in ${uncopied.topic}-${uncopied.partition}, which has no copy yet`;
    const offsets = linkedOffsets(committed, topics);
    if (offsets.length === 0) return undefined;
    const ends = await mirrorEnds(sides, topics, offsets);
    const placed = await withinLog(sides, move, placeOffsets(offsets, topics, ends));
    const lost = placed.find(({ isAfterLoss }) => isAfterLoss);
    if (lost !== undefined)
      return `the source has lost the records of ${lost.topic}-${lost.partition} from offset ${lost.offset} on, and the copy is stopped`;
    const beyond = placed.filter(({ offset, committed, isPromoted }) => offset < committed && !isPromoted);
    // A group can have committed an offset that the source does not have either.
    const sourceEnds = await offsetsAt(sides.source, beyond, LATEST);
    const lagging = beyond.find((each) => each.offset !== sourceEnds.get(partitionKey(each)));
    if (lagging !== undefined)
      return `the copy of ${lagging.topic}-${lagging.partition} has not reached its offset ${lagging.committed}`;
    const unchecked = placed.filter(({ isUnchecked }) => isUnchecked);
    const present = unchecked.length === 0 ? undefined : await offsetsHere(sides, name);
    const unsure = unchecked.find((each) => each.offset > (present?.get(partitionKey(each)) ?? 0));
    if (unsure !== undefined)
      return `it has read on at the source while the copy of ${unsure.topic}-${unsure.partition} is paused or has no contact with it`;
    const changes = placed.map((each) => ({ ...each, hasMoved: hadMembers, goesBack: true, isShort: false }));
    const written = await writeOffsets(sides, name, changes);
    waiting.copied = changes;
    const refused = written.offsets.find(({ isRefused }) => isRefused);
    if (refused !== undefined) return `its offset in ${refused.topic}-${refused.partition} is not copied yet`;
    const unmatched = unmatchedOffset(written, committed, new Map(taken.map((each) => [each.name, each])));
    const based = written.offsets.map((each) => move.atJoin(each, hadMembers, unmatched));
    // Only the sync knows the offset that the source had when the group got its own.
    const unknown = based.find(({ base }) => base === undefined);
    if (unknown !== undefined)
      return `its own offset in ${unknown.topic}-${unknown.partition} is not compared with the source yet`;
    const diverged = based.find((each) => move.isDiverged(each));
    const isStored = await move.store(based, diverged === undefined ? taken : []);
    if (diverged !== undefined) return divergedText(diverged);
    return isStored ? undefined : 'its move is being recorded';
  }

  /** Returns the first partition that the link has yet to create. A member would begin there without its offset. */
  async #withoutCopy(partitions: readonly TopicPartition[]): Promise<TopicPartition | undefined> {
    const sides = this.#sides;
    const [isAwaited, copies] = [sides.awaited(), sides.topics()];
    const absent = partitions.filter(({ topic, partition }) => {
      const copy = copies.get(topic);
      if (copy === undefined) return isAwaited(topic);
      return copy.promotion === undefined && partition >= copy.image.partitions.length;
    });
    if (absent.length === 0) return undefined;
    // Offsets can outlive their topic.
    const { topics } = await sides.source.metadata([...new Set(absent.map(({ topic }) => topic))]);
    const gone = topics.filter(({ errorCode }) => errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    return absent.find(({ topic }) => !gone.some(({ name }) => name === topic));
  }

  #forget(): void {
    const oldestMs = this.#clock.monotonicMs() - FORGET_MS;
    for (const [key, { validUntilMs }] of this.#waiting) if (validUntilMs < oldestMs) this.#waiting.delete(key);
  }
}
