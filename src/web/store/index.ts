export { Column, firstNumbers } from './columns/column.ts';
export { type Chunk, Texts } from './columns/pages.ts';
export {
  columnName,
  commonShape,
  type Digits,
  eachShape,
  isVector,
  type Kind,
  type Path,
  type Shape,
  shapeAt,
  VALUE_KINDS,
  type ValueKind,
} from './columns/shape.ts';
export { mergedRows } from './parts/merge.ts';
export {
  createdMs,
  epochAt,
  hasDiverged,
  indexFiles,
  LINK_FOLDER,
  type ListedFile,
  namesIn,
  newIndexFile,
} from './parts/names.ts';
export {
  ColumnFile,
  DamagedStoreError,
  type Description,
  describeFile,
  type Origin,
  type Undecoded,
} from './parts/part-file.ts';
export { noteSchema, PartList } from './parts/part-list.ts';
export { type Rows, writeColumnFile } from './parts/part-writer.ts';
export {
  type InvalidFile,
  type PartTools,
  restOf,
  type StoredPartition,
  type UsablePart,
  usableParts,
} from './parts/usable-parts.ts';
export { RecordRows } from './rows/record-rows.ts';
export { BROKEN_JSON, headersJson, OPAQUE, whyUndecoded } from './rows/record-texts.ts';
