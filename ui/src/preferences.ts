import { computed, effect, signal } from '@preact/signals';

type Theme = 'system' | 'light' | 'dark';

/** Storage may be switched off in the browser; choices then last until the page is closed. */
export function stored<Value extends string>(key: string, fallback: Value): Value {
  try {
    return (localStorage.getItem(key) as Value | null) ?? fallback;
  } catch {
    return fallback;
  }
}

export function store(key: string, value: string): void {
  try {
    localStorage.setItem(key, value);
  } catch {}
}

export const theme = signal<Theme>(stored('chronik.theme', 'system'));
const darkScheme = matchMedia('(prefers-color-scheme: dark)');
/** Whether the system theme is dark, for canvases, which do not follow the style sheet. */
export const isSystemDark = signal(darkScheme.matches);
darkScheme.addEventListener('change', ({ matches }) => (isSystemDark.value = matches));
/** How times are shown: in the browser's zone or in UTC. The other one is in the tooltip. */
export const timeZone = signal<'local' | 'utc'>(stored('chronik.time-zone', 'local'));

/** The name of the zone in which times are shown, and in which the server must read those of a query. */
export const zoneName = computed(() => {
  const local: string | undefined = Intl.DateTimeFormat().resolvedOptions().timeZone;
  return timeZone.value === 'utc' || local === undefined || local === 'Etc/Unknown' ? 'UTC' : local;
});

effect(() => {
  store('chronik.theme', theme.value);
  document.documentElement.dataset['theme'] = theme.value;
});
effect(() => store('chronik.time-zone', timeZone.value));
