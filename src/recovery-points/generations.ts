/** One of the successive topics with the same name, which differ in their id. */
export interface Generation {
  readonly topic: string;
  readonly topicId: string;
  /** Time of the topic's last backup or upload. */
  readonly copiedMs: number;
  /** Replaces `copiedMs` in the order of generations. */
  readonly orderMs?: number | undefined;
}

function orderOf({ orderMs, copiedMs }: Generation): number {
  return orderMs ?? copiedMs;
}

/** The `orderMs` that makes a topic newer than `earlier` ones. Undefined if its `copiedMs` does that. */
export function orderAfter(earlier: readonly Generation[], copiedMs: number): number | undefined {
  const lastMs = earlier.reduce((last, each) => Math.max(last, orderOf(each)), 0);
  return lastMs < copiedMs ? undefined : lastMs + 1;
}

/** The generations of each name, oldest first: users count them from 1. */
export function generationsByName<Each extends Generation>(all: Iterable<Each>): Map<string, Each[]> {
  const oldestFirst = [...all].sort((a, b) => orderOf(a) - orderOf(b) || (a.topicId < b.topicId ? -1 : 1));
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

/** The generation that had the name at `timeMs`: the first one saved at or after that time. */
export function generationAt<Each extends Generation>(generations: readonly Each[], timeMs: number): Each | undefined {
  return generations.find(({ copiedMs }) => copiedMs >= timeMs);
}

/** Upload time of the newest segment of these partitions; 0 if there is none. */
export function lastCopiedMs(
  partitions: readonly { readonly segments: readonly { readonly copiedMs: number }[] }[],
): number {
  return partitions.reduce((newest, { segments }) => Math.max(newest, segments.at(-1)?.copiedMs ?? 0), 0);
}
