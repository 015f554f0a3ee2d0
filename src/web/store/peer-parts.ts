import { mkdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { Limiter, PRIVATE_FOLDER } from '../../base/index.ts';
import type { LocalNode } from '../api/index.ts';
import type { ScanRange } from '../scan/index.ts';
import type { DiskBudget } from './follower/disk-budget.ts';
import type { ObjectRange, ReadFailure } from './objects/object-access.ts';
import { type Part, partsNamed } from './parts/names.ts';
import { writeDescription, writeStub } from './parts/outline.ts';
import { DESCRIPTION_BYTES, remoteHead } from './parts/remote-head.ts';
import type { StoredPartition } from './parts/usable-parts.ts';

/** Leaves calls between the nodes for the cluster's own work. */
const READS_MAX = 8;
/** The key of a stub whose part is on another node. */
const KEY = /^node:(\d+)\/([^/]+)\/([^/]+)$/;

export interface WantedParts {
  readonly topic: string;
  readonly topicId: string;
  readonly ranges: readonly ScanRange[];
  /** If there are more, none is wanted. */
  readonly partsMax: number;
}

/** Reads the parts of partitions that have no replica here from the nodes of their leaders. */
export class PeerParts {
  readonly #node: Pick<LocalNode, 'ask'>;
  readonly #budget: DiskBudget;
  readonly #reads = new Limiter(READS_MAX);

  constructor(node: Pick<LocalNode, 'ask'>, budget: DiskBudget) {
    this.#node = node;
    this.#budget = budget;
  }

  /**
   * Writes stubs for the parts within the ranges, below `folder`. The caller checks that its user may read the topic, and
   * deletes the folder. Throws if the disk has no room, or if a leader stops answering.
   */
  async stubsFor(
    { topic, topicId, ranges, partsMax }: WantedParts,
    folder: string,
    signal: AbortSignal,
  ): Promise<StoredPartition[]> {
    const partitions = ranges.map(({ partition }) => partition);
    const listed = await this.#node.ask('ledParts', { topic, topicId, partitions });
    const found = listed
      .filter(({ led }) => led.isExact)
      .map(({ nodeId, led, names }) => {
        const { from, to } = ranges.find(({ partition }) => partition === led.partition)!;
        const stored = { ...led, folder: join(folder, `${nodeId}-${topicId}-${led.partition}`) };
        const parts = partsNamed(stored.folder, names).filter(({ first, next }) => first < to && next > from);
        return { stored, parts, prefix: `node:${nodeId}/${topicId}-${led.partition}/` };
      });
    const count = found.reduce((sum, { parts }) => sum + parts.length, 0);
    if (count === 0 || count > partsMax || signal.aborted) return [];
    if (count * DESCRIPTION_BYTES > this.#budget.temporaryBytes(folder)) throw new Error('the disk has no room');
    for (const { stored, parts, prefix } of found) {
      signal.throwIfAborted();
      // The query may name the topic twice.
      rmSync(stored.folder, { recursive: true, force: true });
      mkdirSync(stored.folder, PRIVATE_FOLDER);
      for (let at = 0; at < parts.length; at += READS_MAX) {
        const some = parts.slice(at, at + READS_MAX);
        const heads = await Promise.all(some.map((part) => this.#headOf(prefix, part)));
        signal.throwIfAborted();
        for (const { path, key, head } of heads) {
          if (head === undefined) continue;
          const { object, isOutline, revision } = head.description;
          if ((object ?? isOutline) === undefined) writeStub(path, head, key, revision);
          else writeDescription(path, head.description);
        }
      }
    }
    return found.map(({ stored }) => stored);
  }

  /** As `readObject`. Undefined for the key of an object. */
  read({ key, from, to }: ObjectRange): Promise<Uint8Array | ReadFailure> | undefined {
    const [, nodeId, folder, name] = KEY.exec(key) ?? [];
    if (name === undefined) return undefined;
    return this.#reads.run(async () => {
      const chunks: Buffer[] = [];
      for (let at = from; at < to; at += chunks.at(-1)!.length) {
        const range = { nodeId: Number(nodeId), folder: folder!, name, at, length: to - at };
        const { answer: text } = (await this.#node.ask('partRange', range)) ?? {};
        if (text == null) return text === null ? 'missing' : 'down';
        if (text === '') break;
        chunks.push(Buffer.from(text, 'base64'));
      }
      return Buffer.concat(chunks);
    });
  }

  async #headOf(prefix: string, { path }: Part) {
    const key = prefix + basename(path);
    const head = await remoteHead(async (length) => {
      const bytes = await this.read({ key, from: 0, to: length });
      if (bytes === 'down') throw new Error(`${key} cannot be read`);
      return typeof bytes === 'object' ? bytes : new Uint8Array();
    });
    return { path, key, head };
  }
}
