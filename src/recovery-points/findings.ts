import type { ObjectStoreFailure } from '../object-store/index.ts';

/**
 * - `note`: the result is complete, and the user should know this;
 * - `damage`: something is lost or unusable, and another attempt cannot help;
 * - `failure`: something is not done yet, and another attempt can complete it.
 */
type Severity = 'note' | 'damage' | 'failure';

/**
 * Names what a finding or a refusal is about, for programs in the same process, such as the simulator's checks: the
 * sentence may be reworded at any time. Commands do not print it.
 */
export type FindingKind =
  | 'cluster not named'
  | 'cluster running'
  | 'damaged segment'
  | 'former defaults kept'
  | 'leader missing'
  | 'nothing stored'
  | 'own topics'
  | 'watermarks missing'
  | `store ${ObjectStoreFailure}`;

/** Whatever a restore, a backup or a check has to say beside its tables. */
export interface Finding {
  readonly severity: Severity;
  /** What happened, where, and what to do. */
  readonly text: string;
  readonly kind?: FindingKind | undefined;
  /** Absent if the finding concerns no single topic. */
  readonly topicId?: string | undefined;
  /** Present if the finding concerns a single partition. */
  readonly partition?: number;
}

export function finding(severity: Severity, text: string, topicId?: string): Finding {
  return { severity, text, topicId };
}

export function damageIn(
  { topic, topicId, partition }: { readonly topic: string; readonly topicId: string; readonly partition: number },
  text: string,
): Finding {
  return { severity: 'damage', text: `${topic}-${partition}: ${text}`, topicId, partition };
}

/** The result of a command. Only `complete` has the exit status 0. */
export function verdictOf(findings: readonly Finding[]): 'complete' | 'damaged' | 'unfinished' {
  if (findings.some(({ severity }) => severity === 'failure')) return 'unfinished';
  return findings.some(({ severity }) => severity === 'damage') ? 'damaged' : 'complete';
}
