// A topic names the recovery point that fills it until it is complete, so that a repeated restore continues with that
// point after later backups. The store cannot keep this fact: it may be read-only, and serve several restores.
import { changeSettings, describeSettings, type KafkaClient, KafkaError, ResourceType } from '../client/index.ts';
import { RESTORE_POINT } from '../config/index.ts';
import { ErrorCode } from '../protocol/index.ts';
import { inParallel } from './workers.ts';

const TOPICS_AT_ONCE = 8;

export class RestoreMarks {
  readonly #client: KafkaClient;
  /** Ids of points, by topic. */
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
      const point = described?.[0]?.find((each) => each.name === RESTORE_POINT)?.value ?? '';
      if (point !== '') this.#marks.set(name!, point);
    });
    return new Set(this.#marks.values());
  }

  /** Null removes the mark. */
  async set(topic: string, point: string | null): Promise<void> {
    if (point === (this.#marks.get(topic) ?? null)) return;
    try {
      if (point === null) {
        await changeSettings(this.#client, resourceOf(topic), [], [RESTORE_POINT]);
        this.#marks.delete(topic);
      } else {
        await changeSettings(this.#client, resourceOf(topic), [[RESTORE_POINT, point]], []);
        this.#marks.set(topic, point);
      }
    } catch (error) {
      ignoreRefusal(error);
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
