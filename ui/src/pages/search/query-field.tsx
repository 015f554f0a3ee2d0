import { useId, useRef, useState } from 'preact/hooks';

interface QueryFieldProps {
  readonly value: string;
  readonly onInput: (value: string) => void;
  readonly onSubmit: () => void;
  /** Names of fields that can be searched. */
  readonly fields: readonly string[];
}

const SHOWN_MAX = 8;

/** The text before the cursor that could be the start of a field name. */
function beginning(text: string): string {
  return /(?:^|[\s(+-])([\p{L}_@][\p{L}\p{N}_.@-]*)$/u.exec(text)?.[1] ?? '';
}

/** The search text, with names of fields to choose from. */
export function QueryField({ value, onInput, onSubmit, fields }: QueryFieldProps) {
  const id = useId();
  const input = useRef<HTMLInputElement>(null);
  const [typed, setTyped] = useState('');
  const [chosen, setChosen] = useState(-1);
  const offered =
    typed === ''
      ? []
      : fields
          .filter((field) => field !== typed && field.toLowerCase().includes(typed.toLowerCase()))
          .slice(0, SHOWN_MAX);

  const close = (): void => {
    setTyped('');
    setChosen(-1);
  };
  const take = (field: string): void => {
    const element = input.current!;
    const end = element.selectionStart ?? value.length;
    const start = end - typed.length;
    onInput(`${value.slice(0, start)}${field}:${value.slice(end)}`);
    close();
    element.focus();
    const cursor = start + field.length + 1;
    requestAnimationFrame(() => element.setSelectionRange(cursor, cursor));
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === 'Enter') {
      event.preventDefault();
      if (chosen >= 0 && offered[chosen] !== undefined) take(offered[chosen]);
      else {
        close();
        onSubmit();
      }
    } else if (event.key === 'Escape') close();
    else if (offered.length > 0 && (event.key === 'ArrowDown' || event.key === 'ArrowUp')) {
      event.preventDefault();
      const step = event.key === 'ArrowDown' ? 1 : -1;
      setChosen((before) => (before + step + offered.length + (before < 0 && step < 0 ? 1 : 0)) % offered.length);
    }
  };
  return (
    <div class="query-field">
      <input
        ref={input}
        type="text"
        value={value}
        placeholder="Words, or field:value"
        aria-label="Search text"
        role="combobox"
        aria-expanded={offered.length > 0}
        aria-controls={`${id}-fields`}
        aria-autocomplete="list"
        aria-activedescendant={chosen >= 0 ? `${id}-${chosen}` : undefined}
        spellcheck={false}
        autocomplete="off"
        onInput={(event) => {
          const { value: text, selectionStart } = event.currentTarget;
          onInput(text);
          setTyped(beginning(text.slice(0, selectionStart ?? text.length)));
          setChosen(-1);
        }}
        onKeyDown={onKeyDown}
        onBlur={close}
      />
      <div id={`${id}-fields`} role="listbox" aria-label="Fields" hidden={offered.length === 0}>
        {offered.map((field, index) => (
          <div
            key={field}
            id={`${id}-${index}`}
            role="option"
            tabIndex={-1}
            aria-selected={index === chosen}
            // Mouse down fires before the input loses the focus.
            onMouseDown={(event) => {
              event.preventDefault();
              take(field);
            }}
          >
            {field}
          </div>
        ))}
      </div>
    </div>
  );
}
