import { namePattern } from '../base/index.ts';
import { ApiError } from '../metadata/index.ts';
import { ErrorCode } from '../protocol/index.ts';
import type { LinkUpdate } from './store.ts';
import type { Link, LinkedTopic, TopicState } from './types.ts';

export const ACTIONS = ['pause', 'resume', 'promote', 'failover', 'cancel', 'update', 'return'] as const;
export type Action = (typeof ACTIONS)[number];

/** The topics that these names or patterns stand for; all with null. Throws ApiError for one that matches none. */
export function chosenTopics(
  link: Link,
  topics: readonly LinkedTopic[],
  patterns: readonly string[] | null,
): readonly LinkedTopic[] {
  if (patterns === null) return topics;
  const tests = patterns.map((pattern) => namePattern(pattern));
  const unknown = patterns.find((_, at) => !topics.some(({ name }) => tests[at]!(name)));
  if (unknown !== undefined)
    throw new ApiError(ErrorCode.RESOURCE_NOT_FOUND, `The link ${link.name} has no topic ${unknown}.`);
  return topics.filter(({ name }) => tests.some((matches) => matches(name)));
}

/**
 * The change for an action on the whole link, or on some topics. Repeating an action changes nothing, and no action
 * takes back `stopping`: a leader may have written the fence. Throws ApiError.
 */
export function transition(action: Action, link: Link, topics: readonly LinkedTopic[], isWhole: boolean): LinkUpdate {
  const inState = (...states: TopicState[]): LinkedTopic[] => topics.filter(({ state }) => states.includes(state));
  const move = (from: LinkedTopic[], state: TopicState): LinkedTopic[] =>
    from.map((topic) => ({ ...topic, state, isFailover: action === 'failover' }));
  const refuse = (found: readonly LinkedTopic[], why: string): void => {
    if (found.length > 0) throw invalid(`Cannot ${action} ${found[0]!.name}: ${why}.`);
  };
  switch (action) {
    case 'pause':
      refuse(inState('promoting'), 'it is being promoted; cancel that first');
      if (link.ending !== 'none')
        throw invalid(`Cannot pause the link ${link.name}: it is promoted, or being promoted.`);
      if (isWhole) return { link: { ...link, isPaused: true } };
      refuse(inState('stopping', 'promoted'), 'it is promoted');
      return { link, topics: move(inState('copying'), 'paused') };
    case 'resume':
      if (isWhole && link.ending === 'ended') throw invalid(`Cannot resume the link ${link.name}: it is promoted.`);
      if (!isWhole) {
        refuse(inState('stopping', 'promoted'), 'it is promoted');
        if (link.isPaused) throw invalid(`The whole link ${link.name} is paused: resume it without naming topics.`);
      }
      return { link: { ...link, isPaused: false }, topics: move(inState('paused'), 'copying') };
    case 'promote':
      refuse(inState('paused'), 'it is paused; resume it, or fail over');
      if (!isWhole) return { link, topics: move(inState('copying'), 'promoting') };
      if (link.ending === 'ended') return { link };
      if (topics.length === 0) throw invalid(`Cannot promote the link ${link.name}: it has no topics.`);
      if (link.isPaused) throw invalid(`Cannot promote the link ${link.name}: it is paused; resume it, or fail over.`);
      return { link: { ...link, ending: 'promoting' } };
    case 'failover':
      if (!isWhole) return { link, topics: move(inState('copying', 'paused', 'promoting'), 'stopping') };
      return { link: link.ending === 'ended' ? link : { ...link, ending: 'ended', isFailover: true, isPaused: false } };
    case 'cancel':
      if (isWhole && link.ending === 'ended') throw invalid(`Too late: the link ${link.name} is promoted.`);
      if (!isWhole) {
        // The patterns of a promotion may also match topics that were promoted earlier.
        if (inState('promoting').length === 0) refuse(inState('stopping', 'promoted'), 'it is promoted');
        if (link.ending !== 'none')
          throw invalid(`The whole link ${link.name} is being promoted: cancel that without naming topics.`);
      }
      return { link: { ...link, ending: 'none' }, topics: move(inState('promoting'), 'copying') };
    case 'update':
    case 'return':
      return { link };
  }
}

export function invalid(message: string): ApiError {
  return new ApiError(ErrorCode.INVALID_REQUEST, message);
}
