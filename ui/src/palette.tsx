import { useEffect, useId, useRef, useState } from 'preact/hooks';
import { Icon } from './icons.tsx';
import { useSettled } from './load.ts';
import { go } from './navigation.ts';
import { offeredPages } from './pages/index.ts';
import { request, withQuery } from './request.ts';

interface Destination {
  readonly kind: string;
  readonly title: string;
  readonly path: readonly string[];
}

const EACH_MAX = 8;

/** Finds topics and groups whose names contain the words. A failed request gives no results of its kind. */
async function find(filter: string, signal: AbortSignal): Promise<readonly Destination[]> {
  const ask = async (kind: 'topics' | 'groups', nameOf: string): Promise<readonly Destination[]> => {
    const path = withQuery(`_api/${kind}`, { filter, limit: EACH_MAX, internal: kind === 'topics' ? true : undefined });
    const answer = await request<Readonly<Record<string, readonly Readonly<Record<string, string>>[]>>>(path, {
      signal,
    });
    return (answer[kind] ?? []).map((each) => {
      const name = each[nameOf] ?? each['id'] ?? '';
      return { kind, title: name, path: [kind, name] };
    });
  };
  const found = await Promise.allSettled([ask('topics', 'name'), ask('groups', 'group')]);
  return found.flatMap((each) => (each.status === 'fulfilled' ? each.value : []));
}

/** Jumps to a page, a topic or a group. Opened with Ctrl+K. */
export function Palette({ onClose }: { onClose: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const id = useId();
  const [text, setText] = useState('');
  const [found, setFound] = useState<readonly Destination[]>([]);
  const [chosen, setChosen] = useState(0);
  const settled = useSettled(text.trim(), 120);

  useEffect(() => dialog.current!.showModal(), []);
  useEffect(() => {
    const controller = new AbortController();
    find(settled, controller.signal).then(
      (destinations) => {
        if (!controller.signal.aborted) setFound(destinations);
      },
      () => {},
    );
    return () => controller.abort();
  }, [settled]);

  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  // Results may belong to earlier input, and a fast typist must not land on them.
  const matches = ({ title }: { readonly title: string }): boolean =>
    words.every((word) => title.toLowerCase().includes(word));
  const matching = offeredPages()
    .filter(matches)
    .map(({ path, title }): Destination => ({ kind: 'page', title, path: [path] }));
  const places = found.filter(matches);
  const all = words.length === 0 ? [...matching, ...places] : [...places, ...matching];
  const at = Math.min(chosen, all.length - 1);

  const open = (destination: Destination | undefined): void => {
    if (destination === undefined) return;
    dialog.current!.close();
    go(destination.path);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (event.key === 'Enter') open(all[at]);
    else if (step !== undefined && all.length > 0) setChosen((at + step + all.length) % all.length);
    else return;
    event.preventDefault();
  };
  useEffect(() => document.getElementById(`${id}-${at}`)?.scrollIntoView({ block: 'nearest' }), [id, at]);

  return (
    <dialog
      ref={dialog}
      class="palette"
      aria-label="Go to"
      onClose={onClose}
      onKeyDown={onKeyDown}
      onClick={(event) => {
        // The backdrop belongs to the dialog.
        if (event.target === dialog.current) dialog.current!.close();
      }}
    >
      <input
        type="text"
        role="combobox"
        aria-label="Page, topic or group"
        placeholder="Page, topic or group"
        aria-expanded="true"
        aria-controls={id}
        aria-activedescendant={all.length === 0 ? undefined : `${id}-${at}`}
        autocomplete="off"
        spellcheck={false}
        value={text}
        onInput={(event) => {
          setText(event.currentTarget.value);
          setChosen(0);
        }}
      />
      <div id={id} role="listbox" aria-label="Places">
        {all.map((destination, index) => (
          <div
            key={destination.path.join('/')}
            id={`${id}-${index}`}
            role="option"
            tabIndex={-1}
            aria-selected={index === at}
            onMouseMove={() => setChosen(index)}
            onMouseUp={() => open(destination)}
          >
            <Icon name={destination.path[0]!} />
            <span>{destination.title}</span>
            <small>{destination.kind === 'page' ? '' : destination.kind.slice(0, -1)}</small>
          </div>
        ))}
      </div>
      {all.length === 0 && <p class="hint">Nothing has this name.</p>}
    </dialog>
  );
}
