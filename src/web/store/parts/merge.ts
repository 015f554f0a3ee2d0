import { type ColumnData, emptyLevels, type Levels, type Value } from '../columns/levels.ts';
import { commonShape, listDepth, type Path, shapeAt, type ValueKind } from '../columns/shape.ts';
import type { ColumnFile } from './part-file.ts';
import type { Rows } from './part-writer.ts';

/** The rows of consecutive files as one, a column at a time. `isKept` says by row whether it stays, for one file. */
export function mergedRows(files: readonly ColumnFile[], isKept?: Uint8Array): Rows {
  const all = files.map(({ description }) => description);
  const total = all.reduce((sum, { rowCount }) => sum + rowCount, 0);
  const rowCount = isKept?.reduce((sum, each) => sum + each, 0) ?? total;
  return {
    rowCount,
    bytes: rowCount === 0 ? 0 : Math.ceil((all.reduce((sum, { bytes }) => sum + bytes, 0) * rowCount) / total),
    undecoded: Object.fromEntries(all.toReversed().flatMap(({ undecoded }) => Object.entries(undecoded))),
    shape: commonShape(
      all.map(({ shape }) => shape),
      true,
    ),
    dataOf(path, kind) {
      const parts = files.map((file) => dataIn(file, path, kind));
      if (isKept !== undefined) return keptRows(parts[0]!, isKept, 2 * listDepth(path) + 1);
      return {
        repetitions: Buffer.concat(parts.map(({ repetitions }) => repetitions)),
        definitions: Buffer.concat(parts.map(({ definitions }) => definitions)),
        values: ([] as Value[]).concat(...parts.map(({ values }) => values)),
      };
    },
  };
}

function dataIn(file: ColumnFile, path: Path, kind: ValueKind): ColumnData {
  const chunk = shapeAt(file.description.shape, path)?.columns[kind];
  if (chunk === undefined) return { ...levelsWithout(file, path), values: [] };
  const column = file.column(path, chunk);
  return { ...column.levels(), values: column.all() };
}

/** The levels of a column that the file lacks: those of the innermost list around it that the file has. */
function levelsWithout(file: ColumnFile, path: Path): Levels {
  const itemPath = path.slice(0, path.lastIndexOf(null) + 1);
  if (itemPath.length === 0) return emptyLevels(file.description.rowCount);
  const chunk = shapeAt(file.description.shape, itemPath)?.columns.object;
  if (chunk === undefined) return levelsWithout(file, itemPath.slice(0, -1));
  const { repetitions, definitions } = file.column(itemPath, chunk).levels();
  const missing = 2 * listDepth(itemPath);
  return { repetitions, definitions: definitions.map((level) => Math.min(level, missing)) };
}

function keptRows({ repetitions, definitions, values }: ColumnData, isKept: Uint8Array, defined: number): ColumnData {
  const kept: Value[] = [];
  let [row, position, count] = [-1, 0, 0];
  for (let at = 0; at < definitions.length; at++) {
    if (repetitions[at] === 0) row++;
    const value = definitions[at] === defined ? values[position++] : undefined;
    if (isKept[row] === 0) continue;
    if (value !== undefined) kept.push(value);
    repetitions[count] = repetitions[at]!;
    definitions[count++] = definitions[at]!;
  }
  return { repetitions: repetitions.subarray(0, count), definitions: definitions.subarray(0, count), values: kept };
}
