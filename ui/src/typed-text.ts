// Text that is typed but not submitted belongs to the entry in the browser's history, so that Back and Forward restore it.
import { signal } from '@preact/signals';
import { refresh } from './load.ts';
import { place, pushQuery, type Query } from './navigation.ts';

/** More than a browser's history has. */
const ENTRIES_MAX = 100;

const drafts = signal<ReadonlyMap<number, Readonly<Record<string, string>>>>(new Map());

/** The text of a form's field: what was typed, or else `submitted`, which is in the URL. */
export function typedText(name: string, submitted: string): readonly [text: string, setText: (text: string) => void] {
  const { entry } = place.value;
  const setText = (text: string): void => {
    const others = [...drafts.value].filter(([each]) => each !== entry).slice(-ENTRIES_MAX);
    drafts.value = new Map([...others, [entry, { ...drafts.value.get(entry), [name]: text }]]);
  };
  return [drafts.value.get(entry)?.[name] ?? submitted, setText];
}

/** Puts a form's texts into the URL. If they are there already, the page loads its data again. */
export function submitQuery(changes: Query): void {
  const { entry } = place.value;
  drafts.value = new Map([...drafts.value].filter(([each]) => each !== entry));
  pushQuery(changes, false);
  if (place.value.entry === entry) refresh();
}
