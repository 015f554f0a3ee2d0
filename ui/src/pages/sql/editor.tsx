import type { RefObject } from 'preact';
import { useId, useState } from 'preact/hooks';
import { completions, type UsedTables, wordBefore } from './complete.ts';

interface EditorProps {
  readonly field: RefObject<HTMLTextAreaElement | null>;
  readonly value: string;
  readonly onInput: (value: string) => void;
  readonly onRun: () => void;
  readonly tables: readonly string[];
  readonly columns: UsedTables;
}

/** Writes text at the cursor so that it can be undone. */
export function insertText(field: HTMLTextAreaElement, text: string, replaced = 0): void {
  field.focus();
  const end = field.selectionStart;
  if (replaced > 0) field.setSelectionRange(end - replaced, end);
  // execCommand is deprecated, but nothing else preserves the browser's undo history.
  if (document.execCommand('insertText', false, text)) return;
  field.setRangeText(text, field.selectionStart, field.selectionEnd, 'end');
  field.dispatchEvent(new Event('input', { bubbles: true }));
}

const ROWS_MIN = 5;
const ROWS_MAX = 18;

/** A SQL field that completes names and keywords. Lines do not wrap, so that text positions map to screen positions. */
export function Editor({ field, value, onInput, onRun, tables, columns }: EditorProps) {
  const id = useId();
  const [cursor, setCursor] = useState(-1);
  const [chosen, setChosen] = useState(-1);
  const word = cursor < 0 ? '' : wordBefore(value, cursor);
  const found = word === '' ? [] : completions(word, value, tables, columns);

  const close = (): void => {
    setCursor(-1);
    setChosen(-1);
  };
  const accept = (text: string): void => {
    insertText(field.current!, text, word.length);
    close();
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) {
      event.preventDefault();
      close();
      onRun();
      return;
    }
    if (found.length === 0) return;
    if (event.key === 'ArrowDown' || event.key === 'ArrowUp') {
      const step = event.key === 'ArrowDown' ? 1 : -1;
      setChosen((before) => (before + step + found.length + (before < 0 && step < 0 ? 1 : 0)) % found.length);
    } else if (event.key === 'Tab' && !event.shiftKey) accept(found[Math.max(0, chosen)]!.text);
    else if (event.key === 'Enter' && chosen >= 0) accept(found[chosen]!.text);
    else if (event.key === 'Escape') close();
    else return;
    event.preventDefault();
  };

  const before = value.slice(0, Math.max(0, cursor - word.length)).split('\n');
  const element = field.current;
  const place = {
    left: `calc(0.7rem + ${before.at(-1)!.length}ch - ${element?.scrollLeft ?? 0}px)`,
    top: `calc(0.5rem + ${before.length} * var(--line-height) - ${element?.scrollTop ?? 0}px)`,
  };
  return (
    <div class="sql-editor">
      <textarea
        ref={field}
        class="code"
        aria-label="Query"
        aria-autocomplete="list"
        aria-controls={found.length > 0 ? id : undefined}
        aria-activedescendant={chosen >= 0 && found.length > 0 ? `${id}-${chosen}` : undefined}
        rows={Math.min(ROWS_MAX, Math.max(ROWS_MIN, value.split('\n').length + 1))}
        spellcheck={false}
        autocomplete="off"
        autocapitalize="off"
        placeholder="select * from …"
        value={value}
        onInput={(event) => {
          onInput(event.currentTarget.value);
          setCursor(event.currentTarget.selectionStart);
          setChosen(-1);
        }}
        onKeyDown={onKeyDown}
        onClick={close}
        onBlur={close}
      />
      {found.length > 0 && (
        <div id={id} role="listbox" aria-label="Completions" class="completions" style={place}>
          {found.map(({ text, kind }, index) => (
            <div
              key={text}
              id={`${id}-${index}`}
              role="option"
              tabIndex={-1}
              aria-selected={index === chosen}
              // The field must keep the focus.
              onMouseDown={(event) => {
                event.preventDefault();
                accept(text);
              }}
            >
              <span>{text}</span> <small>{kind}</small>
            </div>
          ))}
        </div>
      )}
    </div>
  );
}
