import { type NameTest, namePattern } from '../../base/index.ts';
import type { LinkProblem } from '../types.ts';

/** The parts of a source that a link mirrors. */
export interface Scope {
  /** Names in which `*` stands for any text. */
  readonly topics: readonly string[];
  readonly groups: readonly string[];
  readonly acls: boolean;
  readonly quotas: boolean;
  /** The topic of a schema registry, which is mirrored if it exists; '' for none. */
  readonly schemasTopic: string;
}

const SCHEMAS_TOPIC = '_schemas';

/**
 * A problem of a link. Kinds include source, topic, pattern, setting, group, held, diverged, acl, quota, user, schemas,
 * rights, late-writes and more (for omitted problems).
 */
export type Finding = LinkProblem;

/** Placeholder for all problems until the controller has compared both clusters once. */
export const NOT_SYNCED: Finding = {
  kind: 'starting',
  subject: 'link',
  message: 'the controller has not compared both clusters yet',
};

/** Reads the scope from a link's options. By default, everything is mirrored. */
export function scopeOf(link: {
  readonly topicPatterns: readonly string[];
  readonly options: Readonly<Record<string, string>>;
}): Scope {
  const { groups, acls, quotas, schemasTopic = SCHEMAS_TOPIC } = link.options;
  return {
    topics: link.topicPatterns,
    groups: groups === undefined ? ['*'] : groups.split(',').filter(Boolean),
    acls: acls !== 'false',
    quotas: quotas !== 'false',
    schemasTopic,
  };
}

export function anyPattern(patterns: readonly string[]): NameTest {
  const tests = patterns.map((pattern) => namePattern(pattern));
  return (name) => tests.some((matches) => matches(name));
}

/** Returns a matcher for the link's topics. A leading `*` matches neither internal topics (`__…`) nor `_schemas`. */
export function topicTest({ topics, schemasTopic }: Scope): NameTest {
  const [matches, isNamed] = [anyPattern(topics), anyPattern(topics.filter((each) => each.startsWith('_')))];
  return (name) => name === schemasTopic || (name.startsWith('__') || name === SCHEMAS_TOPIC ? isNamed : matches)(name);
}
