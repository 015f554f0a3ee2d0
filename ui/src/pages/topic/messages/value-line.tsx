import { Fragment } from 'preact';
import { hexText } from './bytes.ts';
import { type Cell, isStructured } from './fields.ts';
import { jsonPieces } from './json-text.ts';

const LINE_LENGTH = 300;
const LEAVES_MAX = 20;

interface ValueLineProps {
  readonly text: string | null;
  readonly format: string;
  readonly searched: string;
  readonly isValue?: boolean;
}

/** A key or value on one line. */
export function ValueLine({ text, format, searched, isValue = false }: ValueLineProps) {
  if (text === null) return <i>{isValue ? 'null (tombstone)' : '–'}</i>;
  if (format === 'empty') return <i>empty</i>;
  const line = format === 'binary' ? hexText(text, 48) : text.slice(0, LINE_LENGTH).replace(/\s+/g, ' ');
  if (!isStructured(format)) return <Marked text={line} searched={searched} />;
  const at = indexOf(line, searched);
  let start = 0;
  return (
    <span class="json">
      {jsonPieces(line, false).map(({ kind, text: piece }) => {
        const from = start;
        start += piece.length;
        // The searched text may reach over several pieces.
        const content = at < 0 ? piece : marked(piece, at - from, at + searched.length - from);
        return kind === 'plain' ? (
          <Fragment key={from}>{content}</Fragment>
        ) : (
          <span key={from} class={kind}>
            {content}
          </span>
        );
      })}
    </span>
  );
}

/** The values of one field. */
export function FieldLine({ cell: { leaves, isPartial }, searched }: { cell: Cell; searched: string }) {
  return (
    <span class="json">
      {leaves.slice(0, LEAVES_MAX).map(({ kind, text }, index) => (
        <Fragment key={index}>
          {index > 0 && ', '}
          <span class={kind}>
            <Marked text={text === '' ? '""' : text.slice(0, LINE_LENGTH)} searched={searched} />
          </span>
        </Fragment>
      ))}
      {(isPartial || leaves.length > LEAVES_MAX) && <i title="Open the record to see all of it"> …</i>}
    </span>
  );
}

/** Highlights the search text, ignoring case. */
function Marked({ text, searched }: { text: string; searched: string }) {
  const at = indexOf(text, searched);
  return <>{at < 0 ? text : marked(text, at, at + searched.length)}</>;
}

function indexOf(text: string, searched: string): number {
  return searched === '' ? -1 : text.toLowerCase().indexOf(searched.toLowerCase());
}

function marked(text: string, from: number, to: number) {
  if (to <= 0 || from >= text.length) return text;
  const start = Math.max(0, from);
  return (
    <>
      {text.slice(0, start)}
      <mark>{text.slice(start, to)}</mark>
      {text.slice(to)}
    </>
  );
}
