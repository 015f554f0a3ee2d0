import { Button, Timestamp } from '../../../components/index.ts';
import { formatCount, formatCounted } from '../../../format.ts';
import { setQuery } from '../../../navigation.ts';
import { zoneName } from '../../../preferences.ts';
import type { Faults, Loaded } from './loader.ts';
import type { Tailed } from './tail.ts';

/** How far a search is. */
export function SearchState({ loaded, onStop, onMore }: { loaded: Loaded; onStop: () => void; onMore: () => void }) {
  const { progress, isLoading, isEnd, faults, records } = loaded;
  if (progress === undefined) return <div class="message-state">{isLoading ? 'Looking …' : ''}</div>;
  const { scannedRecords, totalRecords, place } = progress;
  return (
    <div class="message-state">
      <progress max={Math.max(1, totalRecords)} value={scannedRecords} aria-label="Records looked at" />
      <span role="status">
        <b>{formatCount(records.length)}</b> {records.length === 1 ? 'match' : 'matches'} in{' '}
        {formatCount(scannedRecords)} of {formatCounted(totalRecords, 'record')}
        {isLoading && place !== null && (
          <>
            , at <Timestamp ms={place.timestampMs} />
          </>
        )}
      </span>
      <span class="muted">times in {zoneName.value}</span>
      {isLoading ? <Button onClick={onStop}>Stop</Button> : !isEnd && <Button onClick={onMore}>Find more</Button>}
      {faults !== undefined && <FaultsLink faults={faults} />}
    </div>
  );
}

function FaultsLink({ faults: { count, first } }: { faults: Faults }) {
  const place = first.line === undefined ? '' : ` (line ${first.line}, column ${first.column})`;
  return (
    <span class="faults">
      {formatCounted(count, 'record')} could not be checked: {first.message}
      {place}.{' '}
      <button type="button" class="link" onClick={() => setQuery({ partition: first.partition, offset: first.offset })}>
        Show the first
      </button>
    </span>
  );
}

/** What a live tail does, and what it leaves out. */
export function TailState({
  tailed,
  isPaused,
  onPause,
}: {
  tailed: Tailed;
  isPaused: boolean;
  onPause: (isPaused: boolean) => void;
}) {
  const { isConnected, perSecond, skipped, heldCount } = tailed;
  return (
    <div class="message-state">
      <span class={isConnected ? 'live' : 'live off'} role="status">
        {isConnected ? 'Live' : 'Connecting …'}
      </span>
      <span>{formatCount(perSecond)} a second</span>
      {skipped > 0 && (
        <span title="The list shows at most 500 records a second.">{formatCount(skipped)} not shown</span>
      )}
      <Button onClick={() => onPause(!isPaused)}>{isPaused ? 'Go on' : 'Pause'}</Button>
      {heldCount > 0 && (
        <Button kind="primary" onClick={() => onPause(false)}>
          ↑ {formatCount(heldCount)} new
        </Button>
      )}
    </div>
  );
}
