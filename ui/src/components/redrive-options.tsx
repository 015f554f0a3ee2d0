import { useState } from 'preact/hooks';
import { useSettled } from '../load.ts';
import { Checkbox, Field } from './field.tsx';

/** The fields of a dialog that sends dead letters back, and the query that they stand for. */
export function useRedriveOptions() {
  const [unchecked, setUnchecked] = useState(false);
  const [to, setTo] = useState('');
  const [skip, setSkip] = useState('');
  const query = useSettled(String(new URLSearchParams({ ...(to && { to }), ...(skip && { skip }) })));
  const fields = (
    <>
      <Checkbox
        label="Also send unchecked copies, whose originals are gone"
        checked={unchecked}
        onChange={setUnchecked}
      />
      <Field
        label="Allowed topics"
        value={to}
        onInput={setTo}
        hint="With commas. Needed for letters whose topic nothing but their headers confirms."
      />
      <Field
        label="Skipped topics"
        value={skip}
        onInput={setSkip}
        hint="Their letters are left out, also by later runs."
      />
    </>
  );
  return { fields, query: `unchecked=${unchecked}${query && `&${query}`}` };
}
