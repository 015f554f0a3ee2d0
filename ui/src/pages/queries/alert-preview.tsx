import { useEffect, useState } from 'preact/hooks';
import { Notice, timeText } from '../../components/index.ts';
import { formatCounted } from '../../format.ts';
import { useSettled } from '../../load.ts';
import { request } from '../../request.ts';
import { type Change, type Definition, groupText } from './types.ts';

const CHANGES_SHOWN = 5;
const HEIGHT = 60;

interface Preview {
  readonly runs: readonly { readonly atMs: number; readonly value: number | null; readonly firing: number }[];
  readonly changes: readonly (Change & { readonly atMs: number })[];
}

/** When an alert would have fired, and its value at each run. */
export function AlertPreview({ definition }: { definition: Definition }) {
  const asked = useSettled(JSON.stringify({ ...definition, description: '', notify: [] }), 500);
  const [answer, setAnswer] = useState<Preview | Error>();
  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    setAnswer(undefined);
    request<Preview>('_api/alert-preview', { method: 'POST', body: JSON.parse(asked), signal }).then(
      setAnswer,
      (error: Error) => signal.aborted || setAnswer(error),
    );
    return () => controller.abort();
  }, [asked]);
  if (answer === undefined) return <p class="alert-preview hint">Looking at when it would have fired…</p>;
  if (answer instanceof Error) return <Notice tone="warn">{answer.message}</Notice>;
  const { runs, changes } = answer;
  const fired = changes.filter(({ state }) => state === 'firing');
  const limit = definition.above ?? definition.below ?? 0;
  const top = Math.max(1, limit, ...runs.map(({ value }) => value ?? 0));
  const yOf = (value: number): number => HEIGHT - (HEIGHT * Math.max(0, value)) / top;
  const minute = (ms: number): string => timeText(ms).replace(/\.\d+/, '');
  return (
    <figure class="alert-preview">
      <figcaption aria-live="polite">
        It would have fired <strong>{formatCounted(fired.length, 'time')}</strong> since {minute(runs[0]!.atMs)}.
      </figcaption>
      <svg viewBox={`0 0 ${runs.length} ${HEIGHT}`} preserveAspectRatio="none" aria-hidden="true">
        {runs.map(({ atMs, value, firing }, x) => (
          <g key={atMs}>
            <title>{`${minute(atMs)}: ${value ?? 'no value'}`}</title>
            <rect class={firing > 0 ? 'firing' : 'calm'} x={x} width={1} height={HEIGHT} />
            <rect class="bar" x={x} y={yOf(value ?? 0)} width={1} height={HEIGHT} />
          </g>
        ))}
        <line x1={0} x2={runs.length} y1={yOf(limit)} y2={yOf(limit)} />
      </svg>
      <ul>
        {fired.slice(-CHANGES_SHOWN).map(({ atMs, labels, value }) => (
          <li key={`${atMs} ${groupText(labels)}`}>
            {minute(atMs)} {groupText(labels)} <span class="muted">with {value ?? 'no value'}</span>
          </li>
        ))}
      </ul>
    </figure>
  );
}
