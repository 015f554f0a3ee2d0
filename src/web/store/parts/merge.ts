import { exactNumber } from '../../../decoding/index.ts';
import { withoutCodes } from '../columns/dictionary.ts';
import { type ColumnData, emptyLevels, type Levels } from '../columns/levels.ts';
import {
  commonShape,
  eachShape,
  listDepth,
  type Path,
  REST,
  type Shape,
  shapeAt,
  VALUE_KINDS,
  type ValueKind,
} from '../columns/shape.ts';
import { Texts } from '../columns/texts.ts';
import { NO_BYTES, RowBuilder, WholeDouble } from '../rows/row-builder.ts';
import type { PartFile } from './part-file.ts';
import type { Rows } from './part-writer.ts';

export function rowsOf(file: PartFile): Rows {
  const { rowCount, bytes, undecoded, shape } = file.description;
  const dataOf: Rows['dataOf'] = (path, kind) => {
    const column = file.column(path, shapeAt(shape, path)!.columns[kind]!);
    return { ...column.levels(), values: column.all() };
  };
  return { rowCount, bytes, undecoded, shape, dataOf };
}

/** Consecutive rows as one, a column at a time. The values of columns that exceed the limits together go to REST. */
export function mergedRows(all: readonly Rows[]): Rows {
  const shape = commonShape(
    all.map((rows) => rows.shape as Shape),
    true,
  );
  const isLost = ([path, kind]: ColumnName): boolean => shapeAt(shape, path)?.columns[kind] === undefined;
  let rest: RowBuilder | undefined;
  if (all.some((rows) => columnsOf(rows).some(isLost))) {
    rest = new RowBuilder();
    for (const rows of all)
      addRest(
        rest,
        rows,
        columnsOf(rows).filter((each) => each[0][0] === REST || isLost(each)),
      );
    shape.fields = [...shape.fields!.filter(([name]) => name !== REST), ...(rest.shape.fields as [string, Shape][])];
  }
  return {
    rowCount: all.reduce((sum, { rowCount }) => sum + rowCount, 0),
    bytes: all.reduce((sum, { bytes }) => sum + bytes, 0),
    undecoded: Object.fromEntries(all.toReversed().flatMap(({ undecoded }) => Object.entries(undecoded))),
    shape,
    dataOf(path, kind) {
      if (rest !== undefined && path[0] === REST) return rest.dataOf(path, kind);
      const parts = all.map((rows) =>
        shapeAt(rows.shape, path)?.columns[kind] ? rows.dataOf(path, kind) : levelsWithout(rows, path),
      );
      return {
        repetitions: Buffer.concat(parts.map(({ repetitions }) => repetitions)),
        definitions: Buffer.concat(parts.map(({ definitions }) => definitions)),
        values: joined(parts.flatMap((part) => ('values' in part ? [withoutCodes(part as ColumnData)] : []))),
      };
    },
  };
}

type ColumnName = readonly [path: Path, kind: ValueKind];

/** The columns that hold leaves. */
function columnsOf({ shape }: Rows): ColumnName[] {
  return [...eachShape(shape)].flatMap(([path, { columns }]) =>
    VALUE_KINDS.flatMap((kind): ColumnName[] => (kind !== 'object' && columns[kind] ? [[path, kind]] : [])),
  );
}

function addRest(rest: RowBuilder, rows: Rows, columns: readonly ColumnName[]): void {
  const readers = columns.map((column) => leavesByRow(rows, column));
  for (let row = 0; row < rows.rowCount; row++) {
    for (const addRow of readers) addRow(rest);
    rest.endRow();
  }
}

/** Each call adds the leaves of the next row. Decoding all at once would take ten times the column's size. */
function leavesByRow(rows: Rows, [path, kind]: ColumnName): (rest: RowBuilder) => void {
  const { repetitions, definitions, values, codes } = rows.dataOf(path, kind);
  const defined = 2 * listDepth(path) + 1;
  // U+FFFD cannot be told from the surrogate that it has replaced.
  const isAltered = kind === 'string' && shapeAt(rows.shape, path)!.isAltered === true;
  let [at, next] = [0, 0];
  return (rest) => {
    do {
      if (definitions[at] !== defined) continue;
      const value = values.at(codes?.[next] ?? next)!;
      next++;
      rest.addToRest(isAltered ? String(value).replaceAll('\ufffd', '\ud800') : leafOf(kind, value));
    } while (++at < definitions.length && repetitions[at] !== 0);
  };
}

function leafOf(kind: ValueKind, value: string | number): unknown {
  if (kind === 'boolean') return value === 1;
  if (kind === 'double') return new WholeDouble(value as number);
  if (kind === 'digits') return exactNumber(value as string);
  return kind === 'bytes' ? NO_BYTES : value;
}

/** The levels of a column that the rows lack: those of the innermost list around it that they have. */
function levelsWithout(rows: Rows, path: Path): Levels {
  const itemPath = path.slice(0, path.lastIndexOf(null) + 1);
  if (itemPath.length === 0) return emptyLevels(rows.rowCount);
  if (shapeAt(rows.shape, itemPath)?.columns.object === undefined) return levelsWithout(rows, itemPath.slice(0, -1));
  const { repetitions, definitions } = rows.dataOf(itemPath, 'object');
  const missing = 2 * listDepth(itemPath);
  return { repetitions, definitions: definitions.map((level) => Math.min(level, missing)) };
}

function joined(parts: readonly ColumnData['values'][]): ColumnData['values'] {
  if (parts[0] instanceof Texts) {
    const size = (parts as Texts[]).reduce((sum, { encoded }) => sum + encoded.length, 4);
    const texts = new Texts(Buffer.allocUnsafe(size));
    for (const part of parts) texts.addAll(part as Texts);
    return texts;
  }
  const numbers = new Float64Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    numbers.set(part as Float64Array, at);
    at += part.length;
  }
  return numbers;
}
