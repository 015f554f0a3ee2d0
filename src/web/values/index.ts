// What the values of records mean, for scans and the store alike: their words, dates, numbers and keys.
export { Analyzer } from './analyzer.ts';
export { withoutColours } from './colours.ts';
export { type DateParser, type DateParts, nanosOf, parseDate, timeOf, type WrittenTime, writtenTime } from './dates.ts';
export { isStopWord, otherStems, stemOf, writtenPart } from './english.ts';
export { EpochTime, epochTime, UNIT_DIGITS, withEpochTimes } from './epoch-times.ts';
export { DOCUMENT_HEADER, headersOf, ID_HEADER, NO_HEADERS } from './headers.ts';
export { keyText, keyWord, sortedJson } from './key-text.ts';
export {
  askedValueWord,
  compareScalars,
  compareTexts,
  DATE_MARK,
  dateOf,
  eachLeaf,
  IRREGULAR_MARK,
  isLeaf,
  isMarkCode,
  isText,
  type Leaf,
  mayBeDate,
  numberOf,
  type Scalar,
  scalarOf,
  textOf,
  VALUE_MARK,
  valueWord,
  wordsOfLeaf,
} from './leaves.ts';
export { type PhraseWord, sloppyCount } from './sloppy-phrase.ts';
export { MONTHS, NOTATIONS } from './time-notations.ts';
export { WORD_LENGTH_MAX, type WordSpan, wordSpans, wordsOf } from './words.ts';
export { DAY_MS, fromLocal, parseOffset, UTC, type Zone } from './zone.ts';
