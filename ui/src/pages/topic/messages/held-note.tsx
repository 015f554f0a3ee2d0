import { Button, Notice, PageLink } from '../../../components/index.ts';
import { formatCounted } from '../../../format.ts';
import { useLoad } from '../../../load.ts';
import { href } from '../../../navigation.ts';
import { topicPath } from './types.ts';
import { changeView } from './view.ts';

const EVERY_MS = 10_000;
const NAMED_MAX = 3;

/** From `offset` on, an open transaction holds back this many records. */
export interface Held {
  readonly partition: number;
  readonly offset: number;
  readonly records: number;
}

const NONE: readonly Held[] = [];

export function useHeld(topic: string): readonly Held[] {
  const { data } = useLoad<{ partitions: readonly Held[] }>(`${topicPath(topic)}/held`, { everyMs: EVERY_MS });
  return data?.partitions ?? NONE;
}

/** Says which records consumers do not get yet, and whether the list has them. */
export function HeldNote({ held, isShown }: { held: readonly Held[]; isShown: boolean }) {
  if (held.length === 0 && !isShown) return null;
  const total = held.reduce((sum, { records }) => sum + records, 0);
  const places = held.slice(0, NAMED_MAX).map((each) => `partition ${each.partition} from offset ${each.offset}`);
  return (
    <Notice>
      <span>
        {held.length > 0 && (
          <>
            An <PageLink to={href(['transactions'])}>open transaction</PageLink> holds back{' '}
            {formatCounted(total, 'record')} ({places.join(', ')}
            {held.length > NAMED_MAX && ' and others'}).{' '}
          </>
        )}
        {isShown && 'The list includes uncommitted records, also those of aborted transactions.'}
      </span>
      <Button onClick={() => changeView({ isolation: isShown ? '' : 'read_uncommitted' })}>
        {isShown ? 'Show only committed records' : 'Show uncommitted records'}
      </Button>
    </Notice>
  );
}
