import type { LogEvent, LogFields } from '../../src/base/index.ts';
import type { RareState } from '../run/rare-states.ts';

const STATES: Partial<Record<LogEvent, RareState>> = {
  'snapshot installed': 'a snapshot replaces a log',
  'snapshot fetch failed': 'a snapshot could not be fetched',
  'snapshot continued': 'an interrupted snapshot is continued',
  'stray log deleted': 'a moved replica is deleted',
  'damage repaired': 'damaged records are repaired',
  'replica rebuild': 'a damaged replica is rebuilt',
  'only replica continues': 'one of two voters continues alone',
  'former folder returned': 'a node returns with its former data folder',
  'wal moved': 'the write-ahead log is moved',
};

/** The rare state that a server's log line reports, if any. Many last too briefly to be seen otherwise. */
export function stateOfLogLine(fields: LogFields): RareState | undefined {
  if (fields.event !== 'members changed') return fields.event && STATES[fields.event];
  const { votersOutgoing, learners } = fields as Record<string, readonly number[]>;
  if (votersOutgoing!.length > 0) return 'a joint configuration is in force';
  return learners!.length > 0 ? 'a learner is added' : undefined;
}
