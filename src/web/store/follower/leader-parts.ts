import { basename } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { NodeQuestions, SearchablePartition } from '../../api/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import { type Part, partsNamed } from '../parts/names.ts';
import { DamagedStoreError } from '../parts/part-file.ts';
import type { PartList } from '../parts/part-list.ts';
import { fileChunks } from './file-chunks.ts';

/** Offsets for which the leader has had no part for this long are indexed here. */
const PATIENCE_MS = 30_000;

export interface LeaderTools {
  readonly leaderParts: (
    which: NodeQuestions['leaderParts']['parameter'],
  ) => Promise<NodeQuestions['leaderParts']['answer']>;
  readonly partChunk: (chunk: NodeQuestions['partChunk']['parameter']) => Promise<string | null>;
}

/** Copies the parts of a partition's leader, which costs a fraction of building them. */
export class LeaderParts {
  /** Whether the leader has answered the last time, with parts of this release. */
  isFollowed = false;
  readonly #folder: string;
  readonly #parts: PartList;
  readonly #tools: LeaderTools;
  /** No file is copied twice: it may be the leader's that is damaged or outdated. */
  #tried = new Set<string>();
  #refusedMs = Number.NEGATIVE_INFINITY;
  /** Since when each gap has been as it is. */
  #gapsSince = new Map<string, number>();

  constructor(folder: string, parts: PartList, tools: LeaderTools) {
    this.#folder = folder;
    this.#parts = parts;
    this.#tools = tools;
  }

  /** Copies the newest part that fills a gap, or replaces smaller ones. Returns whether there was one. */
  async copySome(own: SearchablePartition, gaps: readonly ScanRange[]): Promise<boolean> {
    const { topic, partition, leaderId } = own;
    const folder = basename(this.#folder);
    const mayAsk = leaderId !== undefined && performance.now() - this.#refusedMs > PATIENCE_MS;
    const leader = mayAsk ? await this.#tools.leaderParts({ leaderId, topic, partition, folder }) : null;
    this.isFollowed = leader !== null;
    if (leader === null) return false;
    this.#tried = this.#tried.intersection(new Set(leader.names));
    const wanted = partsNamed(this.#folder, leader.names).findLast(this.#isWanted(own, gaps));
    if (wanted === undefined) return false;
    const [name, gone] = [basename(wanted.path), new Error('the leader has replaced the part')];
    this.#tried.add(name);
    try {
      const chunks = fileChunks((at) => this.#tools.partChunk({ nodeId: leader.nodeId, folder, name, at }), gone);
      this.#parts.addCopy(wanted, await buffer(chunks), leader.revision, own);
    } catch (error) {
      if (error instanceof DamagedStoreError) this.#refusedMs = performance.now();
      else if (error !== gone) throw error;
    }
    return true;
  }

  /** Those of the gaps that the leader has not filled in time. The newest one grows, so only its beginning counts. */
  overdue(gaps: readonly ScanRange[], end: number): ScanRange[] {
    const nameOf = ({ from, to }: ScanRange): string => (to === end ? `${from}` : `${from}-${to}`);
    const nowMs = performance.now();
    this.#gapsSince = new Map(gaps.map(nameOf).map((name) => [name, this.#gapsSince.get(name) ?? nowMs]));
    return gaps.filter((gap) => !this.isFollowed || nowMs - this.#gapsSince.get(nameOf(gap))! >= PATIENCE_MS);
  }

  #isWanted({ from, to }: SearchablePartition, gaps: readonly ScanRange[]): (part: Part) => boolean {
    const ends = new Map(this.#parts.all.flatMap(({ first, next, isOutline }) => (isOutline ? [] : [[first, next]])));
    return ({ path, first, next }) =>
      first >= from &&
      next <= to &&
      !this.#tried.has(basename(path)) &&
      ((ends.get(first) ?? next) < next || gaps.some((gap) => gap.from < next && gap.to > first));
  }
}
