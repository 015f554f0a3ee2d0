export type IsVisible = (partition: { readonly topic: string }) => boolean;

/** Something that is wrong now, in sentences. */
export interface Problem {
  readonly tone: 'bad' | 'warn';
  readonly text: string;
  readonly advice: string;
  /** Present if no node should be stopped until this is solved. Such a problem fails `cluster status --check`. */
  readonly risk?: Risk;
  /** The command that shows more about it. */
  readonly command?: string;
  /** Number of problems that this one summarizes; 1 if absent. */
  readonly count?: number;
  /** Path and query of the console page with the details. */
  readonly path: readonly string[];
  readonly query?: Readonly<Record<string, string | boolean>>;
}

/** Each risk in a few words. `%` stands for the ids of the nodes that have it, or for the number of partitions. */
export const RISKS = {
  'no-controller': 'no controller',
  away: 'node % away',
  leaderless: '% without leader',
  'under-replicated': '% under-replicated',
  'lost-metadata': 'metadata of node % lost',
  'full-disk': 'disk of node % full',
  damage: 'damaged data on node %',
  network: 'network to node % broken',
  'slow-disk': 'disk of node % slow',
  pauses: 'node % paused repeatedly',
  'stalled-commits': 'commits of node % stalled',
  'wrong-clock': 'clock of node % wrong',
} as const;

interface Risk {
  readonly kind: keyof typeof RISKS;
  readonly nodeId?: number;
  readonly partitions?: number;
}

export const STATUS = 'chronik cluster status';

export function nameOf({ topic, partition }: { readonly topic: string; readonly partition: number }): string {
  return `${topic}-${partition}`;
}
