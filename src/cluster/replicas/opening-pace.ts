/** Fewer new partitions are opened at once, since they delay other clients for only a moment. */
const PACED_REPLICAS_MIN = 64;
/** About ten times what a new replica and its first election cost. */
const MS_PER_REPLICA = 4;
/** Below the time for which the other replicas wait for a preferred leader; see `Elections.begin`. */
const SPREAD_MS_MAX = 4_000;
/** Replicas that start within this time start together, so that they share writes and messages. */
const STEP_MS = 16;

/**
 * Spreads the new partitions of a large topic over time while clients write to other topics. All nodes open their
 * replicas and hold elections at the same moment, which would otherwise delay every acknowledgement until they are done.
 */
export function pacedOpenings<Replica extends { readonly mayStartGroup: boolean }>(
  replicas: readonly Replica[],
  nowMs: number,
  hasClientWrites: () => boolean,
): readonly (Replica & { readonly notBeforeMs?: number })[] {
  // Replicas of existing partitions never wait: their groups may lack a majority without them.
  const areNew = replicas.every(({ mayStartGroup }) => mayStartGroup);
  if (replicas.length < PACED_REPLICAS_MIN || !areNew || !hasClientWrites()) return replicas;
  const gapMs = Math.min(MS_PER_REPLICA, SPREAD_MS_MAX / replicas.length);
  return replicas.map((replica, at) => ({
    ...replica,
    notBeforeMs: nowMs + Math.floor((at * gapMs) / STEP_MS) * STEP_MS,
  }));
}
