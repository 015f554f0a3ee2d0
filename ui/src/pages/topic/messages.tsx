import { useCallback, useEffect, useState } from 'preact/hooks';
import { Button, Caveats, Empty, ErrorNotice, HeldQuery, Notice } from '../../components/index.ts';
import { refresh } from '../../load.ts';
import { place, setQuery } from '../../navigation.ts';
import { PARTITIONS_ERROR, partitionList } from '../../partition-list.ts';
import { FixButton } from '../../query/fix-button.tsx';
import { isLikelyText, kindOf } from '../../query/syntax.ts';
import { RequestError } from '../../request.ts';
import { ColumnsDialog } from './messages/columns-dialog.tsx';
import { type Draft, draftOf, newDraft } from './messages/draft.ts';
import { ExportDialog } from './messages/export-dialog.tsx';
import { HeldNote, useHeld } from './messages/held-note.tsx';
import { ImportDialog } from './messages/import-dialog.tsx';
import type { Loaded } from './messages/loader.ts';
import { RecordDetail } from './messages/record-detail.tsx';
import { RecordTable } from './messages/record-table.tsx';
import { isDeadLetter, RedriveDialog } from './messages/redrive-dialog.tsx';
import { SendDialog } from './messages/send-dialog.tsx';
import { SearchState, TailState } from './messages/state-line.tsx';
import { FILTER_ID, Toolbar } from './messages/toolbar.tsx';
import { keyOf, PREVIEW_LENGTH, type RecordRow } from './messages/types.ts';
import { useColumns } from './messages/use-columns.ts';
import { useRecords, useTail } from './messages/use-records.ts';
import { changeView, find, findOf, isFiltered, readOpen, readView, startKind, type View } from './messages/view.ts';

type Open = 'columns' | 'import' | 'export' | 'redrive' | Draft | undefined;

/** Records of a topic: read, followed, searched and sent. */
export function Messages({ isSearchable, ...props }: { topic: string; takesWrites: boolean; isSearchable: boolean }) {
  const view = readView();
  return (
    <>
      <Toolbar view={view} isSearchable={isSearchable} />
      {partitionList(view.partitions) === 'bad' ? (
        <Notice tone="warn">Partitions: {PARTITIONS_ERROR}</Notice>
      ) : place.value.isHeld && isFiltered(view) ? (
        <HeldQuery />
      ) : (
        <Records {...props} />
      )}
    </>
  );
}

function Records({ topic, takesWrites }: { topic: string; takesWrites: boolean }) {
  const view = readView();
  const isLive = startKind(view.start) === 'live';
  const isSearch = isFiltered(view);
  const open = readOpen();
  const [dialog, setDialog] = useState<Open>();
  /** A record that may not have been stored. */
  const [unsure, setUnsure] = useState<Draft>();
  const [isPaused, setPaused] = useState(false);
  const [isTop, setTop] = useState(true);
  const columns = useColumns({ topic });
  const needsFields = columns.names.length > 0 || dialog === 'columns';
  const previewLength = PREVIEW_LENGTH[needsFields ? 'fields' : 'line'];
  const { loaded, isStale, more, before, stop } = useRecords(topic, isLive ? null : view, previewLength);
  const tailed = useTail(topic, isLive ? view : null, isPaused || !isTop, previewLength);
  const held = useHeld(topic);
  const hasUncommitted = view.isolation === 'read_uncommitted';
  const records = isLive ? tailed.records : loaded.records;
  const error = isLive ? tailed.error : loaded.error;
  const caveats = isLive ? tailed.caveats : loaded.caveats;
  const hasGaps = caveats?.gaps !== undefined;
  const openRecord = useCallback(({ partition, offset }: RecordRow) => setQuery({ partition, offset }), []);
  useKeys(records, open && keyOf(open));
  useEffect(() => setPaused(false), [JSON.stringify(view)]);
  useEffect(() => {
    const mayBeCut = loaded.isLoading || records.some((record) => record.valueTruncated || record.keyTruncated);
    if (needsFields && !isLive && records.length > 0 && mayBeCut) refresh();
  }, [needsFields]);

  const goOn = (paused: boolean): void => {
    setPaused(paused);
    if (!paused) document.querySelector('.message-list')?.scrollTo({ top: 0 });
  };
  return (
    <>
      <Caveats of={caveats} onFix={({ text, kind }) => find(text, kind)} />
      <div class="messages-line">
        {isLive ? (
          <TailState tailed={tailed} isPaused={isPaused} onPause={goOn} />
        ) : isSearch ? (
          <SearchState loaded={loaded} onStop={stop} onMore={more} />
        ) : (
          <div class="message-state">
            <Button onClick={refresh} isBusy={loaded.isLoading && loaded.records.length === 0}>
              Refresh
            </Button>
          </div>
        )}
        {/^(time|offset)$/.test(startKind(view.start)) && (
          <Button disabled={loaded.isStart === true || loaded.isLoading} onClick={before}>
            {loaded.isStart ? 'No earlier ones' : 'Show earlier ones'}
          </Button>
        )}
        <div class="actions">
          <Button onClick={() => setDialog('columns')}>Columns</Button>
          {records.some(isDeadLetter) && (
            <Button needs={['Write any topic', 'Read any group']} onClick={() => setDialog('redrive')}>
              Send dead letters back
            </Button>
          )}
          {takesWrites && <Button onClick={() => setDialog('import')}>Import</Button>}
          <Button onClick={() => setDialog('export')}>Export</Button>
          {takesWrites && (
            <Button kind="primary" onClick={() => void newDraft(topic).then(setDialog)}>
              Send a record
            </Button>
          )}
        </div>
      </div>
      {unsure !== undefined && (
        <Notice tone="warn">
          <span>If your record is not among these, it was not stored.</span>
          <Button onClick={() => setDialog(unsure)}>Open it again</Button>
          <Button onClick={() => setUnsure(undefined)}>Discard it</Button>
        </Notice>
      )}
      <HeldNote held={held} isShown={hasUncommitted} />
      {view.q !== '' && error instanceof RequestError && error.status === 400 ? (
        <Notice tone="bad">
          <span>{error.message}</span>
          <FixButton text={view.q} onFix={find} />
          <Button onClick={() => find(view.q, 'search')}>Find it as text</Button>
        </Notice>
      ) : (
        error !== undefined && <ErrorNotice error={error} onRetry={refresh} />
      )}
      <div class={open === undefined ? 'messages' : 'messages open'}>
        {records.length > 0 ? (
          <RecordTable
            records={records}
            open={open && keyOf(open)}
            onOpen={openRecord}
            onEnd={isLive || isSearch ? nothing : more}
            onTop={setTop}
            earlierCount={isLive ? 0 : loaded.earlierCount}
            isStale={isStale && !isLive}
            searched={view.search}
            columns={columns.names}
            held={hasUncommitted ? held : []}
          />
        ) : (
          error === undefined &&
          (hasGaps && !isLive && !loaded.isLoading ? (
            <Empty>{isSearch ? 'No match' : 'No records'} in the partitions that can be read.</Empty>
          ) : isSearch && !isLive ? (
            <NoMatches view={view} loaded={loaded} />
          ) : (
            <NoRecords isLive={isLive} isLoading={loaded.isLoading} takesWrites={takesWrites} />
          ))
        )}
        {open !== undefined && (
          <RecordDetail
            topic={topic}
            {...open}
            onColumn={columns.toggle}
            onSendAgain={takesWrites ? (record) => setDialog(draftOf(record)) : undefined}
          />
        )}
      </div>
      {dialog === 'columns' && (
        <ColumnsDialog records={records} columns={columns} onClose={() => setDialog(undefined)} />
      )}
      {dialog === 'import' && <ImportDialog topic={topic} onSent={refresh} onClose={() => setDialog(undefined)} />}
      {dialog === 'export' && (
        <ExportDialog topic={topic} view={view} hasGaps={hasGaps} onClose={() => setDialog(undefined)} />
      )}
      {dialog === 'redrive' && <RedriveDialog topic={topic} onClose={() => setDialog(undefined)} />}
      {typeof dialog === 'object' && (
        <SendDialog
          topic={topic}
          draft={dialog}
          onClose={() => setDialog(undefined)}
          onSent={(sent) => {
            if (dialog === unsure) setUnsure(undefined);
            setQuery(sent);
            refresh();
          }}
          onUnsure={(draft) => {
            setUnsure(draft);
            refresh();
          }}
        />
      )}
    </>
  );
}

const nothing = (): void => {};

/** Offers to run a text as a query, or a query as text, if that may find something. */
function NoMatches({ view, loaded }: { view: View; loaded: Loaded }) {
  if (loaded.isLoading) return <Empty>Looking for matches…</Empty>;
  if (!loaded.isEnd) return <Empty>No match in the part that was searched.</Empty>;
  const { text, kind } = findOf(view);
  // For a likely text, the hint above the list has the same offer.
  const mayBeQuery = kind === 'search' && !isLikelyText(text) && (/\s/.test(text) || kindOf(text, true) === 'q');
  return (
    <Empty>
      No record matches.{' '}
      {(kind === 'q' || mayBeQuery) && (
        <button type="button" class="link" onClick={() => find(text, kind === 'q' ? 'search' : 'q')}>
          {kind === 'q' ? 'Find it as text' : 'Run it as a query'}
        </button>
      )}
    </Empty>
  );
}

function NoRecords({
  isLive,
  isLoading,
  takesWrites,
}: Readonly<Record<'isLive' | 'isLoading' | 'takesWrites', boolean>>) {
  if (isLive) return <Empty>Records appear here as they arrive.</Empty>;
  if (isLoading)
    return (
      <div class="message-list" aria-busy="true">
        <p class="empty">Loading records…</p>
      </div>
    );
  return (
    <Empty>
      There are no records here. {takesWrites ? 'Send one, or' : 'You can'}{' '}
      <button type="button" class="link" onClick={() => changeView({ start: 'live', partitions: '' })}>
        wait for new ones
      </button>
      .
    </Empty>
  );
}

/** Up and down go through the records, / to the filter, Escape closes the record. */
function useKeys(records: readonly RecordRow[], open: string | undefined): void {
  useEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      const target = event.target as HTMLElement;
      const isTyping =
        /^(INPUT|TEXTAREA|SELECT)$/.test(target.tagName) ||
        document.querySelector('dialog[open], .menu:popover-open') !== null;
      if (isTyping || event.ctrlKey || event.metaKey || event.altKey) return;
      const by = { ArrowDown: 1, j: 1, ArrowUp: -1, k: -1 }[event.key];
      if (event.key === '/') document.getElementById(FILTER_ID)?.focus();
      else if (event.key === 'Escape' && open !== undefined) setQuery({ partition: null, offset: null });
      else if (by !== undefined && target.role !== 'tab') {
        const index = records.findIndex((record) => keyOf(record) === open);
        const next = records[index < 0 ? 0 : index + by];
        if (next !== undefined) setQuery({ partition: next.partition, offset: next.offset });
      } else return;
      event.preventDefault();
    };
    document.addEventListener('keydown', onKey);
    return () => document.removeEventListener('keydown', onKey);
  }, [records, open]);
}
