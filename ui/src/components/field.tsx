import type { ComponentChildren } from 'preact';
import { useId } from 'preact/hooks';

interface FieldProps {
  readonly label: string;
  readonly value: string;
  readonly onInput: (value: string) => void;
  readonly hint?: ComponentChildren;
  readonly error?: string | undefined;
  readonly type?: 'text' | 'number' | 'datetime-local' | 'password';
  readonly placeholder?: string;
  /** Makes the field a text area with this many rows. */
  readonly rows?: number;
  /** In a text area, only Shift+Enter begins a new line. */
  readonly isOneLine?: boolean;
  /** For code and data. */
  readonly isCode?: boolean;
}

/** A labelled input, with its explanation and error where screen readers find them. */
export function Field({
  label,
  value,
  onInput,
  hint,
  error,
  type = 'text',
  placeholder,
  rows,
  isOneLine,
  isCode,
}: FieldProps) {
  const id = useId();
  const shared = {
    id,
    value,
    placeholder,
    class: isCode ? 'code' : '',
    'aria-invalid': error !== undefined,
    'aria-describedby': hint === undefined && error === undefined ? undefined : `${id}-more`,
    spellcheck: false,
    autocomplete: 'off',
    onInput: (event: Event) => onInput((event.currentTarget as HTMLInputElement).value),
  } as const;
  const onKeyDown = (event: KeyboardEvent): void => {
    if (isOneLine && event.key === 'Enter' && !event.shiftKey && !event.isComposing) event.preventDefault();
  };
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {rows === undefined ? (
        <input {...shared} type={type as 'text'} />
      ) : (
        <textarea rows={rows} onKeyDown={onKeyDown} {...shared} />
      )}
      {(error ?? hint) !== undefined && (
        <p id={`${id}-more`} class={error === undefined ? 'hint' : 'hint bad'}>
          {error ?? hint}
        </p>
      )}
    </div>
  );
}

interface SelectProps<Value extends string> {
  readonly label: string;
  readonly value: Value;
  readonly options: readonly (readonly [value: Value, text: string])[];
  readonly onChange: (value: Value) => void;
}

export function Select<Value extends string>({ label, value, options, onChange }: SelectProps<Value>) {
  const id = useId();
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <select id={id} value={value} onChange={(event) => onChange(event.currentTarget.value as Value)}>
        {options.map(([each, text]) => (
          <option key={each} value={each}>
            {text}
          </option>
        ))}
      </select>
    </div>
  );
}

export function Checkbox(props: { label: ComponentChildren; checked: boolean; onChange: (checked: boolean) => void }) {
  return (
    <label class="checkbox">
      <input
        type="checkbox"
        checked={props.checked}
        onChange={(event) => props.onChange(event.currentTarget.checked)}
      />
      {props.label}
    </label>
  );
}

/** Filters a list while the user types. */
export function SearchBox({
  label,
  value,
  onInput,
}: {
  label: string;
  value: string;
  onInput: (value: string) => void;
}) {
  return (
    <input
      type="search"
      aria-label={label}
      placeholder={label}
      value={value}
      onInput={(event) => onInput(event.currentTarget.value)}
    />
  );
}
