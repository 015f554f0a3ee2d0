import type { LogFields } from '../../src/base/index.ts';
import type { RareState } from '../rare-states.ts';

const STATES: readonly (readonly [text: string, RareState])[] = [
  ['a snapshot replaced the log', 'a snapshot replaces a log'],
  ['a snapshot could not be fetched', 'a snapshot could not be fetched'],
  ['an interrupted snapshot was continued', 'an interrupted snapshot is continued'],
  ['deleting the log of', 'a moved replica is deleted'],
  [' from a copy', 'damaged records are repaired'],
  ['is rebuilt from the others', 'a damaged replica is rebuilt'],
  ['continues from its only copy', 'one of two voters continues alone'],
  ['came back with its former data folder', 'a node returns with its former data folder'],
  ['the write-ahead log was moved', 'the write-ahead log is moved'],
  ['the upgrade is finalized', 'an upgrade is finalized'],
];

/** The rare state that a server's log line reports, if any. Many last too briefly to be seen otherwise. */
export function stateOfLogLine(message: string, fields: LogFields): RareState | undefined {
  if (message !== 'the members of a partition changed') return STATES.find(([text]) => message.includes(text))?.[1];
  const { votersOutgoing, learners } = fields as Record<string, readonly number[]>;
  if (votersOutgoing!.length > 0) return 'a joint configuration is in force';
  return learners!.length > 0 ? 'a learner is added' : undefined;
}
