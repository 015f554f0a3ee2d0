import {
  type AnswerNotes,
  Button,
  Caveats,
  Empty,
  ErrorNotice,
  Field,
  HeldQuery,
  Notice,
} from '../../components/index.ts';
import { useLoad } from '../../load.ts';
import { place, setQuery } from '../../navigation.ts';
import { withQuery } from '../../request.ts';
import { submitQuery, typedText } from '../../typed-text.ts';
import { RecordDetail } from './messages/record-detail.tsx';
import { RecordTable } from './messages/record-table.tsx';
import { keyOf, PREVIEW_LENGTH, type RecordRow, topicPath } from './messages/types.ts';
import { useColumns } from './messages/use-columns.ts';
import { readOpen } from './messages/view.ts';

const HISTORY_LIMIT = 200;

interface History extends AnswerNotes {
  readonly records: readonly RecordRow[];
  readonly hasMore: boolean;
}

/** The current value of one key, beside its history. */
export function Keys({ topic }: { topic: string }) {
  const key = place.value.query.get('key');
  const [text, setText] = typedText('key', key ?? '');
  return (
    <>
      <form
        class="messages-bar key-form"
        onSubmit={(event) => {
          event.preventDefault();
          submitQuery({ key: text, partition: null, offset: null });
        }}
      >
        <Field label="Key" value={text} placeholder='42, ada or {"shop":7,"item":"tea"}' onInput={setText} />
        <Button kind="primary" type="submit">
          Look up
        </Button>
      </form>
      {key === null ? (
        <Empty>Enter a key to see its current value and its history.</Empty>
      ) : place.value.isHeld ? (
        <HeldQuery />
      ) : (
        <KeyHistory key={key} topic={topic} asked={key} />
      )}
    </>
  );
}

function KeyHistory({ topic, asked }: { topic: string; asked: string }) {
  const columns = useColumns({ topic });
  const query = { key: asked, values: 'text', limit: HISTORY_LIMIT, maxLength: PREVIEW_LENGTH.fields };
  const { data, error, isLoading, reload } = useLoad<History>(withQuery(`${topicPath(topic)}/key/history`, query));
  if (error !== undefined) return <ErrorNotice error={error} onRetry={reload} />;
  if (data === undefined) return <Empty>Looking for the key…</Empty>;
  const [newest] = data.records;
  const open = readOpen();
  return (
    <>
      <Caveats of={data} />
      <div class="messages-line">
        <div class="message-state">
          <Button onClick={reload} isBusy={isLoading}>
            Refresh
          </Button>
          {newest?.value != null && <span>The first record has the current value.</span>}
          {data.hasMore && <span>Older records are left out.</span>}
        </div>
      </div>
      {newest?.value === null && <Notice>This key was deleted: its newest record is a tombstone.</Notice>}
      {newest === undefined ? (
        <Empty>No record has this key.</Empty>
      ) : (
        <div class={open === undefined ? 'messages of-key' : 'messages of-key open'}>
          <RecordTable
            records={data.records}
            open={open && keyOf(open)}
            onOpen={({ partition, offset }) => setQuery({ partition, offset })}
            onEnd={nothing}
            onTop={nothing}
            earlierCount={0}
            isStale={isLoading}
            searched=""
            columns={columns.names}
            held={[]}
          />
          {open !== undefined && (
            <RecordDetail topic={topic} {...open} onColumn={columns.toggle} onSendAgain={undefined} />
          )}
        </div>
      )}
    </>
  );
}

const nothing = (): void => {};
