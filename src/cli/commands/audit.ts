import { type Command, Option } from 'commander';
import { AUDIT_KINDS, auditValuesText } from '../../api/index.ts';
import { readAudit } from '../../client/index.ts';
import { moment, wholeNumber } from '../arguments.ts';
import type { GlobalOptions } from '../connection/session.ts';
import { withKafka } from '../connection/with-kafka.ts';
import { UsageError } from '../failure.ts';
import { note, printJson, printTable } from '../output/output.ts';

const LIMIT_DEFAULT = 50;
const LIMIT_MAX = 100_000;

const HELP = `
Needs Alter on the cluster. An entry must contain all given words, in its user, address, action, name or values.

Examples:
  chronik audit --since 2h
  chronik audit --kind topic delete orders
  chronik audit User:alice --json`;

interface AuditOptions extends GlobalOptions {
  readonly kind?: string;
  readonly since?: string;
  readonly limit: number;
}

/** `chronik audit` */
export function addAuditCommand(program: Command): void {
  program
    .command('audit [words...]')
    .description('show who changed what, the newest change first')
    .addOption(new Option('--kind <kind>', 'only changes of this kind').choices(AUDIT_KINDS))
    .option('--since <time>', 'only changes from this time on: an ISO date, or an age such as 15m, 2h, 7d')
    .option('--limit <count>', 'how many entries to show', wholeNumber(1, LIMIT_MAX), LIMIT_DEFAULT)
    .addHelpText('after', HELP)
    .action((words: string[], _: unknown, command: Command) => showAudit(words, command.optsWithGlobals()));
}

async function showAudit(words: readonly string[], options: AuditOptions): Promise<void> {
  const { kind = '', since, limit } = options;
  const sinceMs = since === undefined ? 0 : moment(since, Date.now());
  if (sinceMs === undefined) throw new UsageError(`"${since}" for --since must be an ISO date or an age such as 2h`);
  const page = await withKafka(options, (client) =>
    readAudit(client, { kind, filter: words.join(' '), sinceMs, limit }),
  );
  const { total, isCurrent, entries } = page;
  if (!isCurrent) note('this node cannot reach the controller, so recent entries may be missing');
  if (options.output === 'json') {
    printJson(page);
    return;
  }
  printTable(
    ['TIME', 'USER', 'FROM', 'ACTION', 'KIND', 'NAME', 'VALUES'],
    entries.map((entry) => [
      new Date(entry.timeMs).toISOString().replace(/\.\d+Z$/, 'Z'),
      entry.principal,
      entry.forwardedFor === null ? entry.host || null : `${entry.host} for ${entry.forwardedFor}`,
      entry.isUncertain === true ? `${entry.action} (result unknown)` : entry.action,
      entry.kind,
      entry.name,
      auditValuesText(entry.values) || null,
    ]),
  );
  if (total > entries.length) note(`these are the newest ${entries.length} of ${total} entries; --limit shows more`);
}
