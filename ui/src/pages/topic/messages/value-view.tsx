import { useEffect, useState } from 'preact/hooks';
import { Notice } from '../../../components/index.ts';
import { formatBytes } from '../../../format.ts';
import { send } from '../../../request.ts';
import { hexDump } from './bytes.ts';
import { queryCondition, valueCondition } from './conditions.ts';
import { fieldName, isStructured } from './fields.ts';
import { jsonPieces } from './json-text.ts';
import { type RecordRow, topicPath } from './types.ts';
import { addCondition } from './view.ts';

const HEX_BYTES_MAX = 64 * 1024;

export type ValueForm = 'formatted' | 'text' | 'bytes';

interface ValueViewProps {
  readonly record: RecordRow;
  readonly side: 'key' | 'value';
  readonly form: ValueForm;
  /** Shows or hides the column of a field. */
  readonly onColumn: (name: string) => void;
}

/** A key or value, complete. */
export function ValueView({ record, side, form, onColumn }: ValueViewProps) {
  const [text, format, note] = [record[side], record[`${side}Format`], record[`${side}Note`]];
  if (text === null)
    return (
      <p class="nothing">
        {side === 'value' ? 'null: a tombstone, which deletes the key in a compacted topic' : 'no key'}
      </p>
    );
  if (format === 'empty') return <p class="nothing">empty: no bytes</p>;
  const isBytes = form === 'bytes' || format === 'binary';
  // Filters see the value without its union member names.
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
          canFilter={side === 'value' && members === undefined && format !== 'connect'}
          onColumn={onColumn}
        />
      )}
    </>
  );
}

interface TextProps {
  readonly text: string;
  readonly isJson: boolean;
  readonly isFormatted: boolean;
  /** A click on a value finds others with it, and one on its name makes it a column. */
  readonly canFilter: boolean;
  readonly onColumn: (name: string) => void;
}

function Text({ text, isJson, isFormatted, canFilter, onColumn }: TextProps) {
  if (!isJson) return <pre class="content">{text}</pre>;
  const pieces = jsonPieces(text, isFormatted);
  const valuePath = (index: number) =>
    /^\s*:[\s[]*$/.test(pieces[index + 1]?.text ?? '') ? pieces[index + 2]?.path : undefined;
  return (
    <pre class="content json">
      {pieces.map(({ kind, text: piece, path: own }, index) => {
        if (kind === 'plain') return piece;
        const path = kind === 'name' ? valuePath(index) : own;
        if (path === undefined || !canFilter || path.length === 0)
          return (
            <span key={index} class={kind}>
              {piece}
            </span>
          );
        const name = fieldName(path);
        // Not a tab stop: there can be hundreds, and Find and Columns offer the same by keyboard.
        return (
          <button
            key={index}
            type="button"
            class={kind}
            tabIndex={-1}
            title={kind === 'name' ? 'Show or hide this field as a column' : 'Find records with this value'}
            onClick={() =>
              kind === 'name' ? onColumn(name) : addCondition(valueCondition(path, piece), queryCondition(name, piece))
            }
          >
            {piece}
          </button>
        );
      })}
    </pre>
  );
}

/** The bytes as they are in the topic. */
function Bytes({ record, side }: { record: RecordRow; side: 'key' | 'value' }) {
  const path = `${topicPath(record.topic)}/records/${record.partition}/${record.offset}?raw=${side}&isolation=read_uncommitted`;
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
