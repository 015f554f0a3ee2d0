import { isAlert, type ListedQuery, type RunReport, type SavedQuery, stateOf } from '../../saved-queries/index.ts';
import type { WebServices } from '../api/index.ts';
import { subjectOf } from './results.ts';

/** A loss is shown for this long. */
const LOSS_MS = 86_400_000;

/** The queries that a user may see: one, or with a null name, all. */
export async function listQueries({ host, user }: WebServices, name: string | null) {
  const all = await host.ownNode.ask('savedQueries', { user, name });
  const hasSchedules = all.some(({ definition }) => definition.every !== undefined);
  const runs = hasSchedules ? await host.ownNode.ask('runReports', null) : null;
  const reports = new Map(Object.entries(runs?.reports ?? {}));
  const queries = all.map((query) => listedQuery(query, runs === null ? undefined : (reports.get(query.name) ?? {})));
  return { queries, runnerId: runs?.nodeId ?? null };
}

function listedQuery(query: SavedQuery & { readonly mayChange: boolean }, report: RunReport | undefined): ListedQuery {
  const { name, definition, owner, savedMs, mutedUntilMs, mayChange, progress, notices } = query;
  const state = stateOf(query);
  const { ranMs = null, tookMs = null, rows = null, values = {}, warnings = [], deliveryErrors = {} } = report ?? {};
  const waiting = Map.groupBy(notices, ({ receiver }) => receiver);
  const undelivered = [...new Set([...waiting.keys(), ...Object.keys(deliveryErrors)])].map((receiver) => ({
    receiver,
    waiting: waiting.get(receiver)?.length ?? 0,
    error: Object.hasOwn(deliveryErrors, receiver) ? deliveryErrors[receiver]! : null,
  }));
  // Until a changed query has run, its groups are about topics that no longer decide who sees it.
  const isCurrent = state !== null && progress.subject === subjectOf(definition);
  const groups = (isCurrent ? (progress.groups ?? []) : []).flatMap(({ labels, state, sinceMs, value, lines = [] }) => {
    const current = values[JSON.stringify(labels)];
    return state === 'ok' ? [] : { labels, state, sinceMs, value: current === undefined ? value : current, lines };
  });
  const { loss, error, lastMs, positions = {} } = progress;
  const offsets = Object.fromEntries(Object.entries(positions).map(([topic, each]) => [topic, each.offsets]));
  return {
    name,
    definition,
    owner: owner.name,
    savedMs,
    mayChange,
    state,
    mutedUntilMs,
    lastRunMs: state === null ? null : ranMs,
    tookMs,
    rows,
    position: lastMs === undefined || isAlert(definition) ? null : { lastMs, offsets },
    groups,
    error: state === 'error' ? error!.message : null,
    undelivered,
    warnings: [
      ...(state !== null && state !== 'new' && report === undefined
        ? ['no node runs the schedules at the moment']
        : []),
      ...(loss !== undefined && Date.now() - loss.atMs < LOSS_MS ? [loss.message] : []),
      ...warnings,
    ],
  };
}
