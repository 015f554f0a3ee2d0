import { liveFiles, type Manifest } from '../format/manifests.ts';
import { type PartitionValues, partitionKey } from '../format/partition-spec.ts';
import { MANIFEST_ENTRIES } from './commit.ts';

/** Larger files are left as they are. */
export const SMALL_BYTES = 32 * 1024 * 1024;
/** Limits of one commit, which delays the appends of all tables. */
const BYTES_MAX = 160 * 1024 * 1024;
const FILES_MAX = 200;
const FILES_MIN = 5;
/** After this many snapshots without a new file, a partition is assumed to be complete. */
const QUIET_SNAPSHOTS = 20;
const SMALL_MANIFESTS_MIN = 20;

export interface SmallFile {
  readonly url: string;
  readonly sizeBytes: number;
  readonly sequence: number;
  readonly partition: PartitionValues;
  readonly manifest: Manifest;
}

/** Chooses sets of files, each of one partition, that become one file. */
export function filesToMerge(files: readonly SmallFile[], lastSequence: number): (readonly SmallFile[])[] {
  const keyOf = ({ manifest, partition }: SmallFile): string =>
    `${manifest.partition_spec_id} ${partitionKey(Object.values(partition))}`;
  const sets: SmallFile[][] = [];
  let [bytesLeft, filesLeft] = [BYTES_MAX, FILES_MAX];
  for (const group of Map.groupBy(files, keyOf).values()) {
    const isQuiet = group.every(({ sequence }) => sequence <= lastSequence - QUIET_SNAPSHOTS);
    group.sort((a, b) => a.sizeBytes - b.sizeBytes);
    let [count, chosenBytes, sumBytes] = [0, 0, 0];
    for (const [at, { sizeBytes }] of group.entries()) {
      if (at === filesLeft || sumBytes + sizeBytes > bytesLeft) break;
      // A file is rewritten only if that doubles it, so that a row is rewritten a few times at most.
      const isWorthIt = isQuiet ? at > 0 : at + 1 >= FILES_MIN && sizeBytes <= sumBytes;
      sumBytes += sizeBytes;
      if (isWorthIt) [count, chosenBytes] = [at + 1, sumBytes];
    }
    if (count === 0) continue;
    sets.push(group.slice(0, count).sort((a, b) => a.sequence - b.sequence));
    bytesLeft -= chosenBytes;
    filesLeft -= count;
  }
  return sets;
}

/** Chooses small manifests to be combined, if there are many of one spec. */
export function manifestsToMerge(manifests: readonly Manifest[]): readonly Manifest[] {
  const small = manifests.filter((each) => liveFiles(each) > 0 && liveFiles(each) < MANIFEST_ENTRIES / 2);
  const bySpec = Map.groupBy(small, (manifest) => manifest.partition_spec_id);
  return [...bySpec.values()].filter((group) => group.length >= SMALL_MANIFESTS_MIN).flat();
}
