export { readInputRecord } from './input-record.ts';
export { Outbox, type SentRecord } from './outbox.ts';
