import { REPLACING } from '../config/index.ts';
import { RESTORING } from '../metadata/index.ts';

type Settings = Readonly<Record<string, string>>;

export function isCompacted(settings: Settings): boolean {
  return settings['cleanup.policy']?.includes('compact') === true;
}

/** Settings that are not restored: they would make the topic read-only, although it holds the records itself. */
const SOURCES = ['remote.source', 'link.source'];

/** Saved for an attached topic. Its source decides which records it has: its own settings and defaults never applied. */
export const KEEPS_EVERYTHING = { 'cleanup.policy': 'delete', 'retention.ms': '-1', 'retention.bytes': '-1' };

export function isBeingRestored(settings: Settings): boolean {
  return settings['remote.source'] === RESTORING;
}

export function hasAttachedSource(settings: Settings): boolean {
  return !['', RESTORING, REPLACING].includes(settings['remote.source'] ?? '');
}

export function portable(settings: Settings): Settings {
  return Object.fromEntries(Object.entries(settings).filter(([name]) => !SOURCES.includes(name)));
}
