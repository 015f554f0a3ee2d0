import type { Tree } from './normal-form.ts';

/** A request with its answer, or an observation that took several requests. */
export interface Exchange {
  readonly name: string;
  readonly version: number;
  readonly request: Tree;
  readonly answer: Tree;
  /** What the action knows of the case, such as `as user`. Allowed differences can be limited to these. */
  readonly remarks: readonly string[];
}

export interface Difference {
  /** Such as `Produce.responses[a].partitionResponses[0].errorCode`. */
  readonly path: string;
  readonly kafka: Tree | undefined;
  readonly chronik: Tree | undefined;
  /** Kafka's side. */
  readonly exchange: Exchange;
}

/** The differences in the answers of one step, in order. A different error hides the rest, which follows from it. */
export function differencesOf(ofKafka: readonly Exchange[], ofChronik: readonly Exchange[]): Difference[] {
  const differences: Difference[] = [];
  for (let at = 0; at < Math.max(ofKafka.length, ofChronik.length); at++) {
    const [kafka, chronik] = [ofKafka[at], ofChronik[at]];
    const exchange = (kafka ?? chronik)!;
    if (kafka?.name !== chronik?.name) {
      const path = `${kafka?.name ?? 'nothing'} or ${chronik?.name ?? 'nothing'}`;
      return [...differences, { path, kafka: kafka?.answer, chronik: chronik?.answer, exchange }];
    }
    const found = leavesOf({ path: exchange.name, kafka: kafka?.answer, chronik: chronik?.answer, exchange });
    if (found.some(isOfError)) return [...differences, ...found.filter(isOfError)];
    differences.push(...found);
  }
  return differences;
}

/** Differences of one kind probably have one cause: they are in the same field, and have the same errors. */
export function kindOf(difference: Difference): string {
  const field = difference.path.replaceAll(/\[.*?\]/g, '');
  return isOfError(difference) ? `${field}: ${difference.kafka}, here ${difference.chronik}` : field;
}

/** Whether only one of the clusters has done what was asked. */
export function isOfOutcome(difference: Difference): boolean {
  return isOfError(difference) && (difference.kafka === 'NONE' || difference.chronik === 'NONE');
}

function isOfError({ path }: Difference): boolean {
  return /errorCode$/i.test(path);
}

function leavesOf(pair: Difference): Difference[] {
  const { path, kafka, chronik, exchange } = pair;
  if (typeof kafka !== 'object' || typeof chronik !== 'object' || kafka === null || chronik === null)
    return kafka === chronik ? [] : [pair];
  return Object.keys({ ...kafka, ...chronik }).flatMap((key) => {
    const below = key.startsWith('[') ? `${path}${key}` : `${path}.${key}`;
    return leavesOf({ path: below, kafka: kafka[key], chronik: chronik[key], exchange });
  });
}
