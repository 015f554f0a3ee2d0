import { useRef, useState } from 'preact/hooks';
import { Button, Dialog, Field, Notice, Select, toast } from '../../../components/index.ts';
import { formatBytes, formatCounted } from '../../../format.ts';
import { isUnanswered, newRequestId, request, send, withQuery } from '../../../request.ts';
import { topicPath } from './types.ts';
import { isFiltered, type View, viewQuery } from './view.ts';

const FORMATS = [
  ['ndjson', 'JSON, one record a line'],
  ['json', 'JSON, one array'],
  ['csv', 'CSV, for spreadsheets'],
] as const;

/** Saves the records that the tab shows, and more of them. */
export function ExportDialog({
  topic,
  view,
  hasGaps,
  onClose,
}: {
  topic: string;
  view: View;
  hasGaps: boolean;
  onClose: () => void;
}) {
  const [format, setFormat] = useState<(typeof FORMATS)[number][0]>('ndjson');
  const [limit, setLimit] = useState('');
  const isValid = /^([1-9]\d*)?$/.test(limit);
  const which = ['newest', 'live'].includes(view.start) ? 'newest' : 'first';
  const path = withQuery(`${topicPath(topic)}/records/export`, { ...viewQuery(view), format, limit });
  return (
    <Dialog title={`Export records of ${topic}`} onClose={onClose}>
      <div class="form">
        <Select label="Format" value={format} options={FORMATS} onChange={setFormat} />
        <Field
          label="Records, at most"
          type="number"
          value={limit}
          onInput={setLimit}
          placeholder="all"
          error={isValid ? undefined : 'Enter a whole number from 1 on, or nothing for all records.'}
          hint={`${limit === '' ? 'All' : `The ${which}`} records ${isFiltered(view) ? 'that match the filter' : 'of this tab'}. The file begins with the oldest, so that an import keeps their order.`}
        />
        {hasGaps && (
          <Notice tone="warn">
            A file would lack the partitions that cannot be read. To export the others, name them under Partitions.
          </Notice>
        )}
        <footer>
          <Button onClick={onClose}>Cancel</Button>
          {!hasGaps && isValid && (
            <a class="button primary" href={path} download="" onClick={onClose}>
              Download
            </a>
          )}
        </footer>
      </div>
    </Dialog>
  );
}

interface Checked {
  readonly count?: number;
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

  const post = async <Answer,>(data: File, query: string): Promise<Answer> => {
    const content = { type: 'application/x-ndjson', data };
    return (await send(`${path}${query}`, { method: 'POST', content })).json();
  };
  const choose = async (chosen: File | undefined): Promise<void> => {
    setFile(chosen);
    setChecked({});
    if (chosen === undefined) return;
    setBusy(true);
    await post<Checked>(chosen, '?dryRun=true').then(setChecked, (error: Error) => setChecked({ error }));
    setBusy(false);
  };
  const submit = async (): Promise<void> => {
    if (sending.current !== undefined) return;
    setBusy(true);
    sending.current = newRequestId();
    try {
      const { offsets } = await post<{ offsets: unknown[] }>(file!, `?id=${sending.current}`);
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
          <label for="import-file">File with one record a line</label>
          <input
            id="import-file"
            type="file"
            disabled={isBusy}
            accept=".ndjson,.jsonl,.json,.txt"
            onChange={(event) => void choose(event.currentTarget.files?.[0])}
          />
          <p class="hint">
            Such as <code>{'{"key":"k1","value":{"total":5},"headers":{"source":"web"}}'}</code>. An export can be
            imported again.
          </p>
        </div>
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
