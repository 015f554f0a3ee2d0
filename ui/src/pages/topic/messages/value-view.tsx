import { useEffect, useState } from 'preact/hooks';
import { Notice } from '../../../components/index.ts';
import { formatBytes } from '../../../format.ts';
import { send } from '../../../request.ts';
import { hexDump } from './bytes.ts';
import { valueCondition } from './conditions.ts';
import { jsonPieces } from './json-text.ts';
import { type RecordRow, topicPath } from './types.ts';
import { addCondition } from './view.ts';

/** Formats whose values the server sends as JSON text. */
const STRUCTURED = new Set(['json', 'avro', 'protobuf', 'json-schema', 'cbor', 'msgpack']);
const HEX_BYTES_MAX = 64 * 1024;

export type ValueForm = 'formatted' | 'text' | 'bytes';

export function isStructured(format: string): boolean {
  return STRUCTURED.has(format);
}

interface ValueViewProps {
  readonly record: RecordRow;
  readonly side: 'key' | 'value';
  readonly form: ValueForm;
}

/** A key or value, complete. */
export function ValueView({ record, side, form }: ValueViewProps) {
  const [text, format, note] = [record[side], record[`${side}Format`], record[`${side}Note`]];
  if (text === null)
    return (
      <p class="nothing">
        {side === 'value' ? 'null: a tombstone, which deletes the key in a compacted topic' : 'no key'}
      </p>
    );
  if (format === 'empty') return <p class="nothing">empty: no bytes</p>;
  const isBytes = form === 'bytes' || format === 'binary';
  // Filters see the value without these names.
  const members = form === 'text' || side === 'key' ? record[`${side}WithMembers`] : undefined;
  return (
    <>
      {note !== undefined && <Notice tone="warn">Shown as bytes: {note}</Notice>}
      {isBytes ? (
        <Bytes record={record} side={side} />
      ) : (
        <Text
          text={members ?? text}
          isJson={isStructured(format)}
          isFormatted={form === 'formatted'}
          canFilter={side === 'value' && members === undefined}
        />
      )}
    </>
  );
}

interface TextProps {
  readonly text: string;
  readonly isJson: boolean;
  readonly isFormatted: boolean;
  /** A click on a value finds others with it. */
  readonly canFilter: boolean;
}

function Text({ text, isJson, isFormatted, canFilter }: TextProps) {
  if (!isJson) return <pre class="content">{text}</pre>;
  return (
    <pre class="content json">
      {jsonPieces(text, isFormatted).map(({ kind, text: piece, path }, index) =>
        kind === 'plain' ? (
          piece
        ) : path === undefined || !canFilter || path.length === 0 ? (
          <span key={index} class={kind}>
            {piece}
          </span>
        ) : (
          // Not among the stops of the tab key: there are hundreds, and the field takes the same by hand.
          <button
            key={index}
            type="button"
            class={kind}
            tabIndex={-1}
            title="Find records with this value"
            onClick={() => addCondition(valueCondition(path, piece))}
          >
            {piece}
          </button>
        ),
      )}
    </pre>
  );
}

/** The bytes as they are in the topic. */
function Bytes({ record, side }: { record: RecordRow; side: 'key' | 'value' }) {
  const path = `${topicPath(record.topic)}/records/${record.partition}/${record.offset}?raw=${side}`;
  const [dump, setDump] = useState('');
  useEffect(() => {
    const controller = new AbortController();
    send(path, { signal: controller.signal })
      .then((response) => response.arrayBuffer())
      .then(
        (buffer) => setDump(hexDump(new Uint8Array(buffer, 0, Math.min(buffer.byteLength, HEX_BYTES_MAX)))),
        () => {},
      );
    return () => controller.abort();
  }, [path]);
  const size = record[`${side}Size`];
  return (
    <>
      <pre class="content">{dump}</pre>
      <p class="hint">
        {size > HEX_BYTES_MAX && `The first ${formatBytes(HEX_BYTES_MAX)} of ${formatBytes(size)}. `}
        <a href={path} download>
          Download the bytes
        </a>
      </p>
    </>
  );
}
