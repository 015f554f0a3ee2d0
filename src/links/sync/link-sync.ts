import { AclOperation } from '../../api/index.ts';
import { IntervalTask, Limiter } from '../../base/index.ts';
import { KafkaError } from '../../client/index.ts';
import { schemaRulesOf } from '../../config/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { reasonOf } from '../reason.ts';
import { type Finding, NOT_SYNCED } from '../source/scope.ts';
import { groupsNotListed, mayOnCluster, missingUsers } from '../source/source-access.ts';
import type { LinkStore } from '../store.ts';
import type { Link, LinkedTopic, LinkProblem, LinkServices, LinkSync, TopicStatus } from '../types.ts';
import { syncAcls, ValueSync } from './access-sync.ts';
import { isCopiedKey } from './copied-access.ts';
import { GroupSync } from './group-sync.ts';
import { lateWrites } from './late-writes.ts';
import { isMoveKey } from './move.ts';
import { Sides } from './sides.ts';
import { TopicSync } from './topic-sync.ts';

/** Settings, ACLs and quotas are read once in this many rounds. */
const FULL_EVERY = 6;
/** Maximum number of problems listed for each part; the rest are only counted. */
const PROBLEMS_MAX = 1_000;

export interface SyncContext {
  /** The current state of the link. */
  readonly link: Link;
  readonly store: LinkStore;
  readonly services: LinkServices;
  /** Requests the status of all the link's partitions from their leaders. */
  describe(): Promise<readonly TopicStatus[]>;
}

export function startSync(context: SyncContext): LinkSync {
  return new Sync(context);
}

/**
 * Syncs topics, groups, ACLs and quotas. Each step compares both clusters and is idempotent, so another node can take
 * over at any point.
 */
class Sync implements LinkSync {
  readonly #sides: Sides;
  readonly #topics: TopicSync;
  readonly #groups: GroupSync;
  readonly #values: ValueSync;
  readonly #task: IntervalTask;
  readonly #stopListening: () => void;
  readonly #oneAtATime = new Limiter(1);
  /** Findings by part, in display order. */
  readonly #findings = new Map<string, readonly Finding[]>([
    ['source', [NOT_SYNCED]],
    ['late writes', []],
  ]);
  #groupFindings: readonly Finding[] = [];
  #rounds = 0;
  #isClosed = false;

  constructor({ services, store, link }: SyncContext) {
    const { clock, config, metadata } = services;
    this.#sides = new Sides(services, store, link);
    this.#topics = new TopicSync(this.#sides);
    this.#groups = new GroupSync(this.#sides);
    this.#values = new ValueSync(this.#sides);
    const intervalMs = (): number => config.number('link.sync.interval.ms');
    this.#task = new IntervalTask({ clock, intervalMs, run: () => this.#oneAtATime.run(() => this.#round()) });
    // Neither a group that moves, nor what a round has recorded itself, requires a full round.
    const settings = (): string =>
      [...store.values(link.name)].filter(([key]) => !isMoveKey(key) && !isCopiedKey(key)).join();
    let known = { link, settings: settings() };
    this.#stopListening = metadata.onChange(() => {
      const before = known;
      if (this.#sides.link === before.link) return;
      known = { link: this.#sides.link, settings: settings() };
      if (known.settings === before.settings) return;
      this.#rounds = 0;
      this.#task.hurry();
    });
  }

  get problems(): readonly LinkProblem[] {
    return [...this.#findings.values()].flat();
  }

  prepare(topics: readonly LinkedTopic[]): Promise<string | undefined> {
    return this.#oneAtATime.run(async () => {
      const names = topics.map(({ name }) => name);
      const isWhole = this.#sides.link.ending === 'promoting';
      await this.#sides.reach();
      const { findings, missing } = await this.#topics.run(true);
      this.#report('topics', findings);
      const text = ({ kind, subject, message }: Finding): string => `${kind} ${subject}: ${message}`;
      const present = this.#sides.topics();
      const validates = names.some(
        (name) => schemaRulesOf(present.get(name)?.image.configs ?? new Map()) !== undefined,
      );
      const needed = validates ? [...names, this.#sides.scope.schemasTopic] : names;
      const uncopied = missing.find(({ subject }) => isWhole || needed.includes(subject));
      if (uncopied !== undefined) return text(uncopied);
      const { failure, groups, findings: latest } = await this.#groups.run(names);
      // The command prints the problems when the promotion ends, which can be before the next round.
      const subjects = new Set(latest.map(({ subject }) => subject));
      this.#groupFindings = [...latest, ...this.#groupFindings.filter(({ subject }) => !subjects.has(subject))];
      this.#report('groups', this.#groupFindings);
      // Mirror ACLs, quotas and group settings now, because they are not mirrored after the promotion.
      return failure === undefined ? this.#access(groups) : text(failure);
    });
  }

  /** Stops without waiting for the current round, whose requests may take long and then fail. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#stopListening();
    void this.#task.close();
    this.#sides.close();
  }

  async #round(): Promise<void> {
    const sides = this.#sides;
    const { link } = sides;
    const hasPromoted = [...sides.topics().values()].some(({ promotion }) => promotion !== undefined);
    if (link.isPaused && !hasPromoted) return this.#report('source', []);
    try {
      await sides.reach();
    } catch (error) {
      const effect =
        link.ending === 'ended' ? 'writes to it are not noticed' : 'topics and group offsets are not up to date';
      const subject = link.bootstrapServers.join(',');
      return this.#report('source', [{ kind: 'source', subject, message: `${effect}: ${reasonOf(error)}` }]);
    }
    const isFull = this.#rounds++ % FULL_EVERY === 0;
    await this.#part('late writes', () => lateWrites(sides));
    const copies = sides.topics().size;
    if (!link.isPaused) await this.#part('topics', async () => (await this.#topics.run(isFull)).findings);
    // A new mirror topic may be covered by an existing permission, and need a denial of its own.
    if (!isFull && sides.topics().size > copies) await this.#part('ACLs', () => syncAcls(sides));
    let groups: readonly string[] = [];
    await this.#part('groups', async () => {
      const round = await this.#groups.run();
      groups = round.groups;
      // A round interrupted by a pause omits the paused topics, and must not clear their findings.
      if (!sides.link.isPaused || hasPromoted) this.#groupFindings = round.findings;
      return this.#groupFindings;
    });
    if (isFull && !link.isPaused) await this.#access(groups);
    if (isFull) await this.#part('users', () => missingUsers(sides.source, sides.here));
    this.#report('source', []);
  }

  /** Syncs group settings, ACLs and quotas. Resolves with the first failure, and the option that skips that part. */
  async #access(groups: readonly string[]): Promise<string | undefined> {
    const sides = this.#sides;
    await this.#part('rights', async () =>
      sides.scope.groups.length === 0 || (await mayOnCluster(sides.source, AclOperation.Describe))
        ? []
        : [groupsNotListed],
    );
    const failures = [
      ['--groups', await this.#part('group settings', () => this.#values.groupSettings(groups))],
      ['--no-acls', await this.#part('ACLs', () => syncAcls(sides))],
      ['--no-quotas', await this.#part('quotas', () => this.#values.quotas())],
    ];
    const [option, failure] = failures.find(([, each]) => each !== undefined) ?? [];
    return failure && `${failure}; "chronik link update ${option}" can leave them out`;
  }

  /**
   * Runs one part, so that its failure does not stop the others. Resolves with the failure, unless it is a missing
   * right.
   */
  async #part(part: string, work: () => Promise<readonly Finding[]>): Promise<string | undefined> {
    if (this.#isClosed) return 'the sync has ended';
    try {
      this.#report(part, await work());
      return undefined;
    } catch (error) {
      const message = `cannot be read or copied: ${reasonOf(error)}`;
      this.#report(part, [{ kind: 'source', subject: part, message }]);
      const lacksRight = error instanceof KafkaError && error.is(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
      return lacksRight ? undefined : `${part} ${message}`;
    }
  }

  /** Stores a part's findings. Logs only newly affected subjects, since messages may change with every round. */
  #report(part: string, findings: readonly Finding[]): void {
    if (this.#isClosed) return;
    const more = {
      kind: 'more',
      subject: part,
      message: `${findings.length - PROBLEMS_MAX} more problems are not shown`,
    };
    const shown = findings.length > PROBLEMS_MAX ? [...findings.slice(0, PROBLEMS_MAX), more] : findings;
    const before = new Set(this.#findings.get(part)?.map(({ kind, subject }) => `${kind} ${subject}`));
    for (const { kind, subject, message } of shown)
      if (!before.has(`${kind} ${subject}`))
        this.#sides.services.logger.warn({ link: this.#sides.link.name, kind }, `${subject}: ${message}`);
    this.#findings.set(part, shown);
  }
}
