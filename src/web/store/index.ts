// What is derived from the logs of searchable topics: see docs/internals/store.md.
export { type Bounds, boundsIn } from './columns/bounds.ts';
export { type Column, firstNumbers, type Placement } from './columns/column.ts';
export { lookedUp } from './columns/dictionary.ts';
export type { Chunk, Section } from './columns/pages.ts';
export {
  columnName,
  commonShape,
  type Digits,
  eachShape,
  HAS_VECTOR,
  type Kind,
  type Path,
  REST,
  type Shape,
  shapeAt,
  VALUE_KINDS,
  type ValueKind,
} from './columns/shape.ts';
export { TextTable } from './columns/text-table.ts';
export { grown, Texts } from './columns/texts.ts';
export { ZONE, type Zones, zonesOf } from './columns/zones.ts';
export { DiskBudget } from './follower/disk-budget.ts';
export { fileChunks } from './follower/file-chunks.ts';
export { type LogPiece, type LogSource, logRecords, ownNetwork } from './follower/log-records.ts';
export type { HostMethods } from './follower/messages.ts';
export { findMarks, knownIds } from './marks/marker.ts';
export type { DocumentId, Marks, MarksKind } from './marks/messages.ts';
export { hasAllOffsets, NO_OFFSETS, offsetBits, offsetTest } from './marks/offset-set.ts';
export { type FileFilling, fillFile } from './objects/fill-file.ts';
export type { ReadFailure } from './objects/object-access.ts';
export {
  type ByteRange,
  ObjectBytes,
  ObjectReadError,
  objectsOf,
  useObjects,
} from './objects/object-bytes.ts';
export { epochAt, hasDiverged, namesIn } from './parts/names.ts';
export { DamagedStoreError, type Description, describePart, PartFile } from './parts/part-file.ts';
export {
  type InvalidFile,
  type PartTools,
  presentPart,
  restOf,
  type StoredPartition,
  type UsablePart,
  usableParts,
} from './parts/usable-parts.ts';
export type { WantedParts } from './peer-parts.ts';
export { BROKEN_JSON, headersJson, OPAQUE, whyUndecoded } from './rows/record-texts.ts';
export { type Follower, type IndexStatus, type Store, type StoreThread, sharedStore } from './store.ts';
export type { TermPattern } from './terms/automaton.ts';
export type { Frequencies, Postings } from './terms/postings.ts';
export { type Phrase, Terms } from './terms/terms.ts';
export {
  allTexts,
  bothSets,
  eitherSet,
  NO_TEXTS,
  newTextSet,
  setWithout,
  sizeOfSet,
  type TextSet,
  textSetOf,
  textsInSet,
} from './terms/text-sets.ts';
