import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { VectorSource } from '../../config/index.ts';
import { type Decoder, formerNames, type SchemaSource } from '../../decoding/index.ts';
import type { VectorTopic } from '../api/index.ts';
import { DamagedStoreError } from '../store/index.ts';
import { EmbeddingService, type ServiceAddress } from './embedding-service.ts';
import { PartitionMaker } from './partition-maker.ts';
import { RecordContent } from './record-content.ts';
import { TextBatches } from './text-batches.ts';
import { type FileTools, type Survey, TopicFiles, type VectorStatus } from './topic-files.ts';
import type { VectorFolder } from './vector-folder.ts';

const POLL_MS = 500;
/** Partitions of a topic whose vectors are made at a time, each with one request to the service. */
const PARTITIONS_AT_ONCE = 4;

export const NO_STATUS: VectorStatus = { lagRecords: 0, failedRecords: 0, failure: null, reached: 0, sizeBytes: 0 };

export interface FollowerTools extends FileTools {
  readonly address: ServiceAddress;
  readonly schemas: SchemaSource;
  readonly decoder: Decoder;
  /** Whether the vectors may grow. */
  readonly hasRoom: () => boolean;
  readonly onProblem: (message: string) => void;
}

/** Keeps the vectors of one topic up to date on this node. */
export class TopicFollower {
  status = NO_STATUS;
  /** Why the vectors do not advance. */
  error: string | null = null;
  readonly #topic: VectorTopic;
  readonly #source: VectorSource;
  readonly #folder: VectorFolder;
  readonly #files: TopicFiles;
  readonly #tools: FollowerTools;
  readonly #makers = new Map<number, PartitionMaker>();
  readonly #steps = new Set<Promise<void>>();
  #wake = Promise.withResolvers<void>();

  constructor(topic: VectorTopic, folder: VectorFolder, tools: FollowerTools) {
    this.#topic = topic;
    this.#source = topic.source!;
    this.#folder = folder;
    this.#files = new TopicFiles(topic, folder, tools);
    this.#tools = tools;
  }

  /** Does some work, or waits for more. Steps that ask the service continue in the background. */
  async round(): Promise<void> {
    this.#wake = Promise.withResolvers();
    const errors: Error[] = [];
    let isBusy = false;
    try {
      isBusy = await this.#work(errors);
    } catch (error) {
      errors.push(error as Error);
    }
    const { topic } = this.#topic;
    for (const damage of errors.filter((each) => each instanceof DamagedStoreError)) {
      rmSync(damage.cause as string, { force: true });
      this.#tools.onProblem(`${damage.message}; its vectors are copied from another node, or made again`);
    }
    const error = errors.find((each) => !(each instanceof DamagedStoreError))?.message ?? null;
    if (error !== null && this.error === null)
      this.#tools.onProblem(`the vectors of ${topic} do not advance: ${error}`);
    this.error = error;
    await Promise.race([sleep(isBusy ? 0 : POLL_MS), this.#wake.promise]);
  }

  async finishSteps(): Promise<void> {
    await Promise.all(this.#steps);
  }

  async #work(errors: Error[]): Promise<boolean> {
    const { schemas, decoder } = this.#tools;
    const { topic } = this.#topic;
    // Only a step that has ended before the survey has its file in it.
    const startMs = performance.now();
    const { surveys, otherModel } = await this.#files.survey();
    const { dimensions, ...status } = this.#files.status(surveys);
    this.status = status;
    if (otherModel !== undefined)
      errors.push(
        new Error(
          `node ${otherModel.nodeId} uses the model ${otherModel.model}: set embedding.model alike on all nodes`,
        ),
      );
    const hasRoom = this.#tools.hasRoom();
    if (!hasRoom && status.lagRecords > 0)
      errors.push(new Error('the disk is almost full, or vectors and search indexes take half of it'));
    const steps = this.#makersOf(surveys)
      .filter(([maker]) => hasRoom && maker.readyMs <= startMs)
      .sort(([a], [b]) => a.readyMs - b.readyMs)
      .flatMap(([maker, { led, wanted }]) => maker.nextStep(led, wanted) ?? [])
      .slice(0, PARTITIONS_AT_ONCE - this.#steps.size);
    if (steps.length > 0) {
      decoder.expireSchemas();
      const content = new RecordContent(topic, this.#source.field, decoder, await formerNames(schemas, topic));
      for (const step of steps) this.#start(step({ source: this.#source, content, dimensions }));
    }
    for (const { error } of this.#makers.values()) if (error !== undefined) errors.push(error);
    let isBusy = false;
    for (const survey of surveys) {
      const hasWorked = await this.#files.keep(survey, hasRoom).catch((error: Error) => void errors.push(error));
      isBusy ||= hasWorked === true;
    }
    return isBusy;
  }

  /** For the partitions that this node leads, and of which it has all files that exist. */
  #makersOf(surveys: readonly Survey[]): (readonly [PartitionMaker, Survey])[] {
    const led = new Map(surveys.flatMap((each) => (each.isLeader ? [[each.led.partition, each]] : [])));
    for (const [partition, { readyMs }] of this.#makers)
      if (!led.has(partition) && Number.isFinite(readyMs)) this.#makers.delete(partition);
    return [...led].flatMap(([partition, survey]) => {
      if (!this.#makers.has(partition)) {
        const batches = new TextBatches(new EmbeddingService(this.#tools.address, this.#source));
        this.#makers.set(partition, new PartitionMaker(this.#folder, this.#tools, batches));
      }
      return survey.missing.length === 0 ? [[this.#makers.get(partition)!, survey] as const] : [];
    });
  }

  #start(step: Promise<boolean>): void {
    const running = step.then((hasAdvanced) => {
      this.#steps.delete(running);
      if (hasAdvanced) this.#wake.resolve();
    });
    this.#steps.add(running);
  }
}
