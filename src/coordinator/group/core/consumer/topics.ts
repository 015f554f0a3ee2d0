import type { Uuid } from '../../../../base/index.ts';
import type { TopicLookup } from '../environment.ts';
import type { GroupCore } from '../group-core.ts';
import type { Changes } from './changes.ts';
import type { ConsumerGroup } from './group.ts';
import type { ConsumerMember } from './member.ts';

/** Patterns are matched again after this time, so that they follow changes of ACLs. As in Kafka. */
const REGEX_REFRESH_MS = 600_000;

/** Ids of the existing topics that a member consumes. */
export function subscribedTopicIds(topics: TopicLookup, group: ConsumerGroup, member: ConsumerMember): Set<Uuid> {
  const ids = new Set<Uuid>();
  for (const name of group.topicsOf(member)) {
    const topic = topics.byName(name);
    if (topic !== undefined) ids.add(topic.id);
  }
  return ids;
}

/**
 * {@link hashTopics} for the topics of a group. Cached, so that members that join or leave with the same topics do not
 * cause a new computation.
 */
export function hashTopicsOf(core: GroupCore, group: ConsumerGroup): number {
  const { version } = core.env.topics;
  const names = group.subscribedTopics;
  const last = group.topicsHash;
  if (last?.names === names && last.version === version) return last.hash;
  const hash = hashTopics(core.env.topics, names);
  group.topicsHash = { names, version, hash };
  return hash;
}

/**
 * A hash of the subscribed topics with their ids and partition counts, which reveals any change: two 32-bit FNV-1a
 * hashes, of which 53 bits are kept. 0 if no subscribed topic exists.
 */
export function hashTopics(topics: TopicLookup, names: ReadonlySet<string>): number {
  let text = '';
  for (const name of [...names].sort()) {
    const topic = topics.byName(name);
    if (topic !== undefined) text += `${name}/${topic.id}/${topic.partitionCount};`;
  }
  return text === '' ? 0 : fnv1a(text, 0x811c9dc5) * 2 ** 21 + (fnv1a(text, 0x01000193) >>> 11);
}

/** The 32-bit FNV-1a hash, continued from `seed`. */
export function fnv1a(text: string, seed: number): number {
  let hash = seed;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash >>> 0;
}

/** Whether topics or ACLs may have changed since the pattern was last matched. */
export function isRegexOutdated({ env }: GroupCore, group: ConsumerGroup, regex: string): boolean {
  const last = group.regexMatches.get(regex);
  return last?.topicsVersion !== env.topics.version || Math.abs(env.wallMs() - last.wallMs) >= REGEX_REFRESH_MS;
}

/** Matches a validated pattern against the topics that its subscriber may describe. Returns true if they changed. */
export function resolveRegex(
  core: GroupCore,
  changes: Changes,
  group: ConsumerGroup,
  regex: string,
  mayDescribe: (topic: string) => boolean,
): boolean {
  const matches = core.env.compileRegex(regex);
  if (matches === undefined) return false;
  group.regexMatches.set(regex, { topicsVersion: core.env.topics.version, wallMs: core.env.wallMs() });
  const topics = core.env.topics.topicNames().filter((name) => matches(name) && mayDescribe(name));
  const before = group.regexes.get(regex);
  if (before?.topics.length === topics.length && before.topics.every((name, at) => name === topics[at])) return false;
  changes.add({
    kind: 'resolved-regex',
    groupId: group.groupId,
    regex,
    value: { topics, version: (before?.version ?? 0) + 1, timestampMs: core.env.wallMs() },
  });
  return true;
}

/** Deletes a pattern that no member uses any more. */
export function dropUnusedRegex(changes: Changes, group: ConsumerGroup, regex: string | null): void {
  if (regex === null || !group.regexes.has(regex) || group.regexSubscribers(regex) > 0) return;
  changes.add({ kind: 'resolved-regex', groupId: group.groupId, regex, value: null });
}

/**
 * Compares the group with the current topics after a change of the metadata. Returns true if it needs a new assignment.
 */
export function refreshTopics(core: GroupCore, group: ConsumerGroup): boolean {
  group.topicsVersion = core.env.topics.version;
  return hashTopicsOf(core, group) !== group.metadataHash;
}
