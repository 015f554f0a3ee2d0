import { readFileSync } from 'node:fs';
import { allClients } from '../../clients/checks.ts';
import type { Result } from './result.ts';

/** The columns of the matrix. A check belongs to the last one whose pattern matches its name. */
const AREAS: readonly (readonly [title: string, pattern: RegExp])[] = [
  ['Records', /./],
  ['Groups', /^(group-|rebalance-|session-|regex|streams-)/],
  ['KIP-848', /consumer-(protocol|range|static)|protocol-upgrade/],
  ['Transactions', /transaction|exactly-once|mirror-maker/],
  ['Share groups', /^share-/],
  ['Admin', /^admin-|-tool$|recreate-topic|auto-create|metadata/],
  ['HTTP', /^(schema-|search|metrics)/],
];

function areaOf(check: string): number {
  return AREAS.findLastIndex(([, pattern]) => pattern.test(check));
}

function row(cells: readonly string[]): string {
  return `| ${cells.join(' | ')} |`;
}

/** Renders docs/compatibility.md from the results of one run. */
export function compatibilityPage(results: readonly Result[], versions: ReadonlyMap<string, string>): string {
  const passed = results.filter((result) => result.outcome === 'passed');
  const titles = ['Client', 'Language', 'Version', ...AREAS.map(([title]) => title)];
  const lines = [
    '# Compatibility',
    '',
    '<!-- `node compat/run.ts protocol/clients --write-docs` writes this page from a run and from compat/protocol/clients/compatibility-notes.md. -->',
    '',
    'Chronik serves the protocol versions of Apache Kafka 4.4. Each cell shows how many checks a client passed against',
    'one Chronik server. A dash means that there is no such check, not that the feature fails.',
    '',
    `In the last run, ${passed.length} of ${results.length} checks passed.`,
    '',
    row(titles),
    row(titles.map(() => '---')),
  ];
  for (const client of allClients) {
    const good = passed.filter((result) => result.client === client.name).map((result) => result.check);
    const cells = AREAS.map((_, area) => {
      const count = (checks: readonly string[]): number => checks.filter((check) => areaOf(check) === area).length;
      return count(client.checks) === 0 ? '–' : `${count(good)}/${count(client.checks)}`;
    });
    lines.push(row([client.name, client.language, versions.get(client.name) ?? '', ...cells]));
  }
  lines.push('', readFileSync(new URL('compatibility-notes.md', import.meta.url), 'utf8'));
  return lines.join('\n');
}
