import { useEffect, useMemo, useState } from 'preact/hooks';
import {
  Button,
  Caveats,
  Checkbox,
  Empty,
  ErrorNotice,
  Field,
  HeldQuery,
  Page,
  Select,
  Timestamp,
} from '../../components/index.ts';
import { formatCount, formatCounted } from '../../format.ts';
import { generation, refresh, useLoad } from '../../load.ts';
import { place, pushQuery, type Query } from '../../navigation.ts';
import { zoneName } from '../../preferences.ts';
import { FixButton } from '../../query/fix-button.tsx';
import { RequestError } from '../../request.ts';
import { submitQuery, typedText } from '../../typed-text.ts';
import { SaveButtons } from '../queries/save-dialog.tsx';
import { useColumns } from '../topic/messages/use-columns.ts';
import { AroundDialog } from './around-dialog.tsx';
import { FieldList } from './field-list.tsx';
import { knownFields, learnFields } from './fields.ts';
import { Following } from './following.tsx';
import { namesIn, usualColumns } from './hit-fields.ts';
import { HitTable } from './hit-table.tsx';
import { MARK } from './marked-text.ts';
import { QueryField } from './query-field.tsx';
import { withinWords, withSimilar } from './similar.ts';
import { TimeHistogram } from './time-histogram.tsx';
import { includesAny } from './topic-list.ts';
import { type Answer, type Hit, recordOf, runSearch, type Search, useSearch } from './use-search.ts';

const PAGE_HITS = 30;
/** A search by meaning shows all its hits at once, since each page would ask the embedding service again. */
const NEAREST_HITS = 100;
const BARS = 60;
const PERIODS = [
  ['', 'All time'],
  ['now-15m', 'Last 15 minutes'],
  ['now-1h', 'Last hour'],
  ['now-1d', 'Last 24 hours'],
  ['now-7d', 'Last 7 days'],
] as const;
const ORDERS = [
  ['', 'Newest first'],
  ['oldest', 'Oldest first'],
  ['score', 'Best match first'],
] as const;
const SORTS: Readonly<Record<string, unknown>> = {
  '': [{ _timestamp: 'desc' }],
  oldest: [{ _timestamp: 'asc' }],
  score: ['_score'],
};

/** Builds the request from the URL, which holds the whole search: text, meaning, topics, period and order. */
function bodyOf(query: URLSearchParams, zone: string): Record<string, unknown> | undefined {
  const [text = '', meaning, from, to] = ['q', 'meaning', 'from', 'to'].map((name) => query.get(name) ?? '');
  if (text === '' && meaning === '' && from === '' && !query.has('topics')) return undefined;
  const time = { ...(from === '' ? {} : { gte: from }), ...(to === '' ? {} : { lt: to }) };
  const must = text === '' ? { match_all: {} } : { chronik_query: { query: text, time_zone: zone } };
  const matching = from === '' && to === '' ? must : { bool: { must, filter: { range: { _timestamp: time } } } };
  const shared = {
    current: query.has('current') || undefined,
    _source: ['timestamp', 'key', 'value', 'headers'],
    source_form: 'record',
  };
  if (meaning !== '') {
    // Even a filter that matches all records costs a search.
    const filter = `${text}${from}${to}` === '' ? undefined : matching;
    return { ...shared, query: { semantic: { query: meaning, k: NEAREST_HITS, filter } }, size: NEAREST_HITS };
  }
  return {
    ...shared,
    query: matching,
    sort: SORTS[query.get('order') ?? ''] ?? SORTS[''],
    size: PAGE_HITS,
    highlight: { fields: { '*': {} }, number_of_fragments: 3, pre_tags: [MARK.before], post_tags: [MARK.after] },
  };
}

const facetsIn = (zone: string) => ({
  track_total_hits: true,
  timeout: '1h',
  aggs: {
    times: { auto_date_histogram: { field: '_timestamp', buckets: BARS, time_zone: zone } },
    topics: { terms: { field: '_index', size: 12 } },
  },
});

/** Other topics have other columns. */
function withTopics(topics: string): Record<string, string | null> {
  return topics === (place.value.query.get('topics') ?? '') ? {} : { topics, columns: null };
}

export default function SearchPage() {
  const { query, isHeld } = place.value;
  const topics = query.get('topics') ?? '';
  const [text, setText] = typedText('q', query.get('q') ?? '');
  const isByMeaning = query.has('meaning');
  const [meaning, setMeaning] = typedText('meaning', query.get('meaning') ?? '');
  const [chosenTopics, setChosenTopics] = typedText('topics', topics);
  const textTopics = useLoad<{ readonly text_topics: readonly string[] }>('_vector/topics').data?.text_topics ?? [];
  const offersMeaning = isByMeaning || includesAny(chosenTopics, textTopics);

  const zone = zoneName.value;
  const body = useMemo(() => bodyOf(query, zone), [query.toString(), zone]);
  // Saving and following have no options for the others.
  const isPlain = !isByMeaning && !query.has('current');
  const isFollowing = isPlain && !isHeld && query.has('follow');
  const [around, setAround] = useState<Hit>();
  const { answer, error, isRunning, stop } = useSearch(
    topics,
    body === undefined || isHeld || isFollowing ? undefined : JSON.stringify({ ...body, ...facetsIn(zone) }),
  );
  // Each control also applies the typed texts, so that the results are what the whole form says.
  const submit = ({ topics: named = chosenTopics.replace(/\s/g, ''), ...changes }: Query = {}): void => {
    const texts = { q: text.trim(), meaning: offersMeaning && meaning.trim(), from: query.get('from'), ...changes };
    // The address of a search for everything must differ from that of the empty page.
    const isAll = !(named || texts.q || texts.meaning || texts.from);
    submitQuery({ ...texts, ...withTopics(isAll ? '*' : String(named)) });
  };
  const isEdited =
    text.trim() !== (query.get('q') ?? '').trim() ||
    (offersMeaning && meaning.trim() !== (query.get('meaning') ?? '').trim()) ||
    chosenTopics.replace(/\s/g, '') !== topics.replace(/\s/g, '');
  const isRefused = error instanceof RequestError && error.status === 400;
  const from = query.get('from') ?? '';
  const isZoomed = /^\d+$/.test(from);
  const Instead = body === undefined ? Hints : HeldQuery;

  const typed = { topics: chosenTopics.replace(/\s/g, '') || '*', search: text.trim() };
  const actions = (
    <>
      <Button disabled={!isPlain} onClick={() => submit({ follow: !isFollowing })}>
        {isFollowing ? 'Stop following' : 'Follow'}
      </Button>
      <SaveButtons definition={isPlain ? typed : undefined} />
    </>
  );

  return (
    <Page title="Search" actions={actions}>
      <form
        class="search-form"
        onSubmit={(event) => {
          event.preventDefault();
          submit();
        }}
      >
        <div class="search-line">
          <QueryField value={text} onInput={setText} onSubmit={() => submit()} fields={knownFields.value} />
          <Button type="submit" kind="primary">
            Search
          </Button>
        </div>
        {offersMeaning && (
          <Field label="By meaning" value={meaning} onInput={setMeaning} placeholder="Describe it in your own words" />
        )}
        <Scope topics={chosenTopics} onTopics={setChosenTopics} submit={submit} />
      </form>
      <Caveats of={answer} onFix={({ text: q }) => pushQuery({ q })} />
      {error !== undefined && (
        <ErrorNotice error={error} {...(isRefused ? {} : { onRetry: refresh })}>
          <FixButton text={query.get('q') ?? ''} onFix={(q) => pushQuery({ q })} />
        </ErrorNotice>
      )}
      {around !== undefined && <AroundDialog record={recordOf(around)} onClose={() => setAround(undefined)} />}
      {isFollowing ? (
        <Following topics={topics} query={query.get('q') ?? ''} onAround={setAround} />
      ) : body === undefined || isHeld ? (
        <Instead />
      ) : (
        error === undefined && (
          <>
            <Status answer={answer} isRunning={isRunning} isEdited={isEdited} stop={stop} />
            {isZoomed && (
              <p class="zoomed">
                <Timestamp ms={Number(from)} /> to{' '}
                {query.has('to') ? <Timestamp ms={Number(query.get('to'))} /> : 'now'}{' '}
                <Button kind="quiet" onClick={() => submit({ from: null, to: null })}>
                  Show all time
                </Button>
              </p>
            )}
            {answer !== undefined && (
              <Results
                key={JSON.stringify([topics, body, generation.value])}
                answer={answer}
                topics={topics}
                body={body}
                isRunning={isRunning}
                onAround={setAround}
                submit={submit}
              />
            )}
          </>
        )
      )}
    </Page>
  );
}

function Scope(props: { topics: string; onTopics: (topics: string) => void; submit: (changes: Query) => void }) {
  const { topics, onTopics, submit } = props;
  const { query } = place.value;
  const from = query.get('from') ?? '';
  const [isZoomed, isByMeaning] = [/^\d+$/.test(from), query.has('meaning')];
  return (
    <div class="row">
      <Field label="Topics" value={topics} onInput={onTopics} placeholder="all; or orders, log-*" />
      <Select
        label="Period"
        value={isZoomed ? 'chosen' : from}
        options={isZoomed ? [...PERIODS, ['chosen', 'Chosen below']] : PERIODS}
        onChange={(value) => submit({ from: value, to: null })}
      />
      <Select
        label="Order"
        value={isByMeaning ? 'nearest' : (query.get('order') ?? '')}
        options={isByMeaning ? [['nearest', 'Nearest first']] : ORDERS}
        onChange={(order) => submit({ order })}
      />
      <Checkbox
        label="Only the current record of each key"
        checked={query.has('current')}
        onChange={(current) => submit({ current })}
      />
    </div>
  );
}

function Hints() {
  const examples = [
    'failed',
    '"card refused"',
    'status:failed customer.name:anna',
    'amount > 100',
    'key:order-42',
    'refund* -test',
  ];
  return (
    <Empty>
      <p>Looks for words in keys, values and headers of all topics. Some examples:</p>
      <ul class="search-examples">
        {examples.map((example) => (
          <li key={example}>
            <button type="button" class="code" onClick={() => pushQuery({ q: example })}>
              {example}
            </button>
          </li>
        ))}
      </ul>
    </Empty>
  );
}

function NothingFound() {
  const query = place.value.query.get('q') ?? '';
  if (place.value.query.has('meaning')) return <Empty>Nothing found among the records that have a vector.</Empty>;
  const offers = [
    ['Look within words too', withinWords(query)],
    ['Look for similar words too', withSimilar(query)],
  ].filter(([, q]) => q !== query);
  return (
    <Empty>
      <p>
        Nothing found. Words must match completely: <span class="code">*timeout*</span> also finds
        SocketTimeoutException.
      </p>
      <p>
        {offers.map(([title, q]) => (
          <span key={title}>
            <Button onClick={() => pushQuery({ q })}>{title}</Button>{' '}
          </span>
        ))}
      </p>
    </Empty>
  );
}

/** Shows the number of matches, the progress, and whether an index was used. */
function Status({ answer, isRunning, isEdited, stop }: Omit<Search, 'error'> & { readonly isEdited: boolean }) {
  const {
    scanned_records: scanned,
    indexed_records: indexed,
    total_records: all,
  } = answer?.progress ?? {
    scanned_records: 0,
    indexed_records: 0,
    total_records: 0,
  };
  const total = answer?.hits.total;
  const isPartial = total?.relation === 'gte';
  const isByMeaning = place.value.query.has('meaning');
  const [one, several] = isByMeaning ? ['nearest record', 'nearest records'] : ['match', 'matches'];
  const sources = [
    indexed > 0 ? `the index answered for ${formatCount(indexed)}` : '',
    scanned > 0 ? `${formatCount(scanned)} scanned` : '',
  ].filter(Boolean);
  return (
    <div class="search-status">
      <p role="status">
        <strong>
          {total === undefined
            ? isRunning
              ? 'Searching'
              : 'Stopped'
            : `${formatCount(total.value)} ${total.value === 1 ? one : several}`}
          {isPartial && (isRunning ? ' so far' : ' in the part that was searched')}
        </strong>
        {all > 0 && (
          <span class="muted">
            {' '}
            in {formatCounted(all, 'record')}
            {sources.length > 0 && !isByMeaning && ` (${sources.join(', ')})`}
            {!isRunning && answer !== undefined && `, ${(answer.took / 1_000).toFixed(answer.took < 1_000 ? 2 : 1)} s`}
          </span>
        )}
        {answer !== undefined && <span class="muted"> · times in {zoneName.value}</span>}
        {isEdited && ' · for the search before your changes'}
      </p>
      <progress max={Math.max(1, all)} value={scanned + indexed} aria-label="Searched records" hidden={!isRunning} />
      {isRunning && <Button onClick={stop}>Stop</Button>}
    </div>
  );
}

interface ResultsProps {
  readonly answer: Answer;
  readonly topics: string;
  readonly body: Record<string, unknown>;
  readonly isRunning: boolean;
  readonly onAround: (hit: Hit) => void;
  readonly submit: (changes: Query) => void;
}

/** They continue one answer, and return with it after Back. */
const furtherPages = new WeakMap<Answer, readonly (readonly Hit[])[]>();

function Results({ answer, topics, body, isRunning, onAround, submit }: ResultsProps) {
  const pages = furtherPages.get(answer);
  const isAtEnd = (pages?.at(-1)?.length ?? PAGE_HITS) < PAGE_HITS;
  const [isLoading, setLoading] = useState(false);
  const [failure, setFailure] = useState<Error>();
  const { hits, aggregations } = { hits: answer.hits.hits, aggregations: answer.aggregations };
  const all = useMemo(() => [...hits, ...(pages?.flat() ?? [])], [hits, pages]);
  const fields = useMemo(() => namesIn(all), [all]);
  useEffect(() => learnFields(fields.keys()), [fields]);
  const usual = useMemo(() => usualColumns(hits), [hits]);
  const columns = useColumns({ usual });
  const last = all.at(-1);

  const loadMore = async (): Promise<void> => {
    setLoading(true);
    let next: readonly Hit[] = [];
    const further = { ...body, search_after: last!.sort, track_total_hits: false };
    setFailure(undefined);
    try {
      await runSearch(topics, further, new AbortController().signal, (found) => {
        next = found.hits.hits;
      });
      furtherPages.set(answer, [...(pages ?? []), next]);
    } catch (error) {
      setFailure(error as Error);
    }
    setLoading(false);
  };

  if (hits.length === 0 && isRunning) return null;
  if (hits.length === 0)
    return answer.is_complete ? <NothingFound /> : <Empty>No match in the part that was searched.</Empty>;
  return (
    <>
      {aggregations !== undefined && (
        <TimeHistogram
          buckets={aggregations.times.buckets}
          interval={aggregations.times.interval}
          onZoom={(from, to) => submit({ from, to })}
        />
      )}
      {aggregations !== undefined && (aggregations.topics.buckets.length > 1 || topics !== '') && (
        <ul class="topic-facets" aria-label="Matches by topic">
          {topics !== '' && topics !== '*' && (
            <li>
              <Button onClick={() => submit({ topics: '' })}>All topics</Button>
            </li>
          )}
          {aggregations.topics.buckets.map(({ key, doc_count }) => (
            <li key={key}>
              <Button onClick={() => submit({ topics: String(key) })}>
                {key} <span class="muted">{formatCount(doc_count)}</span>
              </Button>
            </li>
          ))}
        </ul>
      )}
      <div class="search-results">
        <FieldList
          fields={fields}
          columns={columns}
          onQuery={(q) => submit({ q })}
          topics={topics}
          matching={{ query: body['query'], current: body['current'] }}
        />
        <div>
          <HitTable
            hits={all}
            columns={columns.names}
            showsAll={columns.names.every((name) => name === 'key')}
            onAround={onAround}
          />
          {failure !== undefined && <ErrorNotice error={failure} />}
          {hits.length >= PAGE_HITS && !place.value.query.has('meaning') && !isRunning && !isAtEnd && (
            <Button onClick={loadMore} isBusy={isLoading}>
              Show more
            </Button>
          )}
        </div>
      </div>
    </>
  );
}
