// A topic names the recovery point that fills it until it is complete, so that a repeated restore continues with that
// point after later backups. The store cannot keep this fact: it may be read-only, and serve several restores.
// Gaps stay in the mark, since nothing in a log tells them from deleted records. The word `closed` keeps clients away.
// Example: `0000000042-5f0c19ab closed 0:10-19`.
import { changeSettings, describeSettings, type KafkaClient, KafkaError, ResourceType } from '../client/index.ts';
import { CLOSED, isClosedMark, RESTORE_POINT } from '../config/index.ts';
import { ErrorCode } from '../protocol/index.ts';
import type { Gap } from './restore-plan.ts';
import { inParallel } from './workers.ts';

const TOPICS_AT_ONCE = 8;
/** Old versions of DescribeConfigs cannot return a value of more than 32,767 bytes. */
const MARK_LENGTH_MAX = 30_000;

export class RestoreMarks {
  readonly #client: KafkaClient;
  /** The values of the setting, by topic. */
  readonly #marks = new Map<string, string>();

  constructor(client: KafkaClient) {
    this.#client = client;
  }

  /** Returns the points of unfinished restores into these topics. */
  async read(names: readonly string[]): Promise<ReadonlySet<string>> {
    const { topics } = await this.#client.metadata(names);
    await inParallel(TOPICS_AT_ONCE, topics, async ({ name, errorCode }) => {
      if (errorCode !== ErrorCode.NONE) return;
      const described = await describeSettings(this.#client, [resourceOf(name!)], [RESTORE_POINT]).catch(ignoreRefusal);
      const mark = described?.[0]?.find((each) => each.name === RESTORE_POINT)?.value ?? '';
      if (mark !== '') this.#marks.set(name!, mark);
    });
    return new Set([...this.#marks.keys()].flatMap((topic) => this.pointOf(topic) ?? []));
  }

  /** The point of an unfinished restore into the topic. */
  pointOf(topic: string): string | undefined {
    return /^\d+-\w+/.exec(this.#marks.get(topic) ?? '')?.[0];
  }

  /** Takes note of a topic that was created with the mark CLOSED. */
  noteClosed(topic: string): void {
    this.#marks.set(topic, CLOSED);
  }

  isClosed(topic: string): boolean {
    return isClosedMark(this.#marks.get(topic));
  }

  gapsOf(topic: string): Gap[] {
    return Array.from(this.#marks.get(topic)?.matchAll(/(\d+):(\d+)-(\d+)/g) ?? [], ([, partition, from, last]) => {
      return { partition: Number(partition), from: Number(from), to: Number(last) + 1 };
    });
  }

  /** Removes a mark that would be empty. Resolves with false if the cluster does not take it. */
  async set(topic: string, point: string | undefined, gaps: readonly Gap[], isClosed = false): Promise<boolean> {
    const ranges = gaps.map(({ partition, from, to }) => `${partition}:${from}-${to - 1}`);
    const mark = [point, isClosed && CLOSED, ranges.join(' ')].filter(Boolean).join(' ');
    if (mark === (this.#marks.get(topic) ?? '')) return true;
    if (mark.length > MARK_LENGTH_MAX) return false;
    try {
      if (mark === '') await changeSettings(this.#client, resourceOf(topic), [], [RESTORE_POINT]);
      else await changeSettings(this.#client, resourceOf(topic), [[RESTORE_POINT, mark]], []);
      this.#marks.set(topic, mark);
      return true;
    } catch (error) {
      ignoreRefusal(error);
      return false;
    }
  }
}

function resourceOf(resourceName: string) {
  return { resourceType: ResourceType.Topic, resourceName };
}

/** A restore also works without marks: in clusters of earlier releases, and into a topic that the user cannot alter. */
function ignoreRefusal(error: unknown): undefined {
  const { INVALID_CONFIG, POLICY_VIOLATION, TOPIC_AUTHORIZATION_FAILED, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;
  const refusals = [INVALID_CONFIG, POLICY_VIOLATION, TOPIC_AUTHORIZATION_FAILED, UNKNOWN_TOPIC_OR_PARTITION];
  if (!(error instanceof KafkaError && error.is(...refusals))) throw error;
}
