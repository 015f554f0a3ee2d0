import type { Receiver } from '../../../config/index.ts';
import { type Change, conditionText, durationMs, type SavedQuery } from '../../../saved-queries/index.ts';
import { conditionsOf } from '../results.ts';

/** Alertmanager resolves an alert that is not repeated by then, so this outlasts restarts and failovers. */
const VALID_MS = 3_600_000;
/** Slack refuses a text of over 3,000 characters, and blocks of over about 13,000 together. */
const [SLACK_CHANGES_MAX, SLACK_TEXT_LENGTH, SLACK_LINK_LENGTH] = [5, 1_200, 800];
const SLACK_SIGNS = { firing: '🔴', pending: '🟡', resolved: '🟢', error: '⚠️', recovered: '🟢' };

interface Message {
  readonly query: Pick<SavedQuery, 'name' | 'definition'>;
  readonly changes: readonly Change[];
  readonly atMs: number;
  readonly consoleUrl: string;
}

export function bodyFor(kind: Receiver['kind'], message: Message): unknown {
  return { slack: slackBody, alertmanager: alertmanagerBody, webhook: webhookBody }[kind](message);
}

function webhookBody(message: Message): object {
  const { query, changes, atMs } = message;
  return {
    alert: query.name,
    description: query.definition.description,
    time: new Date(atMs),
    changes: changes.map((change) => {
      const { state, labels, value, sinceMs, lines = [] } = change;
      const [summary, link] = [summaryOf(query, change), linkOf(message, change)];
      return { state, labels, value, since: new Date(sinceMs), summary, lines, link };
    }),
  };
}

/** An incoming web hook. Text of users and records stands only in plain text, where it can mention nobody. */
function slackBody(message: Message): object {
  const { query, changes } = message;
  const escaped = (text: string): string =>
    text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
  const plain = (text: string) => ({
    type: 'plain_text',
    text: text.slice(0, SLACK_TEXT_LENGTH).toWellFormed(),
    emoji: false,
  });
  const blocks = changes.slice(0, SLACK_CHANGES_MAX).flatMap((change) => {
    const lines = [`${SLACK_SIGNS[change.state]} ${summaryOf(query, change)}`, ...(change.lines ?? [])];
    const link = linkOf(message, change);
    const text = `<${escaped(link.length < SLACK_LINK_LENGTH ? link : pageOf(message))}|Open in Chronik>`;
    return [
      { type: 'section', text: plain(lines.join('\n')) },
      { type: 'context', elements: [{ type: 'mrkdwn', text }] },
    ];
  });
  const more = changes.length > SLACK_CHANGES_MAX ? `and ${changes.length - SLACK_CHANGES_MAX} more` : undefined;
  const notes = [more, query.definition.description].flatMap((text) =>
    text ? { type: 'section', text: plain(text) } : [],
  );
  return { text: escaped(summaryOf(query, changes[0]!)), mrkdwn: false, blocks: [...blocks, ...notes] };
}

/** POST /api/v2/alerts. A failing query is an alert of its own, beside the groups that still fire. */
function alertmanagerBody(message: Message): object[] {
  const { query, changes, atMs } = message;
  return changes.map((change) => {
    const { state, value, sinceMs, lines } = change;
    const labels = Object.entries(change.labels).map(([name, label]) => [labelName(name), label]);
    const isOver = state === 'resolved' || state === 'recovered';
    const ofQuery = state === 'error' || state === 'recovered';
    return {
      labels: ofQuery
        ? { alertname: 'ChronikQueryFails', query: query.name }
        : { ...Object.fromEntries(labels), alertname: query.name },
      annotations: {
        summary: summaryOf(query, change),
        description: query.definition.description,
        value: value?.toString(),
        lines: lines?.join('\n'),
      },
      startsAt: new Date(sinceMs),
      endsAt: new Date(isOver ? Math.max(atMs, sinceMs) : Date.now() + VALID_MS),
      generatorURL: linkOf({ ...message, atMs: sinceMs }, change),
    };
  });
}

function labelName(field: string): string {
  return field.replaceAll(/\W/g, '_').replace(/^(?=\d|alertname$|__|$)/, 'field_');
}

function summaryOf({ name, definition }: Message['query'], { state, labels, value, message }: Change): string {
  if (state === 'error') return `${name} fails: ${message}`;
  if (state === 'recovered') return message === undefined ? `${name} runs again` : `${name} has ended: ${message}`;
  const group = Object.entries(labels).map(([field, label]) => ` ${field}=${label}`);
  const figure = value ?? (definition.sql === undefined ? 0 : 'no value');
  const reason =
    state === 'resolved' ? `now ${figure}` : `${definition.silent ? '' : `${figure} is `}${conditionText(definition)}`;
  return `${name}${group.join('')} is ${state}: ${message ?? reason}`;
}

function pageOf({ query, consoleUrl }: Message): string {
  return `${consoleUrl}/#/queries?name=${query.name}`;
}

/** Opens the records of a search's group, from some time before the change. */
function linkOf(message: Message, { state, labels }: Change): string {
  const { topics, search, window, every, above } = message.query.definition;
  if (topics === undefined || state === 'error' || state === 'recovered') return pageOf(message);
  const conditions = conditionsOf(labels);
  const text = conditions.length > 0 && /\bOR\b|\|\|/.test(search!) ? `(${search})` : search!;
  // For silence, the last records before it are of interest.
  const from = String(message.atMs - durationMs(window ?? every) * (above === undefined ? 10 : 1));
  return `${message.consoleUrl}/#/search?${new URLSearchParams({ topics, q: [text, ...conditions].join(' ').trim(), from })}`;
}
