// Keeps the files of one topic's vectors on this node. Every node copies the files that others have. Only the leader of
// a partition writes new ones, and only when it has all that exist, so a vector is made once.
import { basename } from 'node:path';
import type { LocalNode, NodeQuestions, SearchablePartition, VectorTopic } from '../api/index.ts';
import { DamagedStoreError, fileChunks, hasDiverged, type LogSource, logRecords, restOf } from '../store/index.ts';
import { covering, type NamedFile, parseNames } from './file-names.ts';
import { weightOf } from './new-vectors.ts';
import type { VectorRows } from './vector-file.ts';
import type { VectorFolder } from './vector-folder.ts';

/** A file is compared with the log this often, to remove the vectors of deleted records. */
const PURGE_MS = 6 * 3_600_000;
/** A file is merged with those after it unless it is more than this many times larger. */
const MERGE_RATIO = 2;
/** A file that its nodes have listed this often without sending it is an error. */
const MISSES_MAX = 10;

export interface FileTools extends LogSource, Pick<LocalNode, 'ask'> {}

export interface VectorStatus {
  /** Committed offsets that this node has no vectors for yet. */
  readonly lagRecords: number;
  readonly failedRecords: number;
  /** The last one. */
  readonly failure: VectorRows['failure'];
  /** Changes when the vectors advance. */
  readonly reached: number;
  readonly sizeBytes: number;
}

/** A partition, with the files that any node has for it. */
export interface Survey {
  readonly led: SearchablePartition;
  readonly isLeader: boolean;
  readonly own: readonly NamedFile[];
  /** In offset order, without those that are replaced or invalid. */
  readonly wanted: readonly NamedFile[];
  /** Those of `wanted` that this node lacks, each with the nodes that have it. */
  readonly missing: readonly (NamedFile & { readonly holders: readonly number[] })[];
}

/** Its methods throw DamagedStoreError. */
export class TopicFiles {
  readonly #topic: VectorTopic;
  readonly #folder: VectorFolder;
  readonly #tools: FileTools;
  /** Files of other nodes, as `node name`, that are damaged there. */
  readonly #damaged = new Set<string>();
  /** When a file was last found to have no deleted records, by its name. */
  readonly #checkedMs = new Map<string, number>();
  /** Failed copies in a row, by partition. */
  readonly #misses = new Map<number, number>();

  constructor(topic: VectorTopic, folder: VectorFolder, tools: FileTools) {
    this.#topic = topic;
    this.#folder = folder;
    this.#tools = tools;
  }

  /** Leaves out partitions whose leader does not respond. `otherModel`: a leader whose vectors this node cannot use. */
  async survey() {
    const { topic, topicId, source } = this.#topic;
    const peers = await this.#tools.ask('vectorPeers', { topic, folder: basename(this.#folder.path) });
    const holders = new Map<string, number[]>();
    for (const { nodeId, files } of peers.filter(({ isOwn }) => !isOwn))
      for (const name of files)
        if (!this.#damaged.has(`${nodeId} ${name}`)) holders.set(name, [...(holders.get(name) ?? []), nodeId]);
    const [owned, others] = [this.#folder.list(), parseNames([...holders.keys()])];
    const surveys = leadersIn(peers, topicId).map(({ led, isLeader }): Survey => {
      const own = owned.get(led.partition) ?? [];
      const wanted = valid([...own, ...(others.get(led.partition) ?? [])], led);
      const missing = wanted.flatMap((file) => (has(own, file) ? [] : { ...file, holders: holders.get(file.name)! }));
      return { led, isLeader, own, wanted, missing };
    });
    return {
      surveys,
      otherModel: peers.find(({ isOwn, led, model }) => !isOwn && led.length > 0 && model !== source!.model),
    };
  }

  /** Deletes the files that are not needed, and copies or rewrites one. Returns false if there is nothing more to do. */
  async keep({ led, isLeader, own, wanted, missing }: Survey, hasRoom: boolean): Promise<boolean> {
    // A replaced file stays until its successor is here.
    const kept = valid(own, led);
    for (const file of own.filter((each) => !has(kept, each) && !has(wanted, each))) {
      this.#folder.delete(file);
      this.#checkedMs.delete(file.name);
    }
    const copied = missing.find(({ next }) => hasRoom || next <= (kept.at(-1)?.next ?? 0));
    if (copied !== undefined) return this.#copy(copied);
    if (!isLeader || missing.length > 0) return false;
    const files = wanted.filter(({ next }) => next <= led.to);
    const run = this.#runToMerge(files);
    if (run.length > 1) return this.#merge(led, run);
    const due = files.find(
      (file) => (led.isCompacted || file.first < led.from) && Date.now() - this.#checked(file) > PURGE_MS,
    );
    return due !== undefined && this.#purge(led, due);
  }

  status(surveys: readonly Survey[]): VectorStatus & { readonly dimensions: number | undefined } {
    let [lagRecords, failedRecords, reached, sizeBytes] = [0, 0, 0, 0];
    let failure: VectorStatus['failure'] = null;
    let dimensions: number | undefined;
    for (const { led, own } of surveys) {
      const files = covering(own, led);
      const rest = restOf([led], files);
      for (const { from, to } of rest) lagRecords += to - from;
      reached += rest[0]?.from ?? led.to;
      for (const file of files) {
        const head = this.#folder.head(file);
        const failed = head.failedOffsets.filter((offset) => offset >= file.from && offset < file.to).length;
        failedRecords += failed;
        sizeBytes += 4 * head.count * head.dimensions;
        if (failed > 0 && head.failure!.ms > (failure?.ms ?? 0)) ({ failure } = head);
        if (head.count > 0) ({ dimensions } = head);
      }
    }
    return { lagRecords, failedRecords, failure, reached, sizeBytes, dimensions };
  }

  /** False if the node has just replaced the file, or no longer responds. Each failure moves on to the next node. */
  async #copy({ holders, ...file }: Survey['missing'][number]): Promise<boolean> {
    const { ask } = this.#tools;
    const misses = this.#misses.get(file.partition) ?? 0;
    const [nodeId, folder] = [holders[misses % holders.length]!, basename(this.#folder.path)];
    const gone = new Error(
      `node ${nodeId} does not send vectors/${folder}/${file.name}: see whether it can read that file`,
    );
    const chunks = fileChunks((at) => ask('vectorChunk', { nodeId, folder, name: file.name, at }), gone);
    try {
      await this.#folder.add(file, chunks);
      this.#misses.delete(file.partition);
    } catch (error) {
      this.#misses.set(file.partition, misses + 1);
      if (error === gone && misses < MISSES_MAX) return false;
      if (!(error instanceof DamagedStoreError)) throw error;
      this.#damaged.add(`${nodeId} ${file.name}`);
    }
    return true;
  }

  #checked({ name, createdMs }: NamedFile): number {
    return this.#checkedMs.get(name) ?? createdMs;
  }

  #runToMerge(files: readonly NamedFile[]): NamedFile[] {
    const run: NamedFile[] = [];
    const lengths = new Set<number>();
    let total = 0;
    for (const file of files.toReversed()) {
      const { count, dimensions, failedOffsets } = this.#folder.head(file);
      const weight = weightOf(1 + count + failedOffsets.length, dimensions);
      if (count > 0) lengths.add(dimensions);
      const fits =
        file.next === run[0]?.first && weight <= MERGE_RATIO * total && total + weight <= 1 && lengths.size <= 1;
      if (run.length > 0 && !fits) break;
      run.unshift(file);
      total += weight;
    }
    return run;
  }

  async #merge(led: SearchablePartition, run: readonly NamedFile[]): Promise<true> {
    const first = Math.max(run[0]!.first, led.from);
    const createdMs = Math.min(...run.map((file) => this.#checked(file)));
    await this.#folder.write(
      { ...run.at(-1)!, first, createdMs },
      this.#rowsOf(run, (offset) => offset >= first),
    );
    return true;
  }

  /** Writes a file again without the records that the log no longer has. False if the log cannot be read yet. */
  async #purge(led: SearchablePartition, own: NamedFile): Promise<boolean> {
    const first = Math.max(own.first, led.from);
    const { rows, failedOffsets, failure } = this.#rowsOf([own], (offset) => offset >= first);
    const gone = new Set(led.isCompacted ? [...rows.map(({ offset }) => offset), ...failedOffsets] : []);
    let reached = Math.min(own.next, ...gone);
    for await (const { records, next } of logRecords(this.#tools, led, reached, own.next)) {
      for (const { offset } of records) gone.delete(offset);
      reached = next;
    }
    if (reached < own.next) return false;
    const left = {
      rows: rows.filter(({ offset }) => !gone.has(offset)),
      failedOffsets: failedOffsets.filter((offset) => !gone.has(offset)),
      failure,
    };
    if (left.rows.length === this.#folder.head(own).count) this.#checkedMs.set(own.name, Date.now());
    else await this.#folder.write({ ...own, first, createdMs: Math.max(Date.now(), own.createdMs + 1) }, left);
    return true;
  }

  #rowsOf(files: readonly NamedFile[], isKept: (offset: number) => boolean): VectorRows {
    const heads = files.map((file) => this.#folder.head(file));
    const rows = files.flatMap((each) => {
      using file = this.#folder.open(each);
      return file.rows().filter(({ offset }) => isKept(offset));
    });
    const failure = heads.findLast((head) => head.failedOffsets.length > 0)?.failure ?? null;
    return { rows, failedOffsets: heads.flatMap((head) => head.failedOffsets).filter(isKept), failure };
  }
}

/** Without the files that others replace, that retention has passed, or whose records a recovery has lost. */
function valid(files: readonly NamedFile[], led: SearchablePartition): NamedFile[] {
  return covering(
    files.filter((file) => !hasDiverged(led, file)),
    { from: led.from, to: Number.POSITIVE_INFINITY },
  );
}

function has(files: readonly NamedFile[], { name }: NamedFile): boolean {
  return files.some((each) => each.name === name);
}

/** If two nodes answer for a partition, the one with the later epoch leads it. */
function leadersIn(peers: NodeQuestions['vectorPeers']['answer'], topicId: string): Pick<Survey, 'led' | 'isLeader'>[] {
  const all = peers.flatMap(({ led, isOwn }) => led.map((each) => ({ led: each, isLeader: isOwn })));
  const epochOf = ({ led }: Pick<Survey, 'led'>): number => led.epochs.at(-1)?.[0] ?? 0;
  const sorted = all
    .filter(({ led }) => led.topicId === topicId)
    .sort((a, b) => epochOf(a) - epochOf(b) || a.led.to - b.led.to);
  return [...new Map(sorted.map((each) => [each.led.partition, each])).values()];
}
