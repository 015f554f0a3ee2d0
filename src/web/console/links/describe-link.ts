import { type DescribedLink, linkTotals } from '../../../client/index.ts';
import type { WebServices } from '../../api/index.ts';
import { cutList, type ListQuery } from '../list.ts';
import { listed } from '../preview.ts';
import { HiddenTopics } from './hidden-topics.ts';
import {
  actionsOf,
  beforeGaps,
  copiesOf,
  type LinkPartition,
  type LinkTopic,
  mayChangeLinks,
  partitionsOf,
  readLinks,
} from './link-state.ts';

/** Maximum entries in each list except the topics; `chronik link status` has the rest. */
const SHOWN_MAX = 50;
/** Kinds of problems that name something at the source that is not mirrored. */
const NOT_COPIED = ['topic', 'pattern', 'setting', 'acl', 'quota', 'user', 'schemas', 'rights'];

export async function listLinks(services: WebServices) {
  return { links: (await readLinks(services, null)).map(summaryOf) };
}

/** The figures count all topics, also those whose names the user may not see. `query` is for the list of topics. */
export async function showLink(services: WebServices, name: string, query: ListQuery) {
  const link = (await readLinks(services, [name]))[0]!;
  const [hidden, mayChange] = await Promise.all([HiddenTopics.of(services, link), mayChangeLinks(services)]);
  const topics = link.topics.filter((topic) => !hidden.has(topic.name));
  const partitions = partitionsOf(topics);
  const problems = hidden.problems(link.problems);
  const rows = topics.map((topic) => ({ name: topic.name, state: stateOf(topic, [topic]), ...figuresOf([topic]) }));
  const { items, ...page } = cutList(rows, query, (row) => row.name, {
    state: (row) => row.state,
    partitions: (row) => row.partitions,
    progress: (row) => row.progress,
    lagRecords: (row) => row.lagRecords,
    lagMs: (row) => row.lagMs,
  });
  return {
    ...summaryOf(link),
    ...page,
    topics: items,
    hiddenTopics: link.topics.length - topics.length,
    hiddenProblems: link.problems.length - problems.length,
    /** Null if they could give away the name of a topic. */
    topicPatterns: hidden.isEmpty ? link.topicPatterns : null,
    bytesPerSecond: link.bytesPerSecond,
    acceptsGaps: link.acceptsGaps,
    createdMs: link.createdMs,
    waitingFor: link.waitingFor === null ? null : hidden.screen(link.waitingFor),
    copies: copiesOf(link).length,
    hasGaps: beforeGaps(link).length > 0,
    actions: mayChange ? actionsOf(link) : [],
    stops: cut(
      partitions
        .filter(({ state }) => state === 'stopped')
        .map(({ topic, partition, stopOffset, reason, message }) => ({
          topic,
          partition,
          offset: stopOffset,
          reason,
          message,
        })),
    ),
    losses: cut(topics.flatMap((topic) => partitionsOf([topic]).flatMap((each) => lossOf(each, topic.isFailover)))),
    notCopied: cut([...problems.filter(({ kind }) => NOT_COPIED.includes(kind)), ...switchedOff(link)]),
    warnings: cut([...problems.filter(({ kind }) => !NOT_COPIED.includes(kind)), ...delays(partitions)]),
  };
}

function summaryOf(link: DescribedLink) {
  return {
    name: link.name,
    state: stateOf(link, link.topics),
    source: link.bootstrapServers,
    topicCount: link.topics.length,
    problems: link.problems.length,
    ...figuresOf(link.topics),
  };
}

function stateOf({ state }: { readonly state: string }, topics: readonly LinkTopic[]): string {
  return state === 'promoted' && topics.some(({ isFailover }) => isFailover) ? 'failed over' : state;
}

function figuresOf(topics: readonly LinkTopic[]) {
  const states = topics.flatMap(({ partitions }) => partitions.map(({ state }) => state));
  const count = (...wanted: string[]): number => states.filter((state) => wanted.includes(state)).length;
  const totals = states.length > 0 ? linkTotals(topics) : { lagRecords: null, lagMs: null, progress: null };
  return { partitions: states.length, stopped: count('stopped'), waiting: count('waiting', 'offline'), ...totals };
}

function cut<Item>(items: readonly Item[]) {
  return { total: items.length, items: items.slice(0, SHOWN_MAX) };
}

/**
 * The loss after a failover, or after a write to the source during a promotion. `records` is null if the source was
 * never reached.
 */
function lossOf(fenced: LinkPartition, isFailover: boolean) {
  const { topic, partition, state, endOffset, lagRecords, splitOffsets, reason, stopOffset } = fenced;
  // A promotion has compared the end offsets, even if the leader that fenced the mirror did not know the source's.
  const records = lagRecords >= 0 ? lagRecords : isFailover ? null : 0;
  if (state !== 'fenced' || (records === 0 && splitOffsets.length === 0 && reason === null)) return [];
  const stop = reason === null ? null : { reason, offset: stopOffset };
  return [{ topic, partition, endOffset, records, splitOffsets, stop }];
}

/** Partitions with the same message have one entry. */
function delays(partitions: readonly LinkPartition[]): DescribedLink['problems'] {
  const messageOf = ({ state, message }: LinkPartition): string | null =>
    state === 'offline' ? 'no leader in this cluster has answered' : state === 'stopped' ? null : message;
  return [...Map.groupBy(partitions, messageOf)].flatMap(([message, same]) =>
    message === null
      ? []
      : [{ kind: 'partition', subject: listed(same.map((each) => `${each.topic}-${each.partition}`)), message }],
  );
}

function switchedOff({ options }: DescribedLink): DescribedLink['problems'] {
  const parts = [
    ['groups', '', 'group offsets'],
    ['acls', 'false', 'ACLs'],
    ['quotas', 'false', 'quotas'],
    ['schemasTopic', '', 'schemas'],
  ] as const;
  return parts
    .filter(([option, off]) => options.some(({ name, value }) => name === option && value === off))
    .map(([, , subject]) => ({ kind: 'option', subject, message: 'the link is set not to copy them' }));
}
