import { useEffect, useMemo, useState } from 'preact/hooks';
import { Dialog, ErrorNotice, Select } from '../../components/index.ts';
import { request } from '../../request.ts';
import { contentOf, hasLongTexts, usualColumns } from './hit-fields.ts';
import { HitTable } from './hit-table.tsx';
import { type Hit, placeOf, type RecordPlace } from './use-search.ts';

const COUNTS = ['10', '50', '200'].map((count) => [count, count] as const);

/** The records of a topic before and after one of them. */
export function AroundDialog({ record, onClose }: { record: RecordPlace; onClose: () => void }) {
  const id = `${record.topic}-${record.partition}-${record.offset}`;
  const [same, setSame] = useState('');
  const [count, setCount] = useState(COUNTS[0]![0]);
  const [answer, setAnswer] = useState<readonly Hit[] | Error>();
  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    const body = { ...record, count: Number(count), same: same ? [same] : [], values: 'text' };
    request<{ hits: Hit[] }>('_api/search/around', { method: 'POST', body, signal }).then(
      ({ hits }) => setAnswer(hits),
      (error: Error) => signal.aborted || setAnswer(error),
    );
    return () => controller.abort();
  }, [id, same, count]);
  useEffect(() => document.querySelector('dialog [aria-current]')?.scrollIntoView({ block: 'center' }), [answer]);
  const hit = Array.isArray(answer) ? answer.find((each: Hit) => placeOf(each) === id) : undefined;
  const fields = [...(hit === undefined ? [] : contentOf(hit).fields)].filter(
    ([name, { leaves }]) => leaves.length === 1 && !hasLongTexts([hit], name),
  );
  const columns = useMemo(() => usualColumns(Array.isArray(answer) ? answer : []), [answer]);
  return (
    <Dialog title={`Around this record of ${record.topic}`} onClose={onClose} isWide>
      <div class="row">
        <Select
          label="With the same"
          value={same}
          options={[['', 'topic'], ...fields.map(([name]) => [name, name] as const)]}
          onChange={setSame}
        />
        <Select label="Records on each side" value={count} options={COUNTS} onChange={setCount} />
      </div>
      {answer instanceof Error && <ErrorNotice error={answer} />}
      {Array.isArray(answer) && (
        <div class="around">
          <HitTable hits={answer} columns={columns} showsAll={columns.every((name) => name === 'key')} current={id} />
        </div>
      )}
    </Dialog>
  );
}
