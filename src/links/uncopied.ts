import { ApiError } from '../metadata/index.ts';
import { ErrorCode } from '../protocol/index.ts';
import { reasonOf } from './reason.ts';
import { openSource } from './source/open-source.ts';
import { anyPattern, scopeOf, topicTest } from './source/scope.ts';
import { sourceTopics } from './source/source-topics.ts';
import { invalid } from './transitions.ts';
import type { Link, LinkedTopic, LinkServices } from './types.ts';

const NAMES_SHOWN = 5;

/**
 * Rejects with ApiError if the link selects a source topic whose name is taken here. With `before`, the link and its
 * topics before a change, only newly selected names are checked.
 */
export async function refuseTakenNames(
  services: LinkServices,
  link: Link,
  before?: { readonly link: Link; readonly topics: readonly LinkedTopic[] },
): Promise<void> {
  const isSelected = topicTest(scopeOf(link));
  const wasSelected = before === undefined ? () => false : topicTest(scopeOf(before.link));
  const linked = new Set(before?.topics.map(({ name }) => name));
  const own = Array.from(services.metadata.topics(), ({ name }) => name).filter(
    (name) => isSelected(name) && !wasSelected(name) && !linked.has(name),
  );
  if (own.length === 0) return;
  const taken = (await namesAtSource(services, link)).filter((name) => own.includes(name));
  if (taken.length === 0) return;
  const schemas = taken.includes(scopeOf(link).schemasTopic) ? ' (--no-schemas leaves out that of the registry)' : '';
  throw new ApiError(
    ErrorCode.TOPIC_ALREADY_EXISTS,
    `Cannot copy ${listed(taken)}: this cluster has topics of the same names. Delete those, or choose other topics${schemas}.`,
  );
}

/** Rejects with ApiError if a promotion's patterns also match selected source topics that are not mirrored yet. */
export async function refuseUncopied(
  services: LinkServices,
  link: Link,
  topics: readonly LinkedTopic[],
  patterns: readonly string[],
): Promise<void> {
  if (link.ending === 'ended' || !patterns.some((pattern) => pattern.includes('*'))) return;
  const [isChosen, linked] = [anyPattern(patterns), new Set(topics.map(({ name }) => name))];
  const uncopied = (await namesAtSource(services, link)).filter((name) => isChosen(name) && !linked.has(name));
  if (uncopied.length > 0)
    throw invalid(`Cannot promote ${listed(uncopied)}: there is no copy yet; see "chronik link status ${link.name}".`);
}

async function namesAtSource(services: LinkServices, link: Link): Promise<string[]> {
  try {
    const source = openSource(link, services);
    const { topics, findings } = await sourceTopics(source, scopeOf(link)).finally(() => source.close());
    const unreadable = findings.filter(({ kind }) => kind === 'topic');
    return [...topics.map(({ name }) => name), ...unreadable.map(({ subject }) => subject)];
  } catch (error) {
    throw new ApiError(ErrorCode.INVALID_CONFIG, `Cannot list the topics of the source: ${reasonOf(error)}`);
  }
}

export function listed(names: readonly string[]): string {
  const more = names.length - NAMES_SHOWN;
  return `${names.slice(0, NAMES_SHOWN).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}
