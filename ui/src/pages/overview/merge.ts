import type { Series } from '../../components/chart.tsx';

export interface NodeHistory {
  readonly nodeId: number;
  readonly intervalMs: number;
  readonly endMs: number;
  readonly metrics: Readonly<Record<string, readonly (number | null)[]>>;
}

/** More lines than that can't be told apart. */
const LINES_MAX = 6;

/** The times of the longest history; those of other nodes are a few seconds off. */
export function timesOf(nodes: readonly NodeHistory[]): number[] {
  const length = Math.max(0, ...nodes.map(lengthOf));
  const endMs = Math.max(0, ...nodes.map((node) => node.endMs));
  const intervalMs = nodes[0]?.intervalMs ?? 0;
  return Array.from({ length }, (_, at) => endMs - (length - 1 - at) * intervalMs);
}

/** A line for all nodes together. */
export function summed(nodes: readonly NodeHistory[], name: string, metric: string): Series {
  return { name, values: combined(nodes, metric, (values) => values.reduce((sum, value) => sum + value, 0)) };
}

/** A line for the worst node at each time. */
export function highest(nodes: readonly NodeHistory[], name: string, metric: string): Series {
  return { name, values: combined(nodes, metric, (values) => Math.max(...values)) };
}

/** A line for each node or, with many nodes, the highest, average and lowest values. */
export function byNode(nodes: readonly NodeHistory[], metric: string): Series[] {
  if (nodes.length <= LINES_MAX)
    return nodes.map((node) => ({
      name: `Node ${node.nodeId}`,
      values: combined(nodes, metric, ([only]) => only!, node),
    }));
  const average = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0) / values.length;
  return [
    highest(nodes, 'Highest', metric),
    { name: 'Average', values: combined(nodes, metric, average) },
    { name: 'Lowest', values: combined(nodes, metric, (values) => Math.min(...values)) },
  ];
}

/** Aligns the histories at their end, since each node started at a different time. */
function combined(
  nodes: readonly NodeHistory[],
  metric: string,
  combine: (values: readonly number[]) => number,
  only?: NodeHistory,
): (number | null)[] {
  const length = Math.max(0, ...nodes.map(lengthOf));
  const lists = (only === undefined ? nodes : [only]).map(({ metrics }) => metrics[metric] ?? []);
  return Array.from({ length }, (_, at) => {
    const values = lists.map((list) => list[list.length - length + at] ?? null).filter((each) => each !== null);
    return values.length === 0 ? null : combine(values);
  });
}

function lengthOf({ metrics }: NodeHistory): number {
  return metrics['requests']?.length ?? 0;
}
