import { ErrorCode } from '../protocol/index.ts';
import type { NodeId } from '../raft/index.ts';
import { ApiError, type FeatureLevels } from './types.ts';

/** From this level on, all members ignore a `reassignment-completed` event that is out of date (see `isOvertaken`). */
export const OVERTAKEN_MOVES_LEVEL = 3;

/** From this level on, all members accept a node with the id 0. For older releases, 0 means "no node". */
export const NODE_ZERO_LEVEL = 4;

/**
 * No cluster is held below this level, so features up to it need no check.
 */
export const HELD_LEVEL_MIN = 6;

/** Data format 4. From this level on, all members understand the events and calls that release 0.3 lacks. */
export const OPERATIONS_LEVEL = 7;

/** Data format 5. From this level on, all members understand the entries, events and calls that release 0.4 lacks. */
export const SAFETY_LEVEL = 8;

/** Data format 6. From this level on, nodes write checkpoints and segment files that release 0.5 cannot read. */
export const SCALE_LEVEL = 9;

/**
 * The level from which all members apply a dynamic setting. Older releases ignore it, and refuse to change other
 * settings of the resource while it is stored.
 */
const NEWER_SETTINGS: readonly (readonly [level: number, names: RegExp])[] = [
  [OPERATIONS_LEVEL, /^(disk\.reserve\.bytes|log\.scrub\.interval\.ms|write\.caching|flush\.bytes)$/],
  [OPERATIONS_LEVEL, /^(balancer|iceberg|replica\.move)\./],
  [SCALE_LEVEL, /^(recovery\.point\.retention\.ms|restore\.point)$/],
  [SCALE_LEVEL, /^(max\.decompressed\.message\.bytes|(group\.)?(consumer|share)\.assignor\.offload\.enable)$/],
  [SCALE_LEVEL, /^errors\.deadletterqueue\.(auto\.create\.topics\.enable|topic\.name\.prefix)$/],
  // Release 0.6 ignores these too, but shares its level with the release that has added them.
  [SCALE_LEVEL, /^(columnar|search|vector)\./],
];

/** Returns the error message for a setting that some members would ignore; undefined if all apply it. */
export function unsupportedSetting(name: string, level: number): string | undefined {
  if (!NEWER_SETTINGS.some(([from, names]) => level < from && names.test(name))) return undefined;
  return `Some nodes run a release that ignores ${name}, or may return to one: upgrade them first, and finalize the upgrade.`;
}

/** Throws ApiError for a setting that some members would ignore. */
export function checkSettingsSupported(settings: Iterable<readonly [string, string | null]>, level: number): void {
  for (const [name, value] of settings) {
    const refusal = value === null ? undefined : unsupportedSetting(name, level);
    if (refusal !== undefined) throw new ApiError(ErrorCode.INVALID_CONFIG, refusal);
  }
}

/** Returns the error message for a node that does not support the feature level of its cluster. */
export function unsupportedLevel(nodeId: NodeId, { min, max }: FeatureLevels, level: number): string {
  const remedy = level < min ? 'upgrade the other nodes first' : 'start it with the release of the other nodes';
  return `Node ${nodeId} supports feature levels ${min} to ${max}, its cluster uses level ${level}: ${remedy}.`;
}
