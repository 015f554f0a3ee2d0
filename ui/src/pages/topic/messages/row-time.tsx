import { Timestamp } from '../../../components/index.ts';
import { timeZone } from '../../../preferences.ts';

const MINUTE_MS = 60_000;

/** A time in the list. Where space is short, only the parts that differ from the current time are shown. */
export function RowTime({ ms }: { ms: number }) {
  return (
    <>
      <span class="long">
        <Timestamp ms={ms} />
      </span>
      <span class="short">{shortText(ms)}</span>
    </>
  );
}

function shortText(ms: number): string {
  if (ms < 0) return '–';
  const [text, now] = [isoText(ms), isoText(Date.now())];
  return text.slice(0, 10) === now.slice(0, 10) ? text.slice(11, 23) : `${text.slice(5, 10)} ${text.slice(11, 19)}`;
}

/** Formats a time in the chosen zone. */
function isoText(ms: number): string {
  const shift = timeZone.value === 'utc' ? 0 : new Date(ms).getTimezoneOffset() * MINUTE_MS;
  return new Date(ms - shift).toISOString();
}
