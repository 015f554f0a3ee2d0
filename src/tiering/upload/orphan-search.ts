import type { LogId, RemoteHead } from '../../log/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { isLeftOutBy, isLeftOutKey, manifestsPrefix, parseObjectKey, partitionPrefix } from '../format/index.ts';
import { hasObject } from '../read/store-presence.ts';
import type { HeadWriter } from './head-writer.ts';
import type { UnneededObject } from './object-removals.ts';
import { awaitsFirstUpload, mayCopy, type UploadedPartition, type UploadServices } from './types.ts';

/** When a new leader looks for orphans: late writes of its predecessor have ended by then. */
const FIRST_SEARCH_MS = 10 * 60_000;

/** Deletes the objects of a partition that its newest manifest does not name: crashes and earlier leaders have left them. */
export class OrphanSearch {
  readonly #partition: UploadedPartition;
  readonly #heads: HeadWriter;
  readonly #services: UploadServices;
  #searchMs = 0;

  constructor(partition: UploadedPartition, heads: HeadWriter, services: UploadServices) {
    this.#partition = partition;
    this.#heads = heads;
    this.#services = services;
    this.#runAfterLateWrites();
  }

  #runAfterLateWrites(): void {
    const { clock, random, settings } = this.#services;
    const delayMs = Math.min(FIRST_SEARCH_MS, settings().orphanSearchMs);
    this.#searchMs = clock.monotonicMs() + delayMs * (1 + random.next());
  }

  /** While uploads are disabled, orphans are kept, because somebody may be restoring them. */
  get isDue(): boolean {
    const { settings } = this.#partition;
    const mayDelete = mayCopy(settings) || (!settings.remoteEnabled && settings.remoteDeleteOnDisable);
    return mayDelete && this.#services.clock.monotonicMs() >= this.#searchMs && !awaitsFirstUpload(this.#partition);
  }

  runSoon(): void {
    this.#searchMs = 0;
  }

  /** Commits the current head again first, so that a pending head that names an orphan can no longer be committed. */
  async run(signal: AbortSignal, onMissingManifest: () => void): Promise<void> {
    const [partition, heads] = [this.#partition, this.#heads];
    const { store, clock, logger, removals, settings } = this.#services;
    const basis = partition.remoteHead;
    const head = basis ?? (await headForOrphans(store, partition, signal));
    if (head !== undefined) {
      if (!(await heads.commit(basis, head))) return;
      const { segments } = await heads.read(head, signal);
      const needed = new Set([head.manifest, ...segments.map(({ key }) => key)]);
      // Objects that this leader has uploaded but not yet committed are not orphans.
      const isKnown = (key: string): boolean => heads.isLoose(key) || removals.has(key);
      const { term } = heads;
      const {
        orphans,
        later,
        missing,
        marks = [],
      } = await findOrphans(store, partition.log.id, term, { needed, isKnown }, signal);
      if (missing === head.manifest) {
        onMissingManifest();
        // A restore would prefer the manifests of later terms that this search has left.
        return this.#runAfterLateWrites();
      }
      if (missing !== undefined) {
        logger.warn(
          { topic: partition.topic, partition: partition.partition, term },
          `the object store lacks ${missing}, so unnamed objects of the partition are kept: they may have its records. See "A manifest is missing" in the runbook`,
        );
      }
      const isUnwanted = !partition.settings.remoteEnabled && head.manifest === '';
      const isFree = ({ key }: UnneededObject): boolean => !marks.some((mark) => isLeftOutBy(mark.key, key));
      removals.add(isUnwanted ? [...orphans, ...marks] : orphans.filter(isFree), 0, heads.versionOf(head));
      // Without a successor, these manifests are of a history that was given up. A restore would prefer them.
      if (later.length > 0 && (await heads.isLatestLeader())) removals.add(later, 0);
    }
    this.#searchMs = clock.monotonicMs() + settings().orphanSearchMs;
  }
}

interface Orphans {
  /** Objects of this term or an earlier one. */
  readonly orphans: readonly UnneededObject[];
  /** Manifests of later terms. */
  readonly later: readonly UnneededObject[];
  /** The marks of what restores have left out. */
  readonly marks?: readonly UnneededObject[];
  /** A needed object that the store lacks. No object counts as an orphan then: one may have replaced it. */
  readonly missing?: string;
}

/** Lists the objects of a partition that its leader in `term` does not know. Rejects with ObjectStoreError. */
async function findOrphans(
  store: ObjectStore,
  id: LogId,
  term: number,
  { needed, isKnown }: { readonly needed: ReadonlySet<string>; readonly isKnown: (key: string) => boolean },
  signal: AbortSignal,
): Promise<Orphans> {
  const orphans: UnneededObject[] = [];
  const later: UnneededObject[] = [];
  const marks: UnneededObject[] = [];
  const unlisted = new Set([...needed].filter((key) => key !== ''));
  for await (const { key, sizeBytes } of store.list(partitionPrefix(id))) {
    signal.throwIfAborted();
    const name = parseObjectKey(key);
    unlisted.delete(key);
    if (isLeftOutKey(key)) marks.push({ key, sizeBytes });
    if (name === undefined || needed.has(key) || isKnown(key)) continue;
    if (name.term <= term) orphans.push({ key, sizeBytes });
    else if (name.baseOffset === undefined) later.push({ key, sizeBytes });
  }
  // Listings may lag. A missing segment matters here only if something would be deleted.
  for (const key of unlisted) {
    const matters = orphans.length + later.length > 0 || key.startsWith(manifestsPrefix(id));
    if (matters && !(await hasObject(store, key, signal))) return { orphans: [], later: [], missing: key };
  }
  return { orphans, later, marks };
}

/**
 * An empty first head, if the store has objects although no head was ever committed: a leader failed during the first
 * upload, and its successor has nothing to upload. Not for a log without records, which may have been lost.
 */
async function headForOrphans(
  store: ObjectStore,
  partition: UploadedPartition,
  signal: AbortSignal,
): Promise<RemoteHead | undefined> {
  if (partition.log.highWatermark === 0) return undefined;
  for await (const _object of store.list(partitionPrefix(partition.log.id))) {
    signal.throwIfAborted();
    const { logStartOffset } = partition.log;
    return { startOffset: logStartOffset, endOffset: logStartOffset, sizeBytes: 0, manifest: '', epochs: [] };
  }
  return undefined;
}
