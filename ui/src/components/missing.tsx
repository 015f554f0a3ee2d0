import { useLoad } from '../load.ts';
import { href } from '../navigation.ts';
import { RequestError, withQuery } from '../request.ts';
import { Name } from './name.tsx';
import { Empty } from './notice.tsx';
import { similarNames } from './similar-names.ts';

/** Length of the prefix used to find similar names; typos are rare at the beginning. */
const SAME_LETTERS = 3;
/** Maximum number of names containing that prefix that are compared. */
const COMPARED_MAX = 200;
const SIMILAR_MAX = 5;

export function isMissing(error: Error | undefined): boolean {
  return error instanceof RequestError && error.status === 404;
}

interface MissingProps {
  readonly kind: 'topic' | 'group';
  readonly name: string;
}

/** Shown instead of a topic or group that does not exist. */
export function Missing({ kind, name }: MissingProps) {
  const path = withQuery(`_api/${kind}s`, { filter: name.slice(0, SAME_LETTERS), limit: COMPARED_MAX });
  const { data } = useLoad<{ topics?: readonly { name: string }[]; groups?: readonly { group: string }[] }>(path);
  const known = data?.topics?.map((topic) => topic.name) ?? data?.groups?.map(({ group }) => group) ?? [];
  const similar = similarNames(name, known, SIMILAR_MAX);
  return (
    <Empty>
      <p>There is no {kind} with this name.</p>
      {similar.length > 0 && (
        <>
          <p>Similar names:</p>
          <ul class="plain-list" aria-label="Similar names">
            {similar.map((each) => (
              <li key={each}>
                <Name text={each} href={href([`${kind}s`, each])} />
              </li>
            ))}
          </ul>
        </>
      )}
      <p>
        <a href={href([`${kind}s`])}>All {kind}s</a>
      </p>
    </Empty>
  );
}
