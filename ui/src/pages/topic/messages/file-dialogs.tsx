import { useState } from 'preact/hooks';
import { Button, Dialog, Field, Notice, Select, toast } from '../../../components/index.ts';
import { formatBytes, formatCounted } from '../../../format.ts';
import { send, withQuery } from '../../../request.ts';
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
  const [limit, setLimit] = useState('10000');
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
          hint={`${isFiltered(view) ? 'The records that match the filter' : 'The records of this tab'}, in the order shown.`}
        />
        {hasGaps && (
          <Notice tone="warn">
            A file would lack the partitions that cannot be read. To export the others, name them under Partitions.
          </Notice>
        )}
        <footer>
          <Button onClick={onClose}>Cancel</Button>
          {!hasGaps && (
            <a class="button primary" href={path} download onClick={onClose}>
              Download
            </a>
          )}
        </footer>
      </div>
    </Dialog>
  );
}

/** Sends the records of a file. */
export function ImportDialog({ topic, onSent, onClose }: { topic: string; onSent: () => void; onClose: () => void }) {
  const [file, setFile] = useState<File>();
  const [checked, setChecked] = useState<{ readonly count?: number; readonly error?: Error }>({});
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
    await post<{ count: number }>(chosen, '?check=true').then(setChecked, (error: Error) => setChecked({ error }));
    setBusy(false);
  };
  const submit = async (): Promise<void> => {
    setBusy(true);
    try {
      const { offsets } = await post<{ offsets: unknown[] }>(file!, '');
      toast(`Sent ${formatCounted(offsets.length, 'record')}`);
      onClose();
      onSent();
    } catch (error) {
      setChecked({ error: error as Error });
      setBusy(false);
    }
  };
  return (
    <Dialog title={`Import records into ${topic}`} onClose={onClose}>
      <div class="form">
        <div class="field">
          <label for="import-file">File with one record a line</label>
          <input
            id="import-file"
            type="file"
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
        <footer>
          <Button onClick={onClose}>Cancel</Button>
          <Button kind="primary" disabled={checked.count === undefined} isBusy={isBusy} onClick={submit}>
            Send {checked.count === undefined ? 'records' : formatCounted(checked.count, 'record')}
          </Button>
        </footer>
      </div>
    </Dialog>
  );
}
