// The messages of the server.
import { statusOf } from '../api/index.ts';
import { counted, int16, int32, isBinaryAt, message, type SqlColumn, SqlError, typeFor } from '../sql/index.ts';

export interface Column {
  readonly name: string;
  readonly oid: number;
  readonly size: number;
  readonly modifier: number;
}

export interface Notice {
  readonly severity: 'WARNING' | 'NOTICE';
  readonly text: string;
}

/** The SQLSTATE of a failure that has none of its own, by its type or else by its HTTP status. */
const STATES: Readonly<Record<string, string>> = {
  ResourcesExhausted: '53200',
  400: '42000',
  403: '42501',
  404: '42P01',
  409: '40001',
  422: '22000',
  429: '53000',
  503: '58000',
  504: '57014',
};

/** The result's types differ from those that the client was told. Drivers know this error by its routine. */
export class ChangedTypes extends SqlError {
  constructor(change: string) {
    const hint = 'a record did not fit the types so far: run the query again, or cast the column';
    const message = `cached plan must not change result type: ${change}`;
    super({ status: 409, type: 'QueryError', sqlState: '0A000', message, hint });
  }
}

export function columnOf({ name, type, postgres }: SqlColumn): Column {
  const { oid, size, modifier } = postgres ?? typeFor(type);
  return { name, oid, size, modifier };
}

/** RowDescription, or NoData. */
export function description(columns: readonly Column[] | undefined, formats: readonly number[]): Buffer {
  if (columns === undefined) return message('n');
  const fields = columns.map(({ name, oid, size, modifier }, at) =>
    // No column is said to come from a table: that takes six bytes.
    Buffer.concat([
      Buffer.from(`${name.replaceAll('\0', '')}\0`),
      Buffer.alloc(6),
      int32(oid),
      int16(size),
      int32(modifier),
      int16(Number(isBinaryAt(formats, at))),
    ]),
  );
  return message('T', counted(fields));
}

export function notice({ severity, text }: Notice): Buffer {
  return message('N', `S${severity}`, `V${severity}`, severity === 'WARNING' ? 'C01000' : 'C00000', `M${text}`, '');
}

/** `before(position)` is the text of the query before a position of the failure. */
export function errorResponse(error: unknown, severity: 'ERROR' | 'FATAL', before?: (at: number) => string): Buffer {
  const {
    sqlState,
    type = '',
    hint,
    position,
  } = error instanceof SqlError ? error.failure : ({} as Partial<SqlError['failure']>);
  return message(
    'E',
    `S${severity}`,
    `V${severity}`,
    `C${sqlState ?? STATES[type] ?? STATES[statusOf(error)] ?? 'XX000'}`,
    `M${(error as Error).message}`,
    ...(hint === undefined ? [] : [`H${hint.replaceAll('allow_partial', 'SET chronik.allow_partial = on')}`]),
    // PostgreSQL counts code points from 1.
    ...(position === undefined || before === undefined ? [] : [`P${[...before(position)].length + 1}`]),
    ...(error instanceof ChangedTypes ? ['RRevalidateCachedQuery'] : []),
    '',
  );
}
