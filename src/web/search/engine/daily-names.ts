import type { KafkaClient } from '../../../client/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import { matchesPattern } from './name-pattern.ts';

/** A day, perhaps with an hour, at the end of a name: `logs-2027.01.05`, `logs-2027-01-05`, `logs_20270105`. */
const DAY = /^([\w.*-]*[-_.])(20\d\d([.-]?)(?:0[1-9]|1[0-2])\3(?:0[1-9]|[12]\d|3[01])(?:[.-]\d\d)?)$/;
/** The beginning of a day in a pattern: `logs-2027.01.*`. */
const DAYS = /^([\w.*-]*?[-_.])(2\d{0,3}\*|20\d\d[\d.*-]*\*[\d.*-]*)$/;

/** An index name or pattern with a date. Its topic has `daily` in place of the date, so that `logs-*` matches it. */
export interface DailyName {
  readonly name: string;
  readonly topic: string;
  /** The date as it is written, or its pattern. */
  readonly day: string;
}

export function dailyName(name: string): DailyName | undefined {
  const found = name.length > 255 ? null : (DAY.exec(name) ?? DAYS.exec(name));
  return found === null ? undefined : { name, topic: `${found[1]}daily`, day: found[2]! };
}

/** Those of these names that have a topic of their own, which gets their documents instead of the daily one. */
export async function existingNames(kafka: KafkaClient, names: readonly string[]): Promise<ReadonlySet<string>> {
  const asked = [...new Set(names)].filter((name) => !name.includes('*'));
  const topics = asked.length === 0 ? [] : (await kafka.metadata(asked)).topics;
  return new Set(topics.flatMap(({ name, errorCode }) => (errorCode === ErrorCode.NONE ? name! : [])));
}

/** The days of existing daily topics that these names and patterns stand for. `hasOwn`: other topics can have the name too. */
export async function dailyNames(
  kafka: KafkaClient,
  names: readonly string[],
): Promise<readonly (DailyName & { readonly hasOwn: boolean })[]> {
  const dated = names.flatMap((name) => dailyName(name) ?? []);
  if (dated.length === 0) return [];
  const existing = dated.some(({ topic }) => topic.includes('*'))
    ? new Set((await kafka.metadata(null)).topics.map(({ name }) => name!))
    : await existingNames(
        kafka,
        dated.flatMap(({ name, topic }) => [name, topic]),
      );
  return dated.flatMap(({ name, topic: pattern, day }) =>
    [...existing]
      .filter((topic) => (pattern.includes('*') ? matchesPattern(topic, pattern.split('*')) : topic === pattern))
      .map((topic) => ({ name, topic, day, hasOwn: name.includes('*') || existing.has(name) })),
  );
}
