import { counted, listed, roughly } from '../../../base/index.ts';
import { toJson } from '../../../decoding/index.ts';
import {
  type Change,
  conditionText,
  DEFINITION_FIELDS,
  type Definition,
  isAlert,
  type Labels,
  type ListedQuery,
} from '../../../saved-queries/index.ts';
import type { ConsoleApi } from '../../connection/console-api.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { type Colour, note, printHeading, printJson, printLine, printTable, report } from '../../output/output.ts';
import { printHits } from '../search/hit-table.ts';

export interface QueryOptions extends GlobalOptions, Definition {
  readonly url?: string;
  readonly owner?: string;
  readonly dryRun?: boolean;
  readonly limit?: number;
}

type Row = Readonly<Record<string, unknown>>;

const COLOURS: Readonly<Record<string, Colour>> = { ok: 'green', pending: 'yellow', firing: 'red', error: 'red' };

const pathOf = (name: string): string => `queries/${encodeURIComponent(name)}`;
const timeOf = (ms: number | null): string | null => (ms === null ? null : `${new Date(ms).toJSON().slice(0, 19)}Z`);
const groupOf = (labels: Labels): string | null =>
  Object.entries(labels)
    .map((label) => label.join('='))
    .join(' ') || null;

export const ACTIONS = {
  async list(api: ConsoleApi, { output }: QueryOptions): Promise<void> {
    const answer = await api.ask<{ queries: ListedQuery[]; receivers: { name: string }[] }>('queries');
    if (output === 'json') return printJson(answer);
    const { queries, receivers } = answer;
    printTable(
      ['NAME', 'KIND', 'STATE', 'LAST RUN', 'OWNER', 'WHAT'],
      queries.map(({ name, definition, state, mutedUntilMs, lastRunMs, owner }) => [
        name,
        kindOf(definition),
        mutedUntilMs === null ? state : `${state} (muted)`,
        lastRunMs === null ? null : `${roughly(Date.now() - lastRunMs)} ago`,
        owner,
        scheduleText(definition) ?? definition.description,
      ]),
      (row, column) => (column === 2 ? COLOURS[queries[row]!.state ?? ''] : undefined),
    );
    for (const query of queries) for (const text of remarksOf(query)) note(`${query.name}: ${text}`);
    if (receivers.length > 0) note(`receivers: ${receivers.map(({ name }) => name).join(', ')}`);
  },

  async describe(api: ConsoleApi, { output }: QueryOptions, name: string): Promise<void> {
    const query = await api.ask<ListedQuery>(pathOf(name));
    if (output === 'json') return printJson(query);
    const { definition, owner, state, groups, rows } = query;
    const given = Object.fromEntries(DEFINITION_FIELDS.map((field) => [field, definition[field]]));
    const facts = {
      ...given,
      owner,
      state,
      'last run': timeOf(query.lastRunMs),
      rows,
      'muted until': timeOf(query.mutedUntilMs),
    };
    for (const [field, value] of Object.entries(facts))
      if ((value ?? '') !== '') printLine(`${field.padEnd(12)} ${String(value).replaceAll(/\s*\n\s*/g, ' ')}`);
    if (groups.length > 0) {
      printHeading('Groups');
      printTable(
        ['GROUP', 'STATE', 'VALUE', 'SINCE'],
        groups.map((each) => [groupOf(each.labels), each.state, each.value, timeOf(each.sinceMs)]),
      );
    }
    for (const text of remarksOf(query)) note(text);
  },

  async save(api: ConsoleApi, options: QueryOptions, name: string): Promise<void> {
    const { output, owner, dryRun = false } = options;
    const given = Object.fromEntries(DEFINITION_FIELDS.map((field) => [field, options[field]]));
    const request = { method: 'PUT', json: { ...given, owner } } as const;
    const saved = await api.ask<{ definition: Definition; warnings: string[] }>(
      `${pathOf(name)}?dryRun=${dryRun}`,
      request,
    );
    const { definition, warnings } = saved;
    for (const text of warnings) note(`warning: ${text}`);
    const preview = dryRun && isAlert(definition) ? await showPreview(api, definition, output) : undefined;
    const schedule = scheduleText(definition);
    const advice = [
      ...(definition.key === undefined ? [] : [`in SQL, "${definition.into}__current" has one row for each key`]),
      ...(isAlert(definition) && definition.notify === undefined
        ? ['without --notify, nobody is told when it fires']
        : []),
    ];
    const text = `${dryRun ? 'would save' : 'saved'} the ${kindOf(definition)} ${name}${schedule ? `: ${schedule}` : ''}`;
    report(output, { ...saved, preview }, [text, ...advice].join('\n'));
  },

  async run(api: ConsoleApi, { output, limit }: QueryOptions, name: string): Promise<void> {
    type Answer = { columns?: string[]; rows: Row[]; truncated: boolean; warnings: string[] };
    const { columns, rows, truncated, warnings } = await api.ask<Answer>(`${pathOf(name)}/run`, { json: { limit } });
    const cellOf = (value: unknown) =>
      typeof value === 'object' && value !== null ? toJson(value) : (value as string);
    if (output === 'json') for (const row of rows) printLine(toJson(row));
    else if (columns !== undefined)
      printTable(
        columns,
        rows.map((row) => columns.map((column) => cellOf(row[column]))),
      );
    else if (rows.length === 0) note('no record matches');
    else
      printHits(
        rows.map((row) => ({ _source: row })),
        undefined,
      );
    for (const text of warnings) note(`warning: ${text}`);
    if (truncated) note(`these are the first ${counted(rows.length, 'row')}; --limit shows more`);
  },

  async mute(api: ConsoleApi, { output }: QueryOptions, name: string, duration: string): Promise<void> {
    const answer = await api.ask<{ mutedUntilMs: number | null }>(`${pathOf(name)}/mute`, { json: { for: duration } });
    const until = timeOf(answer.mutedUntilMs);
    report(output, answer, until === null ? `${name} notifies again` : `${name} is muted until ${until}`);
  },

  unmute: (api: ConsoleApi, options: QueryOptions, name: string): Promise<void> =>
    ACTIONS.mute(api, options, name, '0s'),

  async delete(api: ConsoleApi, { output }: QueryOptions, name: string): Promise<void> {
    await api.ask(pathOf(name), { method: 'DELETE' });
    report(output, { name }, `deleted the saved query ${name}`);
  },
};

async function showPreview(api: ConsoleApi, json: Definition, output: QueryOptions['output']): Promise<object> {
  const preview = await api.ask<{ runs: { atMs: number }[]; changes: (Change & { atMs: number })[] }>('alert-preview', {
    json,
  });
  if (output === 'json') return preview;
  const { runs, changes } = preview;
  const rows = changes.map(({ atMs, labels, state, value }) => [timeOf(atMs), groupOf(labels), state, value]);
  if (rows.length > 0) printTable(['TIME', 'GROUP', 'STATE', 'VALUE'], rows);
  const count = changes.filter(({ state }) => state === 'firing').length;
  note(`it would have fired ${counted(count, 'time')} since ${timeOf(runs[0]!.atMs)}`);
  return preview;
}

function kindOf(definition: Definition): string {
  if (definition.every !== undefined) return isAlert(definition) ? 'alert' : 'schedule';
  return definition.sql === undefined ? 'search' : 'view';
}

function scheduleText(definition: Definition): string | undefined {
  const { every, window, newRecords, into, by, notify } = definition;
  if (every === undefined) return undefined;
  const parts = [
    isAlert(definition) ? conditionText(definition) : window && `the last ${window}`,
    newRecords && 'the new records',
    by && `by ${by.join(', ')}`,
    `every ${every}`,
    into && `into ${into}`,
    notify && `notifies ${listed(notify)}`,
  ];
  return parts.filter(Boolean).join(', ');
}

function remarksOf({ error, undelivered, warnings }: ListedQuery): string[] {
  const failed = undelivered.flatMap(({ receiver, waiting, error: why }) =>
    why === null
      ? []
      : `cannot notify ${receiver}: ${why}; ${counted(waiting, 'notification waits', 'notifications wait')}`,
  );
  return [...(error === null ? [] : [`error: ${error}`]), ...failed, ...warnings.map((text) => `warning: ${text}`)];
}
