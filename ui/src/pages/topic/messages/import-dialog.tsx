import { useRef, useState } from 'preact/hooks';
import { Button, Checkbox, Dialog, Field, Notice, Select, toast } from '../../../components/index.ts';
import { formatBytes, formatCounted } from '../../../format.ts';
import { isUnanswered, newRequestId, request, send, withQuery } from '../../../request.ts';
import { topicPath } from './types.ts';

const FORMATS = [
  ['records', 'JSON records, as an export has them'],
  ['values', 'JSON values, in lines or an array'],
  ['csv', 'CSV, with a heading'],
] as const;
const DECIMALS = [
  ['', 'Only plain ones, such as 1234.5'],
  ['.', 'Decimal point: 1,234.5'],
  [',', 'Decimal comma: 1.234,5'],
] as const;
const ENCODINGS = [
  ['utf-8', 'UTF-8 or UTF-16'],
  ['windows-1252', 'Western European (Windows)'],
  ['windows-1250', 'Central European (Windows)'],
  ['macintosh', 'Western European (Mac)'],
] as const;

/** How a file is read. An empty text means the default. */
interface Reading {
  readonly format: string;
  readonly key: string;
  readonly decimal: string;
  readonly heading: string;
  readonly encoding: string;
  readonly repartition: boolean;
}

const USUAL: Reading = { format: 'records', key: '', decimal: '', heading: '', encoding: 'utf-8', repartition: false };

interface Checked {
  readonly count?: number;
  readonly columns?: readonly string[];
  readonly warnings?: readonly string[];
  readonly error?: Error;
}

const UNSURE =
  'No response came, so some or all records may have been stored. Look for them before you import the file again.';

/** Sends the records of a file. */
export function ImportDialog({ topic, onSent, onClose }: { topic: string; onSent: () => void; onClose: () => void }) {
  const [file, setFile] = useState<File>();
  const [checked, setChecked] = useState<Checked>({});
  /** The id of the request that is being sent. */
  const sending = useRef<string | undefined>(undefined);
  const isClosed = useRef(false);
  const [isBusy, setBusy] = useState(false);
  const path = `${topicPath(topic)}/records`;

  const [reading, setReading] = useState(USUAL);
  const [columns, setColumns] = useState<readonly string[]>([]);
  /** Counts the checks, so that only the newest one is shown. */
  const checks = useRef(0);

  const post = async <Answer,>(
    data: File,
    { encoding, format, repartition, ...csv }: Reading,
    more: object,
  ): Promise<Answer> => {
    const content = { type: `text/plain; charset=${encoding}`, data };
    const query = { format, ...(format === 'csv' && csv), ...(format === 'records' && { repartition }), ...more };
    return (await send(withQuery(path, query), { method: 'POST', content })).json();
  };
  const check = async (chosen: File | undefined, how: Reading): Promise<void> => {
    setFile(chosen);
    setReading(how);
    setChecked({});
    const own = ++checks.current;
    setBusy(chosen !== undefined);
    if (chosen === undefined) return;
    const result = await post<Checked>(chosen, how, { dryRun: 'true' }).catch((error: Error): Checked => ({ error }));
    if (own !== checks.current) return;
    setChecked(result);
    if (result.columns !== undefined) setColumns(result.columns);
    setBusy(false);
  };
  const choose = (chosen: File | undefined): Promise<void> => {
    setColumns([]);
    return check(chosen, { ...USUAL, format: /\.[ct]sv$/i.test(chosen?.name ?? '') ? 'csv' : 'records' });
  };
  const submit = async (): Promise<void> => {
    if (sending.current !== undefined) return;
    setBusy(true);
    sending.current = newRequestId();
    try {
      const { offsets } = await post<{ offsets: unknown[] }>(file!, reading, { id: sending.current });
      toast(`Sent ${formatCounted(offsets.length, 'record')}`);
      if (!isClosed.current) onClose();
    } catch (failure) {
      const error = isUnanswered(failure) ? new Error(UNSURE) : (failure as Error);
      if (isClosed.current) toast(`The import has stopped: ${error.message}`);
      setChecked({ error });
      setBusy(false);
    }
    sending.current = undefined;
    onSent();
  };
  /** The response to the import then says how far it has come. */
  const stop = (): void => {
    request(`${topicPath(topic)}/sends/${sending.current}`, { method: 'DELETE' }).catch((error: Error) =>
      toast(`The import cannot be stopped: ${error.message}`),
    );
  };
  const close = (): void => {
    isClosed.current = true;
    if (sending.current !== undefined) stop();
    onClose();
  };
  return (
    <Dialog title={`Import records into ${topic}`} onClose={close}>
      <div class="form">
        <div class="field">
          <label for="import-file">File with JSON or CSV</label>
          <input
            id="import-file"
            type="file"
            disabled={isBusy}
            accept=".ndjson,.jsonl,.json,.txt,.csv,.tsv"
            onChange={(event) => void choose(event.currentTarget.files?.[0])}
          />
          <p class="hint">
            A row of CSV becomes a JSON object. A record looks like{' '}
            <code>{'{"key":"k1","value":{"total":5},"headers":{"source":"web"}}'}</code>. An export can be imported
            again.
          </p>
        </div>
        {file !== undefined && sending.current === undefined && (
          <ReadingFields reading={reading} columns={columns} onChange={(how) => void check(file, how)} />
        )}
        {checked.error !== undefined && <Notice tone="bad">{checked.error.message}</Notice>}
        {checked.count !== undefined && file !== undefined && (
          <Notice>
            {formatCounted(checked.count, 'record')}, {formatBytes(file.size)}
          </Notice>
        )}
        {checked.warnings?.map((warning) => (
          <Notice key={warning} tone="warn">
            {warning}
          </Notice>
        ))}
        <footer>
          <Button onClick={() => (sending.current === undefined ? close() : stop())}>Cancel</Button>
          <Button kind="primary" disabled={checked.count === undefined} isBusy={isBusy} onClick={submit}>
            Send {checked.count === undefined ? 'records' : formatCounted(checked.count, 'record')}
          </Button>
        </footer>
      </div>
    </Dialog>
  );
}

function ReadingFields({
  reading,
  columns,
  onChange,
}: {
  reading: Reading;
  columns: readonly string[];
  onChange: (reading: Reading) => void;
}) {
  const setter = (name: keyof Reading) => (value: string) => onChange({ ...reading, [name]: value });
  const keys = ['', ...columns].map((name) => [name, name === '' ? 'No key' : name] as const);
  return (
    <>
      <Select label="Content" value={reading.format} options={FORMATS} onChange={setter('format')} />
      {reading.format === 'records' && (
        <Checkbox
          label="Repartition: choose the partitions by key, instead of those in the file"
          checked={reading.repartition}
          onChange={(repartition) => onChange({ ...reading, repartition })}
        />
      )}
      {reading.format === 'csv' && (
        <>
          <Select label="Key column" value={reading.key} options={keys} onChange={setter('key')} />
          <Select label="Numbers" value={reading.decimal} options={DECIMALS} onChange={setter('decimal')} />
          <Select label="Encoding" value={reading.encoding} options={ENCODINGS} onChange={setter('encoding')} />
          <Field
            label="Line of the heading"
            type="number"
            value={reading.heading}
            onInput={setter('heading')}
            placeholder="detected"
          />
        </>
      )}
    </>
  );
}
