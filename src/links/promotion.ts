import { IntervalTask } from '../base/index.ts';
import { EARLIEST, type KafkaClient, LATEST, offsetsAt, partitionKey, type TopicPartition } from '../client/index.ts';
import { neededSchemas } from './needed-schemas.ts';
import { reasonOf } from './reason.ts';
import { openSource } from './source/open-source.ts';
import { withPresentEnds } from './source/present-ends.ts';
import { linkStatus } from './status.ts';
import type { SyncContext } from './sync/link-sync.ts';
import type { Link, LinkedTopic, LinkSync, PartitionReport, TopicStatus } from './types.ts';

const INTERVAL_MS = 200;
/** Topics whose promotion is recorded in one change of the metadata. */
const TOPICS_AT_ONCE = 100;

/** Moves a link's topics from `promoting` to `promoted`. Runs on the controller, and keeps no essential state. */
export class Promoter {
  readonly #context: SyncContext;
  readonly #sync: LinkSync;
  readonly #task: IntervalTask;
  /** The result of the last step, and the link as that step found it. */
  #waiting: { readonly link: Link; readonly reason: string | undefined } | undefined;
  #source: KafkaClient | undefined;
  /** The source's end offsets, and since when they are unchanged. */
  #quiet = { ends: '', sinceMs: 0 };

  constructor(context: SyncContext, sync: LinkSync) {
    this.#context = context;
    this.#sync = sync;
    this.#task = new IntervalTask({
      clock: context.services.clock,
      intervalMs: () => INTERVAL_MS,
      run: (signal) => this.#run(signal),
    });
  }

  /** Why the promotion is waiting. Reasons from a cancelled promotion are ignored. */
  get waitingFor(): string | null {
    return this.#waiting?.link === this.#context.link ? (this.#waiting.reason ?? null) : null;
  }

  /** Stops without waiting for the current step, whose changes are conditional and whose requests may take long. */
  close(): void {
    void this.#task.close();
    this.#closeSource();
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { link } = this.#context;
    try {
      const stopping = await this.#open(this.#topics().filter(({ state }) => state === 'stopping'));
      const promoting = signal.aborted ? undefined : await this.#drain(signal);
      this.#waiting = { link, reason: stopping ?? promoting };
    } catch (error) {
      this.#waiting = { link, reason: reasonOf(error) };
      this.#closeSource();
    }
    if (signal.aborted) this.#closeSource();
  }

  #topics(): LinkedTopic[] {
    return this.#context.store.topics(this.#context.link);
  }

  /** Opens the topics whose partitions are all fenced. Returns the reason to wait for the others. */
  async #open(topics: readonly LinkedTopic[]): Promise<string | undefined> {
    if (topics.length === 0) return undefined;
    const { services, store, link } = this.#context;
    const status = await linkStatus(services, link.name, topics);
    const fenced = await withPresentEnds(
      services,
      link,
      status.topics.filter(({ partitions }) => partitions.every(({ state }) => state === 'fenced')),
    );
    for (let from = 0; from < fenced.length; from += TOPICS_AT_ONCE) {
      const some = new Map(fenced.slice(from, from + TOPICS_AT_ONCE).map((topic) => [topic.image!.id, topic]));
      const promotedMs = services.clock.wallMs();
      await store.update(link.name, (_, current) => ({
        topics: current.flatMap((topic) => {
          const reports = some.get(topic.image?.id ?? '')?.partitions;
          if (
            topic.promotion !== undefined ||
            reports === undefined ||
            reports.length !== topic.image!.partitions.length
          )
            return [];
          const partitions = reports.map(
            ({ endOffset, sourceEndOffset, splitOffsets, lastEpoch, reason, stopOffset }) => ({
              endOffset,
              sourceEndOffset,
              splitOffsets,
              lastEpoch,
              ...(reason !== null && { reason, stopOffset }),
            }),
          );
          return [{ ...topic, promotion: { promotedMs, partitions } }];
        }),
      }));
      const recorded = this.#topics().filter(({ state, promotion }) => state === 'stopping' && promotion !== undefined);
      await Promise.all(recorded.map(({ image }) => store.open(image!)));
      for (const { name, isFailover } of recorded)
        services.logger.info({ link: link.name, topic: name, isFailover }, `promoted ${name}`);
    }
    return firstReason(status.topics, ({ state }) =>
      state === 'fenced' ? undefined : 'its leader has not written the fence yet',
    );
  }

  /** Moves promoting topics to `stopping` when their source is quiet and fully mirrored. Returns the reason to wait. */
  async #drain(signal: AbortSignal): Promise<string | undefined> {
    const { store, link } = this.#context;
    const topics = this.#topics().filter(({ state }) => state === 'promoting');
    if (topics.length === 0 && link.ending !== 'promoting') {
      this.#closeSource();
      return undefined;
    }
    // Check the lag again at the end: the source may get records or partitions while the groups are synced.
    const reason =
      (await this.#lag(topics)) ??
      (await this.#startLag(topics)) ??
      (await this.#sync.prepare(topics)) ??
      (await this.#schemasLag(topics)) ??
      (await this.#lag(topics));
    if (reason !== undefined || signal.aborted) return reason;
    await store.update(link.name, (current, all) => {
      const promoting = all.filter(({ state }) => state === 'promoting');
      // After a cancellation, the source may have changed behind the checks above, even if the link looks the same again.
      const isSame = current.actions === link.actions && current.ending === link.ending;
      if (!isSame || shapeOf(promoting) !== shapeOf(topics)) return {};
      if (current.ending === 'promoting') return { link: { ...current, ending: 'ended' } };
      return { topics: promoting.map((topic) => ({ ...topic, state: 'stopping' })) };
    });
    return undefined;
  }

  async #schemasLag(promoting: readonly LinkedTopic[]): Promise<string | undefined> {
    const { services, link } = this.#context;
    const schemas = await neededSchemas(services, link, this.#topics(), promoting);
    if (schemas === undefined || schemas.obstacle !== undefined) return schemas?.obstacle;
    const { needs, state, endOffset } = schemas;
    if (state !== 'copying') return `${needs} is ${state}`;
    this.#source ??= openSource(link, services);
    const at = { topic: services.config.string('kafkastore.topic'), partition: 0 };
    const end = (await offsetsAt(this.#source, [at], LATEST)).get(partitionKey(at));
    if (typeof end !== 'number') return `${needs} may be behind: the source does not tell its end (${end?.message})`;
    return endOffset < end ? `${needs} ends at offset ${endOffset} and the source at ${end}` : undefined;
  }

  /** Returns a reason to wait while there is lag. Queries the source directly, since a leader's view may be stale. */
  async #lag(topics: readonly LinkedTopic[]): Promise<string | undefined> {
    const { services, link } = this.#context;
    const partitions = partitionsOf(topics);
    this.#source ??= openSource(link, services);
    const askedMs = services.clock.monotonicMs();
    const ends = await offsetsAt(this.#source, partitions, LATEST);
    const text = `${shapeOf(topics)} ${partitions.map((each) => ends.get(partitionKey(each)))}`;
    const hasMoved = text !== this.#quiet.ends;
    if (hasMoved) this.#quiet = { ends: text, sinceMs: services.clock.monotonicMs() };
    const status = await linkStatus(services, link.name, topics);
    const behind = firstReason(status.topics, ({ partition, state, message, endOffset }, topic) => {
      const end = ends.get(partitionKey({ topic, partition }));
      if (state !== 'copying') return message ?? `it is ${state}`;
      if (typeof end !== 'number') return `the source does not tell its end (${end?.message})`;
      if (end === endOffset) return undefined;
      return `the copy ends at offset ${endOffset} and the source at ${end}${message === null ? '' : `; ${message}`}`;
    });
    if (behind !== undefined) return behind;
    const isQuiet = link.quietMs === 0 || askedMs - this.#quiet.sinceMs >= link.quietMs;
    return isQuiet ? undefined : `the source must get no records for ${link.quietMs / 1000} s; stop its producers`;
  }

  /**
   * Returns a reason to wait while a mirror starts before its source. After the fence the log start no longer follows,
   * so records that the source has deleted would stay for good.
   */
  async #startLag(topics: readonly LinkedTopic[]): Promise<string | undefined> {
    const { services, link } = this.#context;
    this.#source ??= openSource(link, services);
    const starts = await offsetsAt(this.#source, partitionsOf(topics), EARLIEST);
    const status = await linkStatus(services, link.name, topics);
    return firstReason(status.topics, ({ partition, startOffset }, topic) => {
      const start = starts.get(partitionKey({ topic, partition }));
      if (typeof start !== 'number') return `the source does not tell its start (${start?.message})`;
      return startOffset < start
        ? `the copy still has offsets ${startOffset} to ${start - 1}, which the source has deleted`
        : undefined;
    });
  }

  #closeSource(): void {
    this.#source?.close();
    this.#source = undefined;
    this.#quiet = { ends: '', sinceMs: 0 };
  }
}

function partitionsOf(topics: readonly LinkedTopic[]): TopicPartition[] {
  return topics.flatMap(({ name, image }) => image!.partitions.map(({ partition }) => ({ topic: name, partition })));
}

function shapeOf(topics: readonly LinkedTopic[]): string {
  return topics.map(({ image }) => `${image!.id}:${image!.partitions.length}`).join();
}

/** The reason of the first partition that has one, with the number of the others. */
function firstReason(
  topics: readonly TopicStatus[],
  reasonFor: (report: PartitionReport, topic: string) => string | undefined,
): string | undefined {
  const all = topics.flatMap(({ name, partitions }) =>
    partitions.map((report) => ({ name, report, reason: reasonFor(report, name) })),
  );
  const waiting = all.filter(({ reason }) => reason !== undefined);
  const first = waiting.find(({ report }) => report.state === 'stopped') ?? waiting[0];
  if (first === undefined) return undefined;
  const others = waiting.length > 1 ? ` (and ${waiting.length - 1} more)` : '';
  return `${first.name}-${first.report.partition}${others}: ${first.reason}`;
}
