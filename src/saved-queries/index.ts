export { lasting, nextGroups, retire, stateOf } from './alert.ts';
export {
  ALERTS_TOPIC,
  ANONYMOUS,
  completeDefinition,
  conditionText,
  DEFINITION_FIELDS,
  type Definition,
  durationMs,
  isAlert,
  LIST_FIELDS,
  TEXT_FIELDS,
} from './definition.ts';
export type {
  Change,
  Commit,
  Group,
  Labels,
  ListedQuery,
  Measurement,
  Notice,
  Owner,
  Positions,
  Progress,
  ResumePosition,
  RunReport,
  SavedQuery,
  WindowStart,
} from './types.ts';
