import { bytesText } from '../../../base/index.ts';
import { type DescribedLink, describeLinks, type KafkaClient, linkTotals } from '../../../client/index.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { note, printHeading, printJson, printLine, printRecords, printTable } from '../../output/output.ts';
import { type WatchOptions, watch } from '../../output/watch.ts';
import { durationText } from '../backup/transfer-line.ts';

export type Topic = DescribedLink['topics'][number];
type Problem = DescribedLink['problems'][number];

/** Partition states that are shown beside the topic's state, the worst first. */
const TROUBLES = ['stopped', 'offline', 'waiting', 'starting'];

export async function describeLink(client: KafkaClient, name: string): Promise<DescribedLink> {
  return (await describeLinks(client, [name]))[0]!;
}

/** The groups whose move the link has recorded in one of these topics. */
export function movedGroups({ moves }: DescribedLink, topics: readonly Topic[]): string[] {
  const names = new Set(topics.map(({ name }) => name));
  return [...new Set(moves.filter(({ topic }) => names.has(topic)).map(({ group }) => group))].sort();
}

export function known(value: number): number | null {
  return value < 0 ? null : value;
}

/** Formats a link for JSON output: null for unknown values, and totals for each topic. */
export function linkJson(link: DescribedLink) {
  const topics = link.topics.map((topic) => ({
    ...topic,
    promotedMs: known(topic.promotedMs),
    ...linkTotals([topic]),
    partitions: topic.partitions.map((partition) =>
      Object.fromEntries(
        Object.entries(partition).map(([name, value]) => [name, typeof value === 'number' ? known(value) : value]),
      ),
    ),
  }));
  const options = Object.fromEntries(link.options.map(({ name, value }) => [name, value]));
  const moves = link.moves.map((move) => ({ ...move, sourceOffsets: move.sourceOffsets.map(known) }));
  return { ...link, options, ...linkTotals(link.topics), topics, moves };
}

export async function list(options: GlobalOptions): Promise<void> {
  const links = await withKafka(options, (client) => describeLinks(client, null));
  const records = links.map((link) => ({
    name: link.name,
    state: link.state,
    source: link.bootstrapServers.join(','),
    topics: link.topics.length,
    lag: linkTotals(link.topics).lagRecords,
    problems: problemsOf(link).length,
  }));
  printRecords(options.output, records, ['name', 'state', 'source', 'topics', 'lag', 'problems']);
  if (records.length === 0 && options.output === 'table') note('there are none: "chronik link create" makes one');
}

export function showStatus(
  name: string,
  options: GlobalOptions & WatchOptions & { readonly partitions?: boolean },
): Promise<void> {
  return withKafka(options, (client) =>
    watch(options, async () => {
      const link = await describeLink(client, name);
      if (options.output === 'json') return printJson(linkJson(link));
      const limit = link.bytesPerSecond > 0 ? `, at most ${bytesText(link.bytesPerSecond)} a second` : '';
      printLine(
        `${name}: ${link.state}, ${link.topicPatterns.join(',')} from ${link.bootstrapServers.join(',')}${limit}`,
      );
      if (link.waitingFor !== null) printLine(`The promotion waits: ${link.waitingFor}`);
      printLine();
      if (options.partitions === true) printPartitions(link.topics);
      else printTopics(link.topics);
      const moved = movedGroups(link, link.topics);
      if (moved.length > 0) {
        printHeading('Groups that have moved');
        printLine(moved.join(', '));
      }
      printProblems(problemsOf(link));
    }),
  );
}

function printTopics(topics: readonly Topic[]): void {
  const rows = topics.map((topic) => {
    const { lagRecords, lagMs, progress } = linkTotals([topic]);
    const trouble = TROUBLES.find((state) => topic.partitions.some((each) => each.state === state));
    const state = topic.state === 'promoted' && topic.isFailover ? 'failed over' : topic.state;
    const shown =
      trouble === undefined
        ? state
        : `${state} (${topic.partitions.filter((each) => each.state === trouble).length} ${trouble})`;
    return [
      topic.name,
      shown,
      topic.partitions.length,
      progress === null ? null : `${Math.floor(progress * 100)} %`,
      lagRecords,
      lagText(lagMs),
    ];
  });
  printTable(['TOPIC', 'STATE', 'PARTITIONS', 'COPIED', 'LAG', 'LAG TIME'], rows, (row, column) =>
    column === 1 && String(rows[row]![1]).includes('stopped') ? 'red' : undefined,
  );
}

function printPartitions(topics: readonly Topic[]): void {
  const rows = topics.flatMap(({ name, state: topicState, partitions }) =>
    partitions.map(({ partition, state, leaderId, startOffset, endOffset, sourceEndOffset, lagRecords, lagMs }) => [
      name,
      partition,
      state === 'fenced' ? topicState : state,
      ...[leaderId, startOffset, endOffset, sourceEndOffset, lagRecords].map(known),
      lagText(known(lagMs)),
    ]),
  );
  printTable(['TOPIC', 'PARTITION', 'STATE', 'LEADER', 'START', 'END', 'SOURCE END', 'LAG', 'LAG TIME'], rows);
}

export function lagText(lagMs: number | null): string | null {
  return lagMs === null ? null : lagMs < 1_000 ? `${Math.round(lagMs)} ms` : durationText(lagMs);
}

/** Lists the problems of a link's partitions, then of the link. Partitions with the same message share a row. */
export function problemsOf({ topics, problems }: DescribedLink): Problem[] {
  const troubled = topics.flatMap(({ name, partitions }) =>
    partitions
      .filter(({ state, message }) => message !== null && state !== 'fenced')
      .map(({ partition, state, message }) => ({ kind: state, subject: `${name}-${partition}`, message: message! })),
  );
  const rows = [...Map.groupBy(troubled, ({ message }) => message).values()].map(([first, ...others]) =>
    others.length === 0 ? first! : { ...first!, subject: `${first!.subject} and ${others.length} more` },
  );
  return [...rows, ...problems];
}

export function printProblems(problems: readonly Problem[]): void {
  if (problems.length === 0) return;
  printHeading('Problems');
  printTable(
    ['KIND', 'NAME', 'MESSAGE'],
    problems.map(({ kind, subject, message }) => [kind, subject, message]),
  );
}
