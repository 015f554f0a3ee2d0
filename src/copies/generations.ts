/** One of the topics that had the same name, one after the other. Only the id tells them apart. */
export interface Generation {
  readonly topic: string;
  readonly topicId: string;
  /** When it was last copied. */
  readonly copiedMs: number;
}

/** The generations of each name, oldest first: users count them from 1. */
export function generationsByName<Each extends Generation>(all: Iterable<Each>): Map<string, Each[]> {
  const oldestFirst = [...all].sort((a, b) => a.copiedMs - b.copiedMs || (a.topicId < b.topicId ? -1 : 1));
  return Map.groupBy(oldestFirst, ({ topic }) => topic);
}

/** The generation with this number or topic id, by default the newest. Undefined if there is none. */
export function chooseGeneration<Each extends Generation>(
  generations: readonly Each[],
  asked?: string,
): Each | undefined {
  if (asked === undefined) return generations.at(-1);
  return generations.find(({ topicId }, at) => topicId === asked || String(at + 1) === asked);
}

/** The generation that had the name at a time when it was about to be copied. */
export function generationAt<Each extends Generation>(generations: readonly Each[], timeMs: number): Each | undefined {
  return generations.find(({ copiedMs }) => copiedMs >= timeMs);
}

/** When the newest segment of these partitions was copied; 0 without any. */
export function lastCopiedMs(
  partitions: readonly { readonly segments: readonly { readonly copiedMs: number }[] }[],
): number {
  return partitions.reduce((newest, { segments }) => Math.max(newest, segments.at(-1)?.copiedMs ?? 0), 0);
}
