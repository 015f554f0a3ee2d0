export { type CsvFile, type CsvOptions, type CsvRecord, readCsv } from './csv/csv-file.ts';
export { readInputRecord } from './input-record.ts';
export { Outbox } from './outbox.ts';
export { NO_RULES, topicRules } from './topic-rules.ts';
export type { SentRecord } from './valid-records.ts';
