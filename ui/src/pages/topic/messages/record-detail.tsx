import { useEffect, useRef, useState } from 'preact/hooks';
import {
  Badge,
  Button,
  copy,
  ErrorNotice,
  Menu,
  Notice,
  PageLink,
  Select,
  Timestamp,
} from '../../../components/index.ts';
import { formatBytes, formatCount, formatCounted } from '../../../format.ts';
import { useLoad } from '../../../load.ts';
import { href, pushQuery, setQuery } from '../../../navigation.ts';
import { withQuery } from '../../../request.ts';
import { AroundDialog } from '../../search/around-dialog.tsx';
import { chronikProduce, hasCommands, kcat } from './commands.ts';
import { headerCondition, queryCondition } from './conditions.ts';
import { isStructured } from './fields.ts';
import { headersOf, NUMBER_FORMATS, type RecordRow, topicPath } from './types.ts';
import { ValueLine } from './value-line.tsx';
import { type ValueForm, ValueView } from './value-view.tsx';
import { addCondition, changeView } from './view.ts';

const FORMATS = [
  ['', 'detect format'],
  ['json', 'JSON'],
  ['text', 'text'],
  ['cbor', 'CBOR'],
  ['msgpack', 'MessagePack'],
  ['connect', 'Kafka Connect, Debezium'],
  ...NUMBER_FORMATS,
  ['binary', 'bytes'],
] as const;

const UNCOMMITTED = {
  held: 'This record is in or behind an open transaction. Consumers with read_committed do not get it while that is open.',
  aborted: 'The transaction of this record was aborted. Consumers with read_committed never get it.',
} as const;

interface RecordDetailProps {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly onColumn: (name: string) => void;
  /** Undefined for a read-only topic. */
  readonly onSendAgain: ((record: RecordRow) => void) | undefined;
}

/** One record, complete, with all that can be done with it. */
export function RecordDetail({ topic, partition, offset, onColumn, onSendAgain }: RecordDetailProps) {
  const [form, setForm] = useState<ValueForm>('formatted');
  const [valueFormat, setValueFormat] = useState<(typeof FORMATS)[number][0]>('');
  const [keyFormat, setKeyFormat] = useState<(typeof FORMATS)[number][0]>('');
  const [isAround, setAround] = useState(false);
  // A link in the dialog opens another record.
  useEffect(() => setAround(false), [partition, offset]);
  const path = withQuery(`${topicPath(topic)}/records/${partition}/${offset}`, {
    values: 'text',
    keyFormat,
    valueFormat,
    // Links can lead to uncommitted records too; the response marks them.
    isolation: 'read_uncommitted',
  });
  const { data: record, error, reload } = useLoad<RecordRow>(path);
  const isCurrent = record?.partition === partition && record.offset === offset;
  const move = (by: number) => setQuery({ partition, offset: Math.max(0, offset + by) });
  const article = useRef<HTMLElement>(null);
  // On narrow screens the record replaces the list, which may have been scrolled far down.
  useEffect(() => {
    if (article.current!.getBoundingClientRect().top < 0) scrollTo(0, 0);
  }, []);
  return (
    <article ref={article} class="message" aria-label={`Record at offset ${offset} of partition ${partition}`}>
      <header>
        <h2>
          Partition {partition}, offset {formatCount(offset)}
        </h2>
        <div class="actions">
          {isCurrent && <Menu title="Actions" items={actionsOf(record, () => setAround(true), onSendAgain)} />}
          <Button
            kind="quiet"
            label="The record before it in the partition"
            disabled={offset === 0}
            onClick={() => move(-1)}
          >
            ‹
          </Button>
          <Button kind="quiet" label="The next record in the partition" onClick={() => move(1)}>
            ›
          </Button>
          <Button kind="quiet" label="Close" onClick={() => setQuery({ partition: null, offset: null })}>
            ✕
          </Button>
        </div>
      </header>
      {error !== undefined && !isCurrent && <ErrorNotice error={error} onRetry={reload} />}
      {record !== undefined && (isCurrent || error === undefined) && (
        <div class={isCurrent ? 'message-content' : 'message-content stale'} aria-busy={!isCurrent}>
          <p class="facts">
            <Timestamp ms={record.timestamp} />
            <span>{formatBytes(record.keySize + record.valueSize)}</span>
            {headersOf(record).length > 0 && <span>{formatCounted(headersOf(record).length, 'header')}</span>}
            {record.key !== null && (
              <span class="key">
                key <ValueLine text={record.key} format={record.keyFormat} searched="" />
              </span>
            )}
          </p>
          {record.uncommitted !== undefined && <Notice tone="warn">{UNCOMMITTED[record.uncommitted]}</Notice>}
          <section>
            <div class="value-bar">
              <h3>
                Value <Format record={record} side="value" />
              </h3>
              <div class="actions">
                <Select label="Decode" value={valueFormat} options={FORMATS} onChange={setValueFormat} />
                <Select
                  label="Show"
                  value={form}
                  options={[
                    ['formatted', isStructured(record.valueFormat) ? 'formatted' : 'text'],
                    ['text', 'as written'],
                    ['bytes', 'bytes'],
                  ]}
                  onChange={setForm}
                />
              </div>
            </div>
            <ValueView record={record} side="value" form={form} onColumn={onColumn} />
          </section>
          <section>
            <div class="value-bar">
              <h3>
                Key <Format record={record} side="key" />
              </h3>
              {record.key !== null && (
                <div class="actions">
                  <Select label="Read key as" value={keyFormat} options={FORMATS} onChange={setKeyFormat} />
                </div>
              )}
            </div>
            <ValueView record={record} side="key" form="formatted" onColumn={onColumn} />
          </section>
          <Headers record={record} />
        </div>
      )}
      {isAround && <AroundDialog record={{ topic, partition, offset }} onClose={() => setAround(false)} />}
    </article>
  );
}

function actionsOf(record: RecordRow, onAround: () => void, onSendAgain: RecordDetailProps['onSendAgain']) {
  const { topic, partition, offset, timestamp } = record;
  const copying = (title: string, text: () => string) => ({ title, onClick: () => void copy(text()) });
  const listFromHere = () => changeView({ start: new Date(timestamp).toISOString() });
  const isConverted = record.keyFormat === 'connect' || record.valueFormat === 'connect';
  return [
    copying('Copy value', () => record.value ?? ''),
    copying('Copy link', () => new URL(href(['topics', topic], { partition, offset }), location.href).href),
    ...(hasCommands(record)
      ? [
          copying('Copy as chronik', () => chronikProduce(record, location)),
          copying('Copy as kcat', () => kcat(record, location)),
        ]
      : []),
    ...(record.uncommitted === undefined ? [{ title: 'Show the records around it', onClick: onAround }] : []),
    ...(timestamp < 0 ? [] : [{ title: 'List from this time', onClick: listFromHere }]),
    ...(record.key === null
      ? []
      : [{ title: 'History of this key', onClick: () => pushQuery({ tab: 'keys', key: record.key }) }]),
    ...(onSendAgain === undefined || isConverted
      ? []
      : [{ title: 'Edit and send…', onClick: () => onSendAgain(record) }]),
  ];
}

function Headers({ record }: { record: RecordRow }) {
  const headers = headersOf(record);
  if (headers.length === 0) return null;
  return (
    <section>
      <h3>Headers</h3>
      <dl class="headers">
        {headers.map(({ name, value, valueBase64 }, index) => (
          <div key={index}>
            <dt>{name}</dt>
            <dd>
              {valueBase64 === undefined ? (
                <button
                  type="button"
                  tabIndex={-1}
                  title="Find records with this header"
                  onClick={() =>
                    addCondition(headerCondition(name, value), queryCondition(`headers.${name}`, JSON.stringify(value)))
                  }
                >
                  {value ?? <i>null</i>}
                </button>
              ) : (
                <i title="no text">{valueBase64} (Base64)</i>
              )}
            </dd>
          </div>
        ))}
      </dl>
    </section>
  );
}

/** The format of a key or value, with a link to its schema. */
function Format({ record, side }: { record: RecordRow; side: 'key' | 'value' }) {
  const [schemaId, type] = [record[`${side}SchemaId`], record[`${side}Type`]];
  return (
    <>
      <Badge>{record[`${side}Format`]}</Badge>
      {type !== undefined && <small>{type}</small>}
      {schemaId !== undefined && <PageLink to={href(['schemas'], { id: schemaId })}>schema {schemaId}</PageLink>}
    </>
  );
}
