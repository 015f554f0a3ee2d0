import type { DescribedLink } from '../../../client/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import type { WebServices } from '../../api/index.ts';
import { snapshotsOf } from '../snapshot/index.ts';

type Problem = DescribedLink['problems'][number];

const NAME = /^[\w.-]{1,249}$/;
/** Kinds of problems whose subject can be a topic of the source. */
const OF_TOPICS = ['topic', 'pattern', 'setting', 'late-writes', 'schemas', 'rights'];
/** How long permission checks are cached: brokers log each denial, and the page reloads every few seconds. */
const KEPT_MS = 60_000;

const createVerdicts = () => ({ sinceMs: 0, isHidden: new Map<string, boolean>() });

/**
 * The topics of a link that the user may not describe. DescribeLinks names them all to everyone with Describe on the
 * cluster.
 */
export class HiddenTopics {
  readonly #names: ReadonlySet<string>;

  private constructor(names: ReadonlySet<string>) {
    this.#names = names;
  }

  static async of(services: WebServices, { topics, topicPatterns, problems }: DescribedLink): Promise<HiddenTopics> {
    const listed = (await snapshotsOf(services).latest()).topics;
    const named = new Set([...topics.map(({ name }) => name), ...topicPatterns, ...problems.flatMap(topicOf)]);
    // New mirrors, and topics that only the source has, are missing from the user's list too.
    const unlisted = [...named].filter((name) => NAME.test(name) && !listed.has(name));
    const verdicts = services.own.get(createVerdicts);
    if (performance.now() - verdicts.sinceMs > KEPT_MS)
      Object.assign(verdicts, { sinceMs: performance.now(), isHidden: new Map() });
    const { isHidden } = verdicts;
    const unknown = unlisted.filter((name) => !isHidden.has(name));
    if (unknown.length > 0)
      for (const { name, errorCode } of (await services.kafka.metadata(unknown)).topics)
        isHidden.set(name ?? '', errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    return new HiddenTopics(new Set(unlisted.filter((name) => isHidden.get(name) !== false)));
  }

  get isEmpty(): boolean {
    return this.#names.size === 0;
  }

  has(topic: string): boolean {
    return this.#names.has(topic);
  }

  /** Returns the text, or `otherwise` if it names a hidden topic or one of its partitions. */
  screen(text: string, otherwise = 'it concerns a topic that you may not see'): string {
    const words = this.isEmpty ? [] : (text.match(/[\w.-]+/g) ?? []);
    return words.some((word) => this.has(word) || this.has(word.replace(/(-\d+)?\.?$/, ''))) ? otherwise : text;
  }

  /** Removes the problems that concern hidden topics. */
  problems(problems: readonly Problem[]): Problem[] {
    return problems
      .filter((problem) => !topicOf(problem).some((topic) => this.has(topic)))
      .filter(({ kind }) => kind !== 'pattern' || this.isEmpty)
      .map((problem) => ({ ...problem, message: this.screen(problem.message) }));
  }
}

function topicOf({ kind, subject }: Problem): string[] {
  if (kind === 'acl') return / on Topic ([\w.-]+)/.exec(subject)?.slice(1) ?? [];
  return OF_TOPICS.includes(kind) ? [subject] : [];
}
