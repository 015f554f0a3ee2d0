import type { Command } from 'commander';
import { changeQuotas, KafkaError, listQuotas } from '../../client/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { entityName, type QuotaEntity } from '../../security/index.ts';
import type { GlobalOptions } from '../connection/session.ts';
import { withKafka } from '../connection/with-kafka.ts';
import { UsageError } from '../failure.ts';
import { note, printRecords, report } from '../output/output.ts';

const HELP = `
Quotas apply to each broker: producer_byte_rate and consumer_byte_rate (bytes per second), request_percentage (time of the
processor), controller_mutation_rate (partitions created or deleted per second), and for addresses connection_creation_rate. The
most specific one counts: that of a user with a client id, of the user, of the client id.

Examples:
  chronik quota set --user alice producer_byte_rate=1048576
  chronik quota set --client-id '' consumer_byte_rate=10485760     for all clients without one of their own
  chronik quota set --user alice producer_byte_rate=               deletes it`;

interface QuotaOptions extends GlobalOptions {
  readonly user?: string;
  readonly clientId?: string;
  readonly ip?: string;
}

/** `chronik quota …` */
export function addQuotaCommands(program: Command): void {
  const quota = program.command('quota').description('how much users and clients may use').addHelpText('after', HELP);
  quota
    .command('list')
    .description('all quotas')
    .action((_: unknown, command: Command) => showQuotas(command.optsWithGlobals()));
  quota
    .command('set <name=value...>')
    .description('set quotas; an empty value (NAME=) deletes one')
    .option('--user <name>', "a user; '' for all without a quota of their own")
    .option('--client-id <id>', "clients with this id; '' for all without a quota of their own")
    .option('--ip <address>', "clients from this address, for connection_creation_rate; '' for all without one")
    .action((values: string[], _: unknown, command: Command) => setQuotas(values, command.optsWithGlobals()));
}

async function showQuotas(options: GlobalOptions): Promise<void> {
  const quotas = await withKafka(options, listQuotas);
  const records = quotas.flatMap(({ entity, values }) =>
    [...values].map(([quota, value]) => ({
      user: shown(entity.user),
      clientId: shown(entity['client-id']),
      ip: shown(entity.ip),
      quota,
      value,
    })),
  );
  printRecords(options.output, records, ['user', 'clientId', 'ip', 'quota', 'value']);
  if (records.length === 0 && options.output === 'table') note('there are none: nobody is slowed down');
}

function shown(name: string | null | undefined): string | null {
  return name === undefined ? null : (name ?? '(default)');
}

async function setQuotas(pairs: readonly string[], options: QuotaOptions): Promise<void> {
  const { user, clientId, ip } = options;
  if (user === undefined && clientId === undefined && ip === undefined)
    throw new UsageError('say whom it is for: --user NAME, --client-id ID or both, or --ip ADDRESS');
  const entity: QuotaEntity = {
    ...(user === undefined ? {} : { user: user || null }),
    ...(clientId === undefined ? {} : { 'client-id': clientId || null }),
    ...(ip === undefined ? {} : { ip: ip || null }),
  };
  const values = new Map(pairs.map(parsePair));
  const before = await withKafka(options, async (client) => {
    // Changing quotas does not need the right to list them.
    const all = await listQuotas(client).catch((error: unknown) => {
      if (!(error instanceof KafkaError && error.is(ErrorCode.CLUSTER_AUTHORIZATION_FAILED))) throw error;
    });
    await changeQuotas(client, entity, values);
    return all?.find((each) => entityName(each.entity) === entityName(entity))?.values;
  });
  for (const [name, value] of before ?? [])
    if (values.has(name) && values.get(name) !== value) note(`${name} was ${value} until now`);
  report(options.output, { entity, quotas: Object.fromEntries(values) }, 'the quotas are in effect');
}

function parsePair(pair: string): [string, number | null] {
  const [, name, value] = /^([\w.]+)=(.*)$/.exec(pair) ?? [];
  if (name === undefined || Number.isNaN(Number(value))) throw new UsageError(`"${pair}" must be NAME=NUMBER`);
  return [name, value === '' ? null : Number(value)];
}
