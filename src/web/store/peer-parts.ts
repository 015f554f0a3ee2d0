import { mkdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { Limiter, PRIVATE_FOLDER } from '../../base/index.ts';
import type { LocalNode, NodeQuestions } from '../api/index.ts';
import type { ScanRange } from '../scan/index.ts';
import type { ObjectRange, ReadFailure } from './objects/object-access.ts';
import { partsNamed } from './parts/names.ts';
import { writeDescription, writeStub } from './parts/outline.ts';
import { remoteHead } from './parts/remote-head.ts';
import type { StoredPartition } from './parts/usable-parts.ts';

/** Leaves calls between the nodes for the cluster's own work. */
const READS_MAX = 8;
/** The key of a stub whose part is on another node. */
const KEY = /^node:(\d+)\/([^/]+)\/([^/]+)$/;

/** Reads the parts of partitions that have no replica here from the nodes of their leaders. */
export class PeerParts {
  readonly #node: Pick<LocalNode, 'ask'>;
  readonly #reads = new Limiter(READS_MAX);

  constructor(node: Pick<LocalNode, 'ask'>) {
    this.#node = node;
  }

  /**
   * Writes stubs for the parts within the ranges, below `folder`. A partition whose leader does not answer is left out.
   * The caller checks that its user may read the topic, and deletes the folder.
   */
  async stubsFor(
    { topic, topicId }: Omit<NodeQuestions['ledParts']['parameter'], 'partitions'>,
    ranges: readonly ScanRange[],
    folder: string,
    signal: AbortSignal,
  ): Promise<StoredPartition[]> {
    const partitions = ranges.map(({ partition }) => partition);
    const found: StoredPartition[] = [];
    for (const { nodeId, led, names } of await this.#node.ask('ledParts', { topic, topicId, partitions })) {
      const { from, to } = ranges.find(({ partition }) => partition === led.partition)!;
      const theirs = `${topicId}-${led.partition}`;
      const own = join(folder, `${nodeId}-${theirs}`);
      signal.throwIfAborted();
      // The query may name the topic twice.
      rmSync(own, { recursive: true, force: true });
      mkdirSync(own, PRIVATE_FOLDER);
      const add = async (path: string): Promise<void> => {
        const key = `node:${nodeId}/${theirs}/${basename(path)}`;
        const head = await remoteHead(async (length) => {
          const bytes = signal.aborted ? 'down' : await this.read({ key, from: 0, to: length });
          return typeof bytes === 'object' ? bytes : new Uint8Array();
        });
        if (head === undefined || signal.aborted) return;
        const { object, isOutline, revision } = head.description;
        if ((object ?? isOutline) === undefined) writeStub(path, head, key, revision);
        else writeDescription(path, head.description);
      };
      const wanted = partsNamed(own, names).filter(({ first, next }) => first < to && next > from);
      const limiter = new Limiter(READS_MAX);
      await Promise.all(wanted.map(({ path }) => limiter.run(() => add(path))));
      found.push({ ...led, folder: own });
    }
    return found;
  }

  /** As `readObject`. Undefined for the key of an object. */
  read({ key, from, to }: ObjectRange): Promise<Uint8Array | ReadFailure> | undefined {
    const [, nodeId, folder, name] = KEY.exec(key) ?? [];
    if (name === undefined) return undefined;
    return this.#reads.run(async () => {
      const chunks: Buffer[] = [];
      for (let at = from; at < to; at += chunks.at(-1)!.length) {
        const chunk = { nodeId: Number(nodeId), folder: folder!, name, at, length: to - at };
        const text = await this.#node.ask('partChunk', chunk);
        if (text === null) return 'down';
        if (text === '') break;
        chunks.push(Buffer.from(text, 'base64'));
      }
      return Buffer.concat(chunks);
    });
  }
}
