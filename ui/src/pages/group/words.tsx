import { Badge } from '../../components/index.ts';
import { formatCount, formatDuration, formatRate } from '../../format.ts';
import type { GroupRow } from './types.ts';

const GOOD: ReadonlySet<string> = new Set(['STABLE']);
const PASSING = /REBALANCE|ASSIGNING|RECONCILING/;

/** Formats a state such as PREPARING_REBALANCE for display. */
export function stateText(state: string): string {
  return state.toLowerCase().replaceAll('_', ' ');
}

/** The problem of a group in a list. Only an urgent one has a colour. */
export function ProblemBadge({ group: { problem, problemTone, isUrgent } }: { group: GroupRow }) {
  if (problem === null) return null;
  return (
    <span class="group-problem">
      {isUrgent ? <Badge tone={problemTone!}>{problem}</Badge> : <span class="hint">{problem}</span>}
    </span>
  );
}

export function StateBadge({ state }: { state: string }) {
  const tone = GOOD.has(state) ? 'good' : PASSING.test(state) ? 'warn' : state === 'NOT_READY' ? 'bad' : 'plain';
  return <Badge tone={tone}>{stateText(state)}</Badge>;
}

/** Without a commit or a leader, the lag is unknown; a sum without such partitions is a lower bound. */
export function lagText(lag: number | null, unknownCount = 0): string {
  return lag === null ? 'unknown' : `${unknownCount > 0 ? '≥ ' : ''}${formatCount(lag)}`;
}

/** By how much the lag changes: `+120/s`. */
export function trendText(perSecond: number | null): string {
  if (perSecond === null) return '';
  if (Math.abs(perSecond) < 0.05) return 'steady';
  return `${perSecond > 0 ? '+' : '−'}${formatRate(Math.abs(perSecond))}/s`;
}

/** `4 min ago`, against the clock of the server. */
export function agoText(ms: number | null, nowMs: number): string {
  if (ms === null) return '–';
  const ageMs = Math.max(0, nowMs - ms);
  return ageMs < 1_000 ? 'now' : `${formatDuration(ageMs)} ago`;
}

/** Formats partitions as `0, 2, 5–7`. */
export function partitionsText(partitions: readonly number[]): string {
  const ranges: [number, number][] = [];
  for (const partition of partitions) {
    const last = ranges.at(-1);
    if (last !== undefined && partition === last[1] + 1) last[1] = partition;
    else ranges.push([partition, partition]);
  }
  return ranges.map(([first, last]) => (first === last ? `${first}` : `${first}–${last}`)).join(', ');
}
