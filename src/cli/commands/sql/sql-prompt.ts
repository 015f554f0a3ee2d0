import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { contextsPath } from '../../connection/contexts.ts';
import { askNode } from '../../connection/node-http.ts';
import { CommandError } from '../../failure.ts';
import { displayLines } from '../../output/display-text.ts';
import { note } from '../../output/output.ts';
import { type SqlOptions, showQuery } from './sql-output.ts';

const HISTORY_MAX = 1_000;
const WORDS =
  'select from where group by order by limit join using on and or not in is null like between as count sum avg min max distinct with case when then else end interval time_bucket describe summarize explain desc asc having union all'.split(
    ' ',
  );

const HELP = `A query ends with a semicolon, or with the line if it is a whole one.
  \\d          the tables          \\d orders   the columns of a table
  \\q          the end (Ctrl-D)    Tab         completes names`;

/** Prompts for queries and shows their results until the user quits. */
export async function promptQueries(url: string, options: SqlOptions): Promise<void> {
  const tables = await tableNames(url, options);
  const words = [...new Set([...WORDS, ...tables])];
  const lines = createInterface({
    input: process.stdin,
    output: process.stdout,
    history: await readHistory(),
    historySize: HISTORY_MAX,
    removeHistoryDuplicates: true,
    completer: (line: string): [string[], string] => {
      const word = /[\w."]*$/.exec(line)![0];
      return [words.filter((each) => each.toLowerCase().startsWith(word.toLowerCase())), word];
    },
  });
  (lines as unknown as NodeJS.EventEmitter).on('history', (history: string[]) => void writeHistory(history));
  note(`${url}; \\h for help`);
  const closed = new Promise<undefined>((resolve) => lines.once('close', () => resolve(undefined)));
  const ask = (question: string): Promise<string | undefined> => Promise.race([lines.question(question), closed]);
  let query = '';
  for (;;) {
    const line = await ask(query === '' ? 'sql> ' : '  -> ');
    if (line === undefined || (query === '' && /^\s*(\\q|quit|exit)\s*;?\s*$/i.test(line))) break;
    if (query === '' && /^\s*(\\h|\\\?|help)\s*;?\s*$/i.test(line)) {
      note(HELP);
      continue;
    }
    query += `${query === '' ? '' : '\n'}${shortcut(line)}`;
    // An empty line also ends a multi-line query.
    if (query.trim() === '') query = '';
    else if (/;\s*$/.test(query) || line.trim() === '' || isWhole(query)) {
      await run(url, query, options);
      query = '';
    }
  }
  lines.close();
}

async function run(url: string, query: string, options: SqlOptions): Promise<void> {
  try {
    await showQuery(url, query, options, process.stdout);
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    process.stderr.write(`${displayLines(error.message)}\n`);
  }
}

/** Whether a query is one line with balanced parentheses that does not end in a keyword or comma. */
function isWhole(query: string): boolean {
  const open = query.split('(').length - query.split(')').length;
  return !query.includes('\n') && open <= 0 && !/(\b(select|from|where|and|or|by|on|join|as|with)|,)\s*$/i.test(query);
}

function shortcut(line: string): string {
  const table = /^\s*\\d\s*(\S*)\s*$/.exec(line)?.[1];
  if (table === undefined) return line;
  return table === ''
    ? 'select topic, partitions, records from chronik.topics order by topic limit 100000'
    : `select column_name, column_type from (describe ${table})`;
}

async function tableNames(url: string, { security }: SqlOptions): Promise<string[]> {
  const response = await askNode(`${url}/_sql/tables?limit=10000`, security).catch(() => undefined);
  if (response?.ok !== true) return [];
  const { tables } = (await response.json()) as { readonly tables: readonly { readonly name: string }[] };
  return tables.map(({ name }) => name);
}

function historyPath(): string {
  return join(dirname(contextsPath()), 'sql-history');
}

/** Reads the history, newest first, as readline expects. */
async function readHistory(): Promise<string[]> {
  const text = await readFile(historyPath(), 'utf8').catch(() => '');
  return text.split('\n').filter((line) => line !== '');
}

async function writeHistory(history: readonly string[]): Promise<void> {
  try {
    await mkdir(dirname(historyPath()), { recursive: true, mode: 0o700 });
    // Readable only by the user, since queries may contain sensitive data.
    await writeFile(historyPath(), `${history.join('\n')}\n`, { mode: 0o600 });
  } catch {
    // The prompt also works without a history file.
  }
}
