import { useRef, useState } from 'preact/hooks';
import { Button, Checkbox, Dialog, Field } from '../../../components/index.ts';
import { COLUMNS_MAX, fieldNames } from './fields.ts';
import type { RecordRow } from './types.ts';
import type { Columns } from './use-columns.ts';

/** Records whose fields are offered. */
const SAMPLE_RECORDS = 200;
const OFFERED_MAX = 5_000;
const SHOWN_MAX = 200;

interface ColumnsDialogProps {
  readonly records: readonly RecordRow[];
  readonly columns: Columns;
  readonly onClose: () => void;
}

/** Chooses the fields that the list shows. Each change applies at once. */
export function ColumnsDialog({ records, columns, onClose }: ColumnsDialogProps) {
  // Fields are only appended, so that nothing moves under the pointer.
  const offered = useRef(new Set<string>()).current;
  for (const name of [...columns.names, ...fieldNames(records.slice(0, SAMPLE_RECORDS))])
    if (offered.size < OFFERED_MAX || columns.names.includes(name)) offered.add(name);
  const [typed, setTyped] = useState('');
  const wanted = typed.trim();
  const matching = [...offered].filter((name) => name.toLowerCase().includes(wanted.toLowerCase()));
  const isFull = columns.names.length >= COLUMNS_MAX;
  const names = wanted === '' || matching.length > 0 ? matching.slice(0, SHOWN_MAX) : [wanted];
  return (
    <Dialog title="Columns" onClose={onClose}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          if (wanted === '') return onClose();
          columns.toggle(names.length === 1 ? names[0]! : wanted);
          setTyped('');
        }}
      >
        <Field
          label="Field"
          value={typed}
          onInput={setTyped}
          placeholder="customer.country, key.id or headers.source"
          hint={
            isFull
              ? `The list has at most ${COLUMNS_MAX} fields as columns.`
              : 'Choose from the fields of the listed records, or type another name.'
          }
        />
        <ul class="column-choice" aria-label="Fields">
          {names.map((name) => (
            <li key={name}>
              <Checkbox label={name} checked={columns.names.includes(name)} onChange={() => columns.toggle(name)} />
            </li>
          ))}
        </ul>
        <footer>
          <Button disabled={columns.names.length === 0} onClick={() => columns.choose([])}>
            Remove all
          </Button>
          <Button kind="primary" onClick={onClose}>
            Done
          </Button>
        </footer>
      </form>
    </Dialog>
  );
}
