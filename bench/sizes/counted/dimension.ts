export const MB = 1e6;

export interface Run {
  /** An empty folder. */
  readonly directory: string;
  /** Registers what ends a server, also after a failure or a signal. */
  readonly atEnd: (end: () => Promise<void>) => void;
}

export interface Figure {
  readonly name: string;
  readonly value: number;
  /** The limit at both sizes, given the value at the smaller one. */
  readonly limit: (smaller: number) => number;
}

/** One way in which an installation grows, judged by counts at one and ten times a size. */
export interface CountedDimension {
  readonly name: string;
  /** What the size counts. */
  readonly unit: string;
  readonly size: number;
  readonly measure: (run: Run, size: number) => Promise<readonly Figure[]>;
}

/** At these sizes, a share of what an empty server holds would hide gigabytes for each terabyte. */
export function heldMemory(bytes: number): Figure {
  return { name: 'held memory, MB', value: bytes / MB, limit: (smaller) => smaller + 2 };
}
