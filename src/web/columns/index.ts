export { Column, firstNumbers } from './column.ts';
export {
  ColumnFile,
  DamagedStoreError,
  type Description,
  describeFile,
  type Origin,
  type Undecoded,
} from './column-file.ts';
export { type Rows, writeColumnFile } from './file-writer.ts';
export { mergedRows } from './merge.ts';
export { type Chunk, Texts } from './pages.ts';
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
export { noteSchema, PartList } from './parts/part-list.ts';
export {
  type InvalidFile,
  type PartTools,
  restOf,
  type StoredPartition,
  type UsablePart,
  usableParts,
} from './parts/usable-parts.ts';
export { RecordRows } from './record-rows.ts';
export { BROKEN_JSON, headersJson, OPAQUE, whyUndecoded } from './record-texts.ts';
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
} from './shape.ts';
