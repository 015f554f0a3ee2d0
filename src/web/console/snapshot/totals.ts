import type { TopicSnapshot } from './types.ts';

/** A figure of an answer. It is null if no part of it is known, and a lower bound if only some are. */
interface Total {
  readonly value: number | null;
  readonly isComplete: boolean;
}

/** A sum over `parts`, of which `unknown` are missing. */
function totalOf(sum: number, parts: number, unknown: number): Total {
  return { value: unknown > 0 && unknown === parts ? null : sum, isComplete: unknown === 0 };
}

/** A count over a list that may lack entries. */
export function countOf(count: number, isComplete: boolean): Total {
  return { value: count === 0 && !isComplete ? null : count, isComplete };
}

/** The records and the size of topics. Sizes need Describe on the cluster. */
export function contentsOf(topics: readonly TopicSnapshot[]): Readonly<Record<'records' | 'sizeBytes', Total>> {
  const sum = (value: (topic: TopicSnapshot) => number): number => topics.reduce((all, each) => all + value(each), 0);
  const parts = sum(({ partitions }) => partitions.length);
  const unsized = sum(({ partitions }) => partitions.filter(({ sizeBytes }) => sizeBytes === null).length);
  return {
    records: totalOf(
      sum(({ records }) => records),
      parts,
      sum(({ unmeasured }) => unmeasured),
    ),
    sizeBytes: totalOf(
      sum(({ sizeBytes }) => sizeBytes),
      parts,
      unsized,
    ),
  };
}

/** The values as members of an answer, and in `incomplete` the names of those that lack a part. */
export function figuresOf<Name extends string>(totals: Readonly<Record<Name, Total>>) {
  const entries = Object.entries(totals) as [Name, Total][];
  const values = Object.fromEntries(entries.map(([name, { value }]) => [name, value])) as Record<Name, number | null>;
  return { ...values, incomplete: entries.flatMap(([name, { isComplete }]) => (isComplete ? [] : [name])) };
}
