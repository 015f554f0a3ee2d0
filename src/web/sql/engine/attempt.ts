import type { DuckRun, FromDuck } from '../duck/types.ts';
import type { SqlColumn, SqlEnd } from '../messages.ts';
import { queryError, type SqlError } from '../sql-error.ts';
import { type EngineFailure, mismatchFailure, readFailure } from './failures.ts';
import { Feeds } from './feeds.ts';
import { readOnlyNewest } from './newest.ts';
import { NoDecimalError, NoTextError } from './page-builder.ts';
import type { EngineParts } from './parts.ts';
import type { Piece, RowOutbox } from './row-outbox.ts';
import type { Syntax } from './syntax.ts';
import type { Undecoded } from './undecoded.ts';
import type { TopicView, Views } from './views.ts';

const PROGRESS_MS = 250;

/** Destination of an attempt's rows: a buffer of limited size, or directly the client. */
export type RowTarget =
  | { readonly heldBytesMax: number }
  | {
      readonly outbox: RowOutbox /** The receiver can discard the rows of a failed attempt. */;
      readonly mayRepeat?: true;
    };

export interface Result extends SqlEnd {
  readonly columns: readonly SqlColumn[];
  /** The buffered rows. */
  readonly pieces: readonly Piece[];
  readonly warnings: readonly string[];
  readonly undecoded: readonly Undecoded[];
}

/** Runs a query once over its views. Returns 'too large' if the rows exceed the buffer. */
export async function attempt(
  parts: EngineParts,
  { views, syntax, run }: { readonly views: Views; readonly syntax: Syntax; readonly run: DuckRun },
  target: RowTarget,
  signal: AbortSignal,
): Promise<Result | EngineFailure | 'too large'> {
  const { duck, decoder, send } = parts;
  const over = new AbortController();
  const feeds = new Feeds(decoder, duck, AbortSignal.any([over.signal, signal]));
  const indexedRecords = [...views.byId.values()].reduce((sum, { read }) => sum + read.indexedRecords, 0);
  const sendProgress = (): void => send({ kind: 'progress', progress: { ...feeds.progress, indexedRecords } });
  const timer = setInterval(sendProgress, PROGRESS_MS);
  try {
    for (const each of views.byId.values()) noteStored(each, feeds);
    // The search for the newest rows may go back before the ranges of a saved query.
    const mayNarrow = run.format !== 'columns' && !views.hasFixedRanges;
    const [view, ...others] = views.byId.values();
    if (view !== undefined && others.length === 0 && view.read.indexedRecords === 0 && mayNarrow)
      await readOnlyNewest(syntax, view, parts, feeds);
    const outcome = Promise.withResolvers<SqlEnd | EngineFailure>();
    let columns: readonly SqlColumn[] = [];
    const pieces: Piece[] = [];
    let bytesLeft = 'heldBytesMax' in target ? target.heldBytesMax : 0;
    duck.onMessage = (message: FromDuck) => {
      if (message.kind === 'scan') void feeds.feed(views.byId.get(message.table)!, message.columns, message.port);
      else if (message.kind === 'columns') {
        ({ columns } = message);
        if ('outbox' in target) send({ kind: 'columns', columns });
      } else if (message.kind === 'rows') {
        if ('outbox' in target) void target.outbox.send(message).then(() => over.signal.aborted || duck.taken());
        else {
          pieces.push(message);
          bytesLeft -= message.bytes.length;
          if (bytesLeft < 0) duck.interrupt();
          else duck.taken();
        }
      } else if (message.kind === 'end') outcome.resolve(message);
      else if (message.kind === 'failed') outcome.resolve(readFailure(message.error, message.prefixBytes));
    };
    signal.throwIfAborted();
    duck.run({ kind: 'run', run });
    const result = await outcome.promise;
    signal.throwIfAborted();
    if (bytesLeft < 0) return 'too large';
    if ('type' in result) return feeds.failure === undefined ? result : feedFailure(feeds.failure, feeds, views);
    const warnings = [...views.byId.values()].flatMap((each) => [...each.columns.warnings]);
    const { rowCount, isTruncated } = result;
    return {
      rowCount,
      isTruncated,
      columns,
      pieces,
      undecoded: feeds.undecoded,
      warnings: [...new Set([...warnings, ...feeds.warnings])],
    };
  } finally {
    clearInterval(timer);
    over.abort();
    sendProgress();
  }
}

/** The warnings that a scan would give for the records that the columns stand for. */
function noteStored({ topic, read, columns }: TopicView, feeds: Feeds): void {
  const isDecoded = {
    key: columns.decodedKey !== undefined,
    value: columns.decodedValue !== undefined || columns.fields.size > 0,
  };
  for (const side of ['key', 'value'] as const) {
    const first = isDecoded[side] ? read.undecoded(side) : undefined;
    if (first !== undefined) feeds.noteUndecoded(topic, side, first.place, first.reason);
  }
  if (read.unresolved !== undefined && (isDecoded.key || isDecoded.value)) feeds.noteUnresolved(topic, read.unresolved);
}

function feedFailure(failure: Error, { failedSource }: Feeds, views: Views): EngineFailure {
  if (!(failure instanceof NoTextError || failure instanceof NoDecimalError)) throw failure;
  const [id, { table }] = [...views.byId].find(([, source]) => source === failedSource)!;
  if (failure instanceof NoDecimalError) return mismatchFailure(id, failure.partition, failure.offset);
  if (failure.column === 'key') table.keyType = 'BLOB';
  else {
    table.valueType = 'BLOB';
    table.isDecoded = true;
  }
  return { type: 'NoText', message: failure.message };
}

export function tooLarge(bytesMax: number): SqlError {
  const message = `the result is larger than ${Math.round(bytesMax / 1024 / 1024)} MB`;
  return queryError(message, {
    type: 'ResultTooLarge',
    hint: 'select fewer columns or rows, or ask for NDJSON, CSV or Parquet',
  });
}
