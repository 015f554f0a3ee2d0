import { InvalidArgumentError, Option } from 'commander';
import { parseIsoMs } from '../base/index.ts';

export type Compression = 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd';

/** The option `--acks`, parsed to the protocol's number. */
export function acksOption(): Option {
  const numbers = new Map(Object.entries({ all: -1, '-1': -1, '1': 1, '0': 0 }));
  const parse = (text: string): number => {
    const acks = numbers.get(text);
    if (acks === undefined) throw new InvalidArgumentError('must be all, 1 or 0.');
    return acks;
  };
  return new Option('-a, --acks <acks>', 'all, 1 or 0').argParser(parse).default(-1, 'all');
}

export function compressionOption(): Option {
  const codecs: readonly Compression[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];
  return new Option('-z, --compression <codec>', 'how batches are compressed').choices(codecs).default('none');
}

/** Returns a parser for integers from `min` to `max`. */
export function wholeNumber(min: number, max = Number.MAX_SAFE_INTEGER): (text: string) => number {
  return (text) => {
    const number = Number(text);
    if (!/^-?\d+$/.test(text) || !Number.isSafeInteger(number) || number < min) {
      throw new InvalidArgumentError(`must be a whole number of ${min} or more.`);
    }
    if (number > max) throw new InvalidArgumentError(`must be ${max} or less.`);
    return number;
  };
}

/** Parses `name=value`, and collects the values of a repeated option. */
export function nameValue(
  text: string,
  before: readonly (readonly [string, string])[] = [],
): (readonly [string, string])[] {
  const at = text.indexOf('=');
  if (at <= 0) throw new InvalidArgumentError('must be NAME=VALUE.');
  return [...before, [text.slice(0, at), text.slice(at + 1)]];
}

/** As `nameValue`, with `settingValue`. */
export function topicSetting(
  text: string,
  before: readonly (readonly [string, string])[] = [],
): (readonly [string, string])[] {
  const [name, value] = nameValue(text)[0]!;
  return [...before, [name, settingValue(name, value)]];
}

/** Settings in milliseconds also take a duration such as 90d. */
export function settingValue(name: string, value: string): string {
  return name.endsWith('.ms') && DURATION.test(value) ? String(duration(value)) : value;
}

/** Parses a list of partitions such as `0,2,5-7`. */
export function partitionList(text: string): number[] {
  const partitions: number[] = [];
  for (const part of text.split(',')) {
    const match = /^(\d{1,6})(?:-(\d{1,6}))?$/.exec(part.trim());
    if (match === null || Number(match[2]) < Number(match[1]))
      throw new InvalidArgumentError('must be partitions such as 0,2,5-7.');
    const first = Number(match[1]);
    for (let partition = first; partition <= Number(match[2] ?? first); partition++) partitions.push(partition);
  }
  return partitions;
}

/**
 * Parses a time: milliseconds since 1970, an ISO date, or an age before `nowMs` such as 90s, 15m, 2h or 7d. Undefined
 * for other text. A time without a zone is UTC, as in Kafka's tools.
 */
export function moment(text: string, nowMs: number): number | undefined {
  if (DURATION.test(text)) return nowMs - duration(text);
  if (/^\d{12,}$/.test(text)) return Number(text);
  return parseIsoMs(/^\d{4}-\d\d$/.test(text) ? `${text}-01` : text);
}

/** Parses a duration such as 90s, 15m, 2h or 7d into milliseconds. */
export function duration(text: string): number {
  const match = DURATION.exec(text);
  if (match === null) throw new InvalidArgumentError('must be a duration such as 90s, 15m, 2h or 7d.');
  return Number(match[1]) * UNIT_MS[match[2] as keyof typeof UNIT_MS];
}

const DURATION = /^(\d+)(s|m|h|d)$/;
const UNIT_MS = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };
