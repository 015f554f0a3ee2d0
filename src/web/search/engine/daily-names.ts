import type { KafkaClient } from '../../../client/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';

/** A day, perhaps with an hour, at the end of a name: `logs-2027.01.05`, `logs-2027-01-05`, `logs_20270105`. */
const DAY = /^([\w.-]*[-_.])(20\d\d([.-]?)(?:0[1-9]|1[0-2])\3(?:0[1-9]|[12]\d|3[01])(?:[.-]\d\d)?)$/;
/** The beginning of a day in a pattern: `logs-2027.01.*`. */
const DAYS = /^([\w.-]*?[-_.])(2\d{0,3}\*|20\d\d[\d.*-]*\*[\d.*-]*)$/;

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

/** Those of these names that have a topic of their own, which takes precedence over the daily one. */
export async function existingNames(kafka: KafkaClient, names: readonly string[]): Promise<ReadonlySet<string>> {
  const asked = [...new Set(names)].filter((name) => !name.includes('*'));
  const topics = asked.length === 0 ? [] : (await kafka.metadata(asked)).topics;
  return new Set(topics.flatMap(({ name, errorCode }) => (errorCode === ErrorCode.NONE ? name! : [])));
}

/** Those of these names and patterns that stand for days of an existing daily topic. */
export async function dailyNames(kafka: KafkaClient, names: readonly string[]): Promise<readonly DailyName[]> {
  const dated = names.flatMap((name) => dailyName(name) ?? []);
  const existing = await existingNames(
    kafka,
    dated.flatMap(({ name, topic }) => [name, topic]),
  );
  return dated.filter(({ name, topic }) => existing.has(topic) && !existing.has(name));
}
