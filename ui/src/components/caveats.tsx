import type { QueryWarnings } from '../../../src/web/search/advice/query-warnings.ts';
import { Button } from './button.tsx';
import { Notice } from './notice.tsx';

/** What the server says about an answer. */
export interface AnswerNotes extends Partial<QueryWarnings> {
  /** How to make the query faster. */
  readonly hints?: readonly string[];
}

type Correction = NonNullable<QueryWarnings['correction']>;

/** Shows what an answer lacks, with a button for the correction of its query. */
export function Caveats({ of = {}, onFix }: { of: AnswerNotes | undefined; onFix?: (fix: Correction) => void }) {
  const { warnings = [], hints = [], correction } = of;
  return (
    <>
      {warnings.map((warning) => {
        const isFixable = onFix !== undefined && correction !== undefined && warning.startsWith(correction.reason);
        return (
          <Notice key={warning} tone="warn">
            {/* A warning may begin with a name, whose letters must stay. */}
            <span>
              {isFixable
                ? correction.reason
                : warning.replace(/^(the|groups) /, (word) => word[0]!.toUpperCase() + word.slice(1))}
            </span>
            {isFixable && <Button onClick={() => onFix(correction)}>{correction.label}</Button>}
          </Notice>
        );
      })}
      {hints.map((hint) => {
        const [text, command] = hint.split(/: (?=chronik )/);
        return (
          <Notice key={hint}>
            <span>
              {text}
              {command !== undefined && (
                <>
                  : <code>{command}</code>
                </>
              )}
            </span>
          </Notice>
        );
      })}
    </>
  );
}
