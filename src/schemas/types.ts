import type { SchemaType } from './source.ts';

/** A reason why data that was written with one schema cannot be read with another. */
export interface Problem {
  /** Machine-readable name, as in Confluent's documentation. */
  readonly errorType: string;
  /** What breaks which rule, in a sentence. */
  readonly description: string;
  /** Location in the reading schema. */
  readonly path: string;
}

export interface ParsedSchema {
  readonly type: SchemaType;
  /** The canonical text that is stored; independent of whitespace and similar formatting. */
  readonly text: string;
  /** The text with everything in a fixed order, so that equal schemas are found to be equal. */
  normalized(): string;
  /** A key that is equal for equivalent schemas, however a client has written them. */
  identity(): string;
  /** Whether the outermost record, object or messages have a field of this name. */
  hasField(name: string): boolean;
  /** Runs the additional checks of the setting `validateFields`. Throws InvalidSchemaError. */
  checkFields?(): void;
  /** The records and fields that have tags in the text of the schema. */
  tags(): readonly Tagged[];
  /** Returns the text with tags added, and then others removed. Throws InvalidSchemaError if a path does not exist. */
  withTags(added: readonly Tagged[], removed: readonly Tagged[]): string;
  /** The schema in another format that clients can request; undefined for an unknown format. */
  inFormat?(format: string): string | undefined;
  /** Why data that was written with `writer`, of the same type, cannot be read with this schema; nothing if it can. */
  problemsReading(writer: ParsedSchema, policy?: Policy): readonly Problem[];
}

/** Tags of a record or a field, such as PII. Rules apply to the fields that have their tags. */
export interface Tagged {
  /** Dot-separated names; the syntax depends on the schema type. */
  readonly path: string;
  readonly isField: boolean;
  readonly tags: readonly string[];
}

/** LENIENT allows adding and removing optional properties in JSON Schema, regardless of the content model. */
export type Policy = 'STRICT' | 'LENIENT';

/** A schema that another one references, directly or not, under the name that it has there. */
export interface NamedText {
  readonly name: string;
  readonly schema: string;
}

/** Maximum number of problems listed. */
const PROBLEMS_MAX = 50;
/** Maximum number of comparison steps for one pair of schemas; hostile schemas could otherwise take minutes. */
const COMPARISONS_MAX = 25_000;

/** Collects problems, and ends comparisons that take too long. */
export class Comparison {
  readonly problems: Problem[] = [];
  /** Number of problems, including those that are not listed. */
  count = 0;
  readonly policy: Policy;
  readonly #steps: { count: number };

  constructor(policy: Policy, steps = { count: 0 }) {
    this.policy = policy;
    this.#steps = steps;
  }

  /** Counts a step against the limit. Must be called for each pair of parts. */
  step(path: string): void {
    if (++this.#steps.count <= COMPARISONS_MAX) return;
    throw new TooComplexError(path);
  }

  add(errorType: string, path: string, description: string): void {
    this.count++;
    if (this.problems.length < PROBLEMS_MAX) this.problems.push({ errorType, description, path });
  }

  /** Starts a separate comparison with the same step limit, for a trial such as one of several alternatives. */
  nested(): Comparison {
    return new Comparison(this.policy, this.#steps);
  }
}

class TooComplexError extends Error {
  readonly path: string;
  constructor(path: string) {
    super('the schemas have too many combinations to compare');
    this.path = path;
  }
}

/** Runs a comparison. Schemas that are too complex to compare count as incompatible. */
export function compare(work: (comparison: Comparison) => void, policy: Policy = 'STRICT'): readonly Problem[] {
  const comparison = new Comparison(policy);
  try {
    work(comparison);
  } catch (error) {
    if (error instanceof TooComplexError)
      comparison.add('TOO_COMPLEX', error.path, `At ${error.path}: ${error.message}`);
    else if (error instanceof RangeError)
      comparison.add('TOO_COMPLEX', '/', 'The schemas are nested too deeply to compare');
    else throw error;
  }
  return comparison.problems;
}
