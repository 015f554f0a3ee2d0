export type IsVisible = (partition: { readonly topic: string }) => boolean;

/** Something that is wrong now, in sentences. */
export interface Problem {
  readonly tone: 'bad' | 'warn';
  readonly text: string;
  readonly advice: string;
  /** The command that shows more about it. */
  readonly command?: string;
  /** Number of problems that this one summarizes; 1 if absent. */
  readonly count?: number;
  /** Path and query of the console page with the details. */
  readonly path: readonly string[];
  readonly query?: Readonly<Record<string, string | boolean>>;
}

export const STATUS = 'chronik cluster status';

export function nameOf({ topic, partition }: { readonly topic: string; readonly partition: number }): string {
  return `${topic}-${partition}`;
}
