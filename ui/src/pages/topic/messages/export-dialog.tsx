import { useEffect, useMemo, useState } from 'preact/hooks';
import { Button, Dialog, ErrorNotice, Field, Notice, Select } from '../../../components/index.ts';
import { send, withQuery } from '../../../request.ts';
import { saveFile } from '../../../save-file.ts';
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
  const path = withQuery(`${topicPath(topic)}/records/export`, { ...viewQuery(view), format });
  const [outcome, setOutcome] = useState<Error | 'asking'>();
  const closed = useMemo(() => new AbortController(), []);
  useEffect(() => () => closed.abort(), []);
  const download = async (): Promise<void> => {
    setOutcome('asking');
    try {
      // The browser saves a file of any size by itself, but would not show why the server refuses it.
      await (await send(withQuery(path, { limit: 1 }), { signal: closed.signal })).blob();
      saveFile(withQuery(path, { limit }));
      onClose();
    } catch (error) {
      setOutcome(error as Error);
    }
  };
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
        {outcome instanceof Error && <ErrorNotice error={outcome} />}
        <footer>
          <Button onClick={onClose}>Cancel</Button>
          <Button kind="primary" disabled={hasGaps || !isValid} isBusy={outcome === 'asking'} onClick={download}>
            Download
          </Button>
        </footer>
      </div>
    </Dialog>
  );
}
