import { signal } from '@preact/signals';
import { formatDuration } from '../format.ts';
import { timeZone } from '../preferences.ts';

/** Changes every second. A component that reads a signal is not rendered again with its parent, so ages need this. */
const tick = signal(0);
setInterval(() => tick.value++, 1_000);

function inZone(ms: number, zone: 'local' | 'utc'): string {
  const date = new Date(ms);
  if (zone === 'utc') return date.toISOString().replace('T', ' ').replace('Z', ' UTC');
  const shifted = new Date(ms - date.getTimezoneOffset() * 60_000);
  return shifted.toISOString().slice(0, -1).replace('T', ' ');
}

/** A time in the chosen zone, as text. */
export function timeText(ms: number): string {
  return inZone(ms, timeZone.value);
}

/** A time in the chosen zone, to the millisecond; the tooltip has the other zone and how long ago it was. */
export function Timestamp({ ms }: { ms: number | null | undefined }) {
  if (ms === null || ms === undefined || ms < 0) return <>–</>;
  const zone = timeZone.value;
  const other = `${inZone(ms, zone === 'utc' ? 'local' : 'utc')}\n${ago(ms)}`;
  return (
    <time dateTime={new Date(ms).toISOString()} title={other}>
      {inZone(ms, zone)}
    </time>
  );
}

/** How long ago something was, in its largest unit; the tooltip has the time. */
export function Age({ ms }: { ms: number | null | undefined }) {
  if (ms === null || ms === undefined || ms < 0) return <>–</>;
  void tick.value;
  return (
    <time dateTime={new Date(ms).toISOString()} title={inZone(ms, timeZone.value)}>
      {ago(ms)}
    </time>
  );
}

function ago(ms: number): string {
  const ageMs = Date.now() - ms;
  return ageMs < 1_000 ? 'now' : `${formatDuration(ageMs).split(' ').slice(0, 2).join(' ')} ago`;
}
