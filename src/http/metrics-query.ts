/** The query of a scrape: `/metrics?partitions=all&topic=orders&name[]=chronik_log_size_bytes`. */
export interface MetricsQuery {
  /** `auto`: a series for each partition if there are few, totals if there are many. `none`: totals only. */
  readonly partitions: 'auto' | 'all' | 'none';
  /** Only the partitions of these topics, with a series for each. Empty: all topics. */
  readonly topics: ReadonlySet<string>;
  /** Only these metrics. Empty: all. */
  readonly names: ReadonlySet<string>;
}

const PARTITIONS = ['auto', 'all', 'none'] as const;

/** Returns the query, or an error message. Ignores unknown parameters. */
export function parseMetricsQuery(parameters: URLSearchParams): MetricsQuery | string {
  const wanted = parameters.get('partitions') ?? 'auto';
  const partitions = PARTITIONS.find((each) => each === wanted);
  if (partitions === undefined) return `partitions=${wanted} is not known; it can be ${PARTITIONS.join(', ')}`;
  return {
    partitions,
    topics: new Set(parameters.getAll('topic')),
    names: new Set([...parameters.getAll('name[]'), ...parameters.getAll('name')]),
  };
}
