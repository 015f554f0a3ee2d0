import type { WebServices } from '../../api/index.ts';
import { type Gap, gapWarnings, type ScanProgress, scanHints } from '../../scan/index.ts';
import { type FindInput, findWarnings, fruitlessWarnings, type QueryWarnings } from '../../search/index.ts';
import type { FilterFaults } from '../filter/script-matcher.ts';
import { type AskedFilter, unjudged } from './matches.ts';

/** The members of an answer that say what it lacks. Each is absent if it would be empty. */
export interface Caveats extends Partial<QueryWarnings> {
  readonly gaps?: readonly Gap[];
  readonly faults?: FilterFaults;
  /** How to make the search faster. */
  readonly hints?: readonly string[];
}

interface Start {
  readonly cursor?: string;
  readonly partitions?: unknown;
  readonly offset?: unknown;
}

/** Collects the caveats of one request for records. */
export class RequestCaveats {
  readonly #topic: string;
  readonly #input: FindInput | undefined;
  readonly #isContinued: boolean;
  readonly #startMs = performance.now();
  readonly #lacks: string[] = [];
  #advice: QueryWarnings;
  #hints: readonly string[] = [];

  constructor(topic: string, asked: AskedFilter & Start) {
    this.#topic = topic;
    this.#input = inputOf(asked);
    // `chronik consume` continues in each partition by its offset.
    this.#isContinued = asked.cursor !== undefined || (asked.partitions !== undefined && asked.offset !== undefined);
    this.#advice = this.#input === undefined ? { warnings: [] } : findWarnings(this.#input);
  }

  note(warnings: readonly string[]): void {
    this.#lacks.push(...warnings);
  }

  /** Adds what is known only after the scan. */
  async noteEnd(services: WebServices, scannedRecords: number, hasMatch: boolean, signal: AbortSignal): Promise<void> {
    const elapsedMs = performance.now() - this.#startMs;
    this.#hints = await scanHints(services, new Map([[this.#topic, scannedRecords]]), elapsedMs);
    if (this.#input === undefined || hasMatch || this.#isContinued) return;
    this.#advice = await fruitlessWarnings(services, this.#topic, this.#input, signal);
  }

  with(gaps: readonly Gap[], faults?: FilterFaults, unreadable?: ScanProgress['unreadable']): Caveats {
    const { correction } = this.#advice;
    const warnings = [
      ...gapWarnings(this.#topic, gaps),
      ...this.#lacks,
      ...unjudged(faults, unreadable),
      ...this.#advice.warnings,
    ];
    return {
      ...(gaps.length > 0 && { gaps }),
      ...(faults !== undefined && { faults }),
      ...(warnings.length > 0 && { warnings }),
      ...(correction !== undefined && { correction }),
      ...(this.#hints.length > 0 && { hints: this.#hints }),
    };
  }
}

function inputOf({ query = '', filter = '', search = '' }: AskedFilter): FindInput | undefined {
  if (query.trim() !== '') return { text: query, kind: 'q' };
  if (filter.trim() !== '') return { text: filter, kind: 'filter' };
  return search === '' ? undefined : { text: search, kind: 'search' };
}
