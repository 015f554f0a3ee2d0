import type { StreamsTopology, Subtopology } from '../../records/streams-model.ts';

/** The number of partitions of a topic; undefined if it does not exist. */
type CountOf = (topic: string) => number | undefined;

/** The topics that a subtopology reads, which determine its number of tasks. */
export function inputsOf({ sourceTopics, repartitionSourceTopics }: Subtopology): string[] {
  return [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)];
}

/**
 * The number of partitions of each repartition topic. Where the application leaves it open, it is the largest number
 * among the inputs of the subtopologies that write to the topic. Undefined if no input leads to one of the topics.
 */
export function repartitionCounts(topology: StreamsTopology, countOf: CountOf): Map<string, number> | undefined {
  const { subtopologies } = topology;
  const counts = new Map<string, number>();
  const open = new Set<string>();
  for (const { name, partitions } of subtopologies.flatMap((each) => each.repartitionSourceTopics)) {
    if (partitions > 0) counts.set(name, partitions);
    else open.add(name);
  }
  while (open.size > 0) {
    const derived = deriveCounts(subtopologies, counts, open, countOf);
    const complete = [...derived].filter(([, { isComplete }]) => isComplete);
    // Otherwise only cycles remain, in which a topic depends on itself. Start with one topic that has a known input.
    const decided = complete.length > 0 ? complete : [...derived].filter(([, { count }]) => count > 0).slice(0, 1);
    if (decided.length === 0) return undefined;
    for (const [topic, { count }] of decided) {
      counts.set(topic, count);
      open.delete(topic);
    }
  }
  return counts;
}

interface Derived {
  readonly count: number;
  /** Whether the counts of all inputs are known. */
  readonly isComplete: boolean;
}

/** One pass over the topology: what the counts that are known so far say about the `open` topics. */
function deriveCounts(
  subtopologies: readonly Subtopology[],
  counts: ReadonlyMap<string, number>,
  open: ReadonlySet<string>,
  countOf: CountOf,
): Map<string, Derived> {
  const derived = new Map<string, Derived>();
  for (const subtopology of subtopologies) {
    const targets = subtopology.repartitionSinkTopics.filter((topic) => open.has(topic));
    if (targets.length === 0) continue;
    let count = 0;
    let isComplete = true;
    for (const input of inputsOf(subtopology)) {
      const known = counts.get(input) ?? (open.has(input) ? undefined : countOf(input));
      if (known === undefined) isComplete = false;
      else count = Math.max(count, known);
    }
    for (const topic of targets) {
      const other = derived.get(topic) ?? { count: 0, isComplete: true };
      derived.set(topic, { count: Math.max(other.count, count), isComplete: other.isComplete && isComplete });
    }
  }
  return derived;
}

/**
 * Gives topics that are joined the same number of partitions, by changing those repartition topics in `counts` whose
 * number the application leaves open. Returns the reason if that is impossible.
 */
export function copartition(
  topology: StreamsTopology,
  counts: Map<string, number>,
  countOf: CountOf,
): string | undefined {
  for (const { sourceTopics, repartitionSourceTopics, copartitionGroups } of topology.subtopologies) {
    for (const group of copartitionGroups) {
      const repartition = group.repartitionSourceTopics.map((at) => repartitionSourceTopics[at]!);
      const open = repartition.filter(({ partitions }) => partitions === 0).map(({ name }) => name);
      const fixed = new Map<string, number>([
        ...group.sourceTopics.map((at) => [sourceTopics[at]!, countOf(sourceTopics[at]!)!] as const),
        ...repartition
          .filter(({ partitions }) => partitions > 0)
          .map(({ name, partitions }) => [name, partitions] as const),
      ]);
      const [given = Math.max(...open.map((name) => counts.get(name)!)), ...others] = new Set(fixed.values());
      if (others.length > 0) {
        const list = [...fixed].map(([name, count]) => `${name} (${count})`).join(', ');
        return `Topics that are joined have different numbers of partitions: ${list}.`;
      }
      for (const name of open) counts.set(name, given);
    }
  }
  return undefined;
}
