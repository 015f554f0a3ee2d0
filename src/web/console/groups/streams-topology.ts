import type { GroupDescription, KafkaClient } from '../../../client/index.ts';

type Streams = NonNullable<GroupDescription['streams']>;
type Role = 'active' | 'standby' | 'warmup';

interface StreamsTask {
  readonly partition: number;
  /** Member ids. */
  readonly active: string | null;
  readonly standby: readonly string[];
  readonly warmup: readonly string[];
}

interface TopicOfTopology {
  readonly topic: string;
  /** 0 if the topic does not exist. */
  readonly partitions: number;
}

/** An independent part of a Kafka Streams application, with its input and output topics. */
export interface SubtopologySnapshot {
  readonly id: string;
  readonly sources: readonly TopicOfTopology[];
  readonly repartitionSources: readonly TopicOfTopology[];
  readonly repartitionSinks: readonly TopicOfTopology[];
  readonly changelogs: readonly TopicOfTopology[];
  readonly tasks: readonly StreamsTask[];
}

/** The subtopologies of an application in the order in which records pass through them, with their tasks. */
export async function topologyOf(client: KafkaClient, streams: Streams): Promise<SubtopologySnapshot[]> {
  const subtopologies = streams.topology?.subtopologies ?? [];
  const names = subtopologies.flatMap((each) => [
    ...each.sourceTopics,
    ...each.repartitionSinkTopics,
    ...each.repartitionSourceTopics.map(({ name }) => name),
    ...each.stateChangelogTopics.map(({ name }) => name),
  ]);
  const metadata = names.length === 0 ? undefined : await client.metadata([...new Set(names)]);
  const counts = new Map(metadata?.topics.map(({ name, partitions }) => [name, partitions.length]));
  const topics = (all: readonly string[]): TopicOfTopology[] =>
    all.map((topic) => ({ topic, partitions: counts.get(topic) ?? 0 }));
  const snapshots = subtopologies.map((each): SubtopologySnapshot => {
    const inputs = [...each.sourceTopics, ...each.repartitionSourceTopics.map(({ name }) => name)];
    return {
      id: each.subtopologyId,
      sources: topics(each.sourceTopics),
      repartitionSources: topics(each.repartitionSourceTopics.map(({ name }) => name)),
      repartitionSinks: topics(each.repartitionSinkTopics),
      changelogs: topics(each.stateChangelogTopics.map(({ name }) => name)),
      tasks: tasksOf(streams, each.subtopologyId, Math.max(0, ...inputs.map((name) => counts.get(name) ?? 0))),
    };
  });
  return inOrder(snapshots);
}

/** A subtopology has as many tasks as its largest input has partitions. */
function tasksOf({ members }: Streams, subtopologyId: string, count: number): StreamsTask[] {
  const holders = (role: Role, partition: number): string[] =>
    members
      .filter(({ assignment }) =>
        assignment[`${role}Tasks`].some(
          (each) => each.subtopologyId === subtopologyId && each.partitions.includes(partition),
        ),
      )
      .map(({ memberId }) => memberId);
  return Array.from({ length: count }, (_, partition) => ({
    partition,
    active: holders('active', partition)[0] ?? null,
    standby: holders('standby', partition),
    warmup: holders('warmup', partition),
  }));
}

/**
 * The writer of a repartition topic comes before its reader. Cycles, which Kafka Streams does not make, keep their
 * order.
 */
function inOrder(snapshots: readonly SubtopologySnapshot[]): SubtopologySnapshot[] {
  const ordered: SubtopologySnapshot[] = [];
  const rest = [...snapshots];
  while (rest.length > 0) {
    const written = new Set(rest.flatMap((each) => each.repartitionSinks.map(({ topic }) => topic)));
    const next = rest.findIndex((each) => !each.repartitionSources.some(({ topic }) => written.has(topic)));
    ordered.push(...rest.splice(Math.max(0, next), 1));
  }
  return ordered;
}
