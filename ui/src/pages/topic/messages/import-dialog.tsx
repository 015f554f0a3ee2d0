import { useRef, useState } from 'preact/hooks';
import { Button, Dialog, Notice, toast } from '../../../components/index.ts';
import { formatBytes, formatCounted } from '../../../format.ts';
import { isUnanswered, newRequestId, RequestError, request, send, withQuery } from '../../../request.ts';
import { inFormWords, queryOf, type Reading, ReadingFields, USUAL } from './import-reading.tsx';
import { topicPath } from './types.ts';

interface Checked {
  readonly count?: number;
  readonly columns?: readonly string[];
  readonly notes?: readonly string[];
  readonly warnings?: readonly string[];
  readonly error?: Error;
}

const UNSURE =
  'No response came, so some or all records may have been stored. Look for them before you import the file again.';

/** The chosen file, which the server checks whenever it or its reading changes. */
function useCheckedFile(topic: string) {
  const [file, setFile] = useState<File>();
  const [checked, setChecked] = useState<Checked>({});
  const [isBusy, setBusy] = useState(false);
  const path = `${topicPath(topic)}/records`;

  const [reading, setReading] = useState(USUAL);
  const [columns, setColumns] = useState<readonly string[]>([]);
  const [hasSchema, setHasSchema] = useState(false);
  /** Counts the checks, so that only the newest one is shown. */
  const checks = useRef(0);

  const post = async <Answer,>(data: File, how: Reading, more: object): Promise<Answer> => {
    const content = { type: `text/plain; charset=${how.encoding}`, data };
    return (await send(withQuery(path, { ...queryOf(how), ...more }), { method: 'POST', content })).json();
  };
  const check = async (chosen: File | undefined, how: Reading): Promise<void> => {
    setFile(chosen);
    setReading(how);
    setChecked({});
    const own = ++checks.current;
    setBusy(chosen !== undefined);
    if (chosen === undefined) return;
    const result = await post<Checked>(chosen, how, { dryRun: 'true' }).catch(
      (error: Error): Checked => ({ ...(error instanceof RequestError && error.answer), error }),
    );
    if (own !== checks.current) return;
    setChecked(result);
    if (result.columns !== undefined) setColumns(result.columns);
    setBusy(false);
  };
  const choose = async (chosen: File | undefined): Promise<void> => {
    setColumns([]);
    setFile(undefined);
    setChecked({});
    const own = ++checks.current;
    try {
      const samples = await request<{ key?: string; value?: string }>(`${topicPath(topic)}/samples`);
      if (own !== checks.current) return;
      const useSchemas = (samples.key ?? samples.value) !== undefined;
      setHasSchema(useSchemas);
      await check(chosen, { ...USUAL, useSchemas, format: /\.[ct]sv$/i.test(chosen?.name ?? '') ? 'csv' : 'records' });
    } catch (error) {
      setChecked({ error: error as Error });
    }
  };
  return { file, reading, columns, hasSchema, checked, setChecked, isBusy, setBusy, post, check, choose };
}

/** Sends the records of a file. */
export function ImportDialog({ topic, onSent, onClose }: { topic: string; onSent: () => void; onClose: () => void }) {
  const { file, reading, columns, hasSchema, checked, setChecked, isBusy, setBusy, post, check, choose } =
    useCheckedFile(topic);
  /** The id of the request that is being sent. */
  const sending = useRef<string | undefined>(undefined);
  const isClosed = useRef(false);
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
            <code>{'{"key":"k1","value":{"total":5},"headers":{"source":"web"}}'}</code>. An export in JSON can be
            imported again.
          </p>
        </div>
        {file !== undefined && sending.current === undefined && (
          <ReadingFields
            reading={reading}
            columns={columns}
            hasSchema={hasSchema}
            onChange={(how) => void check(file, how)}
          />
        )}
        {checked.error !== undefined && <Notice tone="bad">{inFormWords(checked.error.message)}</Notice>}
        {checked.count !== undefined && file !== undefined && (
          <Notice>
            {formatCounted(checked.count, 'record')}, {formatBytes(file.size)}
            {checked.notes?.map((note) => (
              <div key={note}>{note}</div>
            ))}
          </Notice>
        )}
        {checked.warnings?.map((warning) => (
          <Notice key={warning} tone="warn">
            {inFormWords(warning)}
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
