import { HttpError, listed } from '../../base/index.ts';
import { topicRules } from '../../json-records/index.ts';
import { isAlert } from '../../saved-queries/index.ts';
import { receiversOf } from './notifying/deliveries.ts';
import { labelColumns, lacking, RUN_LIMITS, type Run, searchOf, sqlRows, topicsIn } from './results.ts';
import { openOutput } from './running/output.ts';
import { find } from './searches.ts';

/** A search is tried on the records of this last period, so that mistakes show without a long wait. */
const TRIAL_MS = 60_000;

/** Checks a definition against the cluster, with the rights of the user who saves it. Throws with a status. */
export async function checkQuery(run: Run): Promise<{ readonly reads: string[]; readonly warnings: string[] }> {
  const { services, name, definition } = run;
  const { sql, into, key, notify = [] } = definition;
  const receivers = receiversOf(services.config).map((each) => each.name);
  const unknown = notify.find((each) => !receivers.includes(each));
  if (unknown !== undefined) {
    const known =
      receivers.length === 0 ? 'an administrator adds one with alert.receivers' : `there is ${listed(receivers, 20)}`;
    throw new HttpError(400, `there is no receiver ${unknown}: ${known}`);
  }
  const { topics, warnings } = await (sql === undefined ? trySearch(run) : describeSql(run));
  if (into !== undefined) {
    if (topics.includes(into)) throw new HttpError(400, `the query would read its own topic ${into}`);
    await openOutput(services.kafka, definition, true);
    const exists = (await services.kafka.metadata([into])).topics[0]!.partitions.length > 0;
    const needsKey = exists && !isAlert(definition) ? (await topicRules(services.kafka, into))?.needsKey : undefined;
    if (needsKey === (key === undefined))
      throw new HttpError(
        400,
        needsKey ? `${into} is compacted: add key` : `key needs a compacted topic, which ${into} is not`,
      );
  }
  const isTaken = async () => into === name || (await services.kafka.metadata([name])).topics[0]!.partitions.length > 0;
  const hidden = sql !== undefined && (await isTaken()) ? [`in SQL, ${name} means the topic, not this view`] : [];
  return { reads: topics.toSorted(), warnings: [...warnings, ...hidden] };
}

async function trySearch(run: Run) {
  const topics = await topicsIn(run);
  const search = { ...searchOf(run), window: { fromMs: Date.now() - TRIAL_MS, toMs: Date.now() } };
  const fields = run.definition.by ?? run.definition.key ?? [];
  // A misspelled field would put all records into one group, or under one key.
  const aggs = Object.fromEntries(fields.map((field, at) => [`field${at}`, { filter: lacking(field) }]));
  const found = await find(run.services, search, { size: 0, track_total_hits: true, aggs }, run.signal);
  const missing = Object.values(found.aggregations ?? {}) as { readonly doc_count: number }[];
  const absent = fields.filter(
    (_, at) => found.hits.total!.value > 0 && missing[at]!.doc_count === found.hits.total!.value,
  );
  const warnings = [...(found.warnings ?? []), ...absent.map((field) => `no match of the last minute has ${field}`)];
  return { topics, warnings };
}

async function describeSql(run: Run) {
  const described = await sqlRows(run, RUN_LIMITS, true);
  const names = described.columns.map(({ name }) => name);
  if (isAlert(run.definition)) labelColumns(described.columns);
  const missing = run.definition.key?.find((name) => !names.includes(name));
  if (missing !== undefined) throw new HttpError(400, `the key ${missing} is no column: there is ${listed(names, 20)}`);
  return described;
}
