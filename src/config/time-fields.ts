const TIME_UNITS = ['s', 'ms', 'us', 'ns'] as const;
export type TimeUnit = (typeof TIME_UNITS)[number];

/** The fields whose numbers are times since 1970, by their paths with dots. Plain data, so it can go to any thread. */
export type TimeFields = readonly (readonly [path: string, unit: TimeUnit])[];

/** Parses a value of `time.fields`; undefined if it is invalid. */
export function parseTimeFields(text: string): TimeFields | undefined {
  const fields = new Map<string, TimeUnit>();
  for (const entry of text.trim() === '' ? [] : text.split(',')) {
    const [, path = '', name] = /^(.+?)\s*:\s*(\w+)$/.exec(entry.trim()) ?? [];
    const unit = TIME_UNITS.find((each) => each === name);
    if (unit === undefined || fields.has(path)) return undefined;
    fields.set(path, unit);
  }
  return [...fields];
}

export function timeFieldsOf(overrides: ReadonlyMap<string, string>): TimeFields {
  return parseTimeFields(overrides.get('time.fields') ?? '') ?? [];
}
