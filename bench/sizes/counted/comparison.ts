import { temporaryDirectory } from '../../../test/support/system/temporary.ts';
import { age } from './age.ts';
import { backlog } from './backlog.ts';
import type { CountedDimension, Figure, Run } from './dimension.ts';
import { stored } from './stored.ts';

export const countedDimensions: readonly CountedDimension[] = [stored, age, backlog];

/** A figure at one and at ten times the size of its dimension. */
export interface Comparison {
  readonly dimension: string;
  readonly figure: string;
  readonly values: readonly [number, number];
  readonly limit: number;
}

/** `atSignal` gets what must run if the program is interrupted. */
export async function compareSizes(dimension: CountedDimension, atSignal: Run['atEnd']): Promise<Comparison[]> {
  const smaller = await measure(dimension, dimension.size, atSignal);
  const larger = await measure(dimension, 10 * dimension.size, atSignal);
  return smaller.map(({ name, value, limit }, at) => ({
    dimension: dimension.name,
    figure: name,
    values: [value, larger[at]!.value],
    limit: limit(value),
  }));
}

async function measure(dimension: CountedDimension, size: number, atSignal: Run['atEnd']): Promise<readonly Figure[]> {
  const directory = temporaryDirectory('sizes');
  const servers: (() => Promise<void>)[] = [];
  const end = async (): Promise<void> => {
    await Promise.all(servers.map((kill) => kill()));
    directory.remove();
  };
  atSignal(end);
  try {
    return await dimension.measure({ directory: directory.path, atEnd: (kill) => servers.push(kill) }, size);
  } catch (error) {
    throw new Error(`${dimension.name} at ${size} ${dimension.unit}: ${(error as Error).message}`);
  } finally {
    await end();
  }
}

export function exceededLimits(comparisons: readonly Comparison[]): string[] {
  return comparisons.flatMap(({ dimension, figure, values, limit }) => {
    const value = Math.max(...values);
    return value <= limit ? [] : [`${dimension}: ${figure}: ${value.toFixed(2)} exceeds ${limit.toFixed(2)}`];
  });
}

export function comparisonTable({ name, size, unit }: CountedDimension, comparisons: readonly Comparison[]): string {
  const rows = [
    [name, `${size} ${unit}`, `${10 * size} ${unit}`, 'limit'],
    ...comparisons.map(({ figure, values, limit }) => [
      `  ${figure}`,
      ...[...values, limit].map((each) => each.toFixed(2)),
    ]),
  ];
  return rows
    .map((cells) => cells.map((cell, at) => (at === 0 ? cell.padEnd(46) : cell.padStart(12))).join(''))
    .join('\n');
}
