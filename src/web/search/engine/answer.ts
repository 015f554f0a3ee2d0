import { partitionKey } from '../../../client/index.ts';
import { toJson } from '../../../decoding/index.ts';
import { withTypes } from '../aggregations/typed-names.ts';
import type { Findings, FoundHit } from '../collect/tally.ts';
import { idOf } from '../document/document.ts';
import type { SearchRequest } from '../request/search-request.ts';
import type { RunningSearch } from './running-search.ts';

/**
 * Formats the state of a search as Elasticsearch's JSON response; the sources of hits are JSON already. `hasTexts`
 * sends them as strings, so that a browser does not round their numbers.
 */
export function answerOf(
  search: RunningSearch,
  tookMs: number,
  more: Readonly<Record<string, unknown>> = {},
  hasTexts = false,
): string {
  const { request, partitions, isTimedOut } = search;
  const all = [...(search.earlier.failures ?? []), ...search.failures];
  const failures = [...new Map(all.map((each) => [partitionKey(each), each])).values()].slice(0, partitions);
  const findings = search.findings();
  const { from, size, hasScores, aggregations } = request;
  const hits = findings.hits.slice(from, from + size).map((hit) => hitText(hit, request, hasTexts));
  const parts = [
    ...(search.pit === undefined ? [] : [`"pit_id":${JSON.stringify(search.pit.id)}`]),
    `"took":${Math.round(tookMs)}`,
    `"timed_out":${isTimedOut}`,
    ...(request.countLimit === 'terminate_after' ? [`"terminated_early":${!search.isComplete}`] : []),
    `"_shards":${JSON.stringify(shardsOf(partitions, failures))}`,
    `"hits":{${totalText(search, findings)}"max_score":${scoreText(findings.scoreMax, hasScores && findings.total > 0)},"hits":[${hits.join(',')}]}`,
  ];
  if (!aggregations.isEmpty) {
    const finished = withTypes(aggregations.finish(findings.aggregations), request.typedAggregations);
    parts.push(`"aggregations":${toJson(finished)}`);
  }
  const { advice, earlier } = search;
  const { correction } = advice;
  const warnings = [...new Set([...earlier.warnings, ...search.warnings(), ...advice.warnings])];
  const hints = [...new Set([...earlier.hints, ...(advice.hints ?? [])])];
  if (warnings.length > 0) parts.push(`"warnings":${JSON.stringify(warnings)}`);
  if (correction !== undefined) parts.push(`"correction":${JSON.stringify(correction)}`);
  if (hints.length > 0) parts.push(`"hints":${JSON.stringify(hints)}`);
  for (const [name, value] of Object.entries(more)) parts.push(`${JSON.stringify(name)}:${JSON.stringify(value)}`);
  return `{${parts.join(',')}}`;
}

/** The total is exact if everything was searched, and otherwise what was found until then. */
function totalText({ isComplete, request }: RunningSearch, { total }: Findings): string {
  const { hasTotal, hasPlainTotal, countLimit, countMax } = request;
  if (hasPlainTotal) return `"total":${hasTotal ? total : -1},`;
  if (!hasTotal) return '';
  const value = countLimit === 'track_total_hits' ? Math.min(total, countMax) : total;
  return `"total":{"value":${value},"relation":"${isComplete && value === total ? 'eq' : 'gte'}"},`;
}

function scoreText(score: number, isShown: boolean): string {
  return isShown ? String(score) : 'null';
}

/** `sort` ends with the record's place, so that search_after loses no record that has the same time as others. */
export function hitText(hit: FoundHit, { hasScores, sort }: SearchRequest, hasTexts: boolean): string {
  const id = idOf(hit);
  const parts = [
    `"_index":${JSON.stringify(hit.topic)}`,
    `"_id":${JSON.stringify(hit.id ?? id)}`,
    `"_score":${scoreText(hit.score, hasScores)}`,
  ];
  if (hit.source !== undefined) parts.push(`"_source":${hasTexts ? JSON.stringify(hit.source) : hit.source}`);
  if (hit.fields !== undefined) parts.push(`"fields":${hit.fields}`);
  if (hit.highlight !== undefined) parts.push(`"highlight":${hit.highlight}`);
  if (hit.matched.length > 0) parts.push(`"matched_queries":${JSON.stringify(hit.matched)}`);
  parts.push(`"sort":${toJson([...sort.keys.map(({ shown }, at) => shown(hit.sort[at]!)), id])}`);
  return `{${parts.join(',')}}`;
}

/** Partitions are what Elasticsearch calls shards. */
export function shardsOf(partitions: number, failures: RunningSearch['failures']): Readonly<Record<string, unknown>> {
  const failed = failures.length;
  return {
    total: partitions,
    successful: partitions - failed,
    skipped: 0,
    failed,
    ...(failed === 0
      ? {}
      : {
          failures: failures.map(({ topic, partition, error }) => ({
            shard: partition,
            index: topic,
            reason: { type: 'no_shard_available_action_exception', reason: error.message },
          })),
        }),
  };
}
