export { readInputRecord } from './input-record.ts';
export { Outbox, type SentRecord } from './outbox.ts';
export { NO_RULES, topicRules } from './topic-rules.ts';
