import { useEffect, useMemo, useState } from 'preact/hooks';
import { Empty, ErrorNotice, Notice } from '../../components/index.ts';
import { zoneName } from '../../preferences.ts';
import { type RequestError, send } from '../../request.ts';
import { useColumns } from '../topic/messages/use-columns.ts';
import { usualColumns } from './hit-fields.ts';
import { HitTable } from './hit-table.tsx';
import type { Hit } from './use-search.ts';

const POLL_MS = 1_000;
const HITS_MAX = 200;

interface Followed {
  readonly hits: readonly Hit[];
  readonly position: string;
  readonly hasMore: boolean;
  readonly warnings: readonly string[];
}

interface FollowingProps {
  readonly topics: string;
  readonly query: string;
  readonly onAround: (hit: Hit) => void;
}

/** The newest matches, and each new one as it arrives. */
export function Following({ topics, query, onAround }: FollowingProps) {
  const [hits, setHits] = useState<readonly Hit[]>();
  const [warnings, setWarnings] = useState<readonly string[]>([]);
  const [error, setError] = useState<Error>();
  const timeZone = zoneName.value;
  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    const poll = async (position?: string): Promise<void> => {
      let next = position;
      try {
        const body = { topics: topics || '*', query, timeZone, position, values: 'text' };
        const answer: Followed = await (await send('_api/search/follow', { method: 'POST', body, signal })).json();
        // A page that is far behind skips to the newest matches, since it shows only those.
        next = answer.hasMore ? undefined : answer.position;
        const added = answer.hits.toReversed();
        if (position === undefined || added.length > 0)
          setHits((before = []) => [...added, ...(position === undefined ? [] : before)].slice(0, HITS_MAX));
        if (position === undefined || answer.warnings.length > 0) setWarnings(answer.warnings);
        setError(undefined);
      } catch (failure) {
        if (signal.aborted) return;
        setError(failure as Error);
        if ((failure as RequestError).status === 400) return;
      }
      setTimeout(() => signal.aborted || poll(next), POLL_MS);
    };
    setHits(undefined);
    void poll();
    return () => controller.abort();
  }, [topics, query, timeZone]);
  // The columns stay as the first matches have them.
  const usual = useMemo(() => usualColumns(hits ?? []), [topics, query, (hits?.length ?? 0) > 0]);
  const { names } = useColumns({ usual });
  return (
    <>
      {error !== undefined && <ErrorNotice error={error} />}
      {warnings.map((text) => (
        <Notice key={text} tone="warn">
          {text}
        </Notice>
      ))}
      <p role="status" class="muted">
        Following: new matches appear at the top, and the newest {HITS_MAX} stay.
      </p>
      {hits?.length === 0 && <Empty>No match yet.</Empty>}
      {hits !== undefined && hits.length > 0 && <HitTable hits={hits} columns={names} showsAll onAround={onAround} />}
    </>
  );
}
