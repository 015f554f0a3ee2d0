type Settings = Readonly<Record<string, string>>;

export function isCompacted(settings: Settings): boolean {
  return settings['cleanup.policy']?.includes('compact') === true;
}

/** Settings that are not restored: they would make the topic read-only, although it holds the records itself. */
const SOURCES = ['remote.source', 'link.source'];

export function portable(settings: Settings): Settings {
  return Object.fromEntries(Object.entries(settings).filter(([name]) => !SOURCES.includes(name)));
}
