import type { Command } from 'commander';
import { counted } from '../../base/index.ts';
import type { KafkaClient } from '../../client/index.ts';
import type { ListedQuery } from '../../saved-queries/index.ts';
import type { SeedQueries, SeedRegistry, SeedSchema, Step } from '../../seed/index.ts';
import { ConsoleApi, URL_OPTION } from '../connection/console-api.ts';
import { Registry, type RegistryOptions, registryOption, subjectPath } from '../connection/registry.ts';
import { withKafka } from '../connection/with-kafka.ts';
import { CommandError } from '../failure.ts';
import { confirmOnTerminal } from '../output/confirm.ts';
import { note, printRecords, report } from '../output/output.ts';
import { terminal } from '../output/terminal.ts';
import { RegistrySchemas } from '../records/registry-schemas.ts';
import type { ChangeOptions } from './changed-settings.ts';

const HELP = `
The file is YAML or JSON, with the fields settings, topics, schemas, users, acls, groups and queries. Applying it
again changes nothing. No resource is deleted, and records, committed offsets and passwords are never overwritten. Compaction or a
shorter retention can delete records: the command says so first.

Examples:
  echo '{"topics":[{"name":"orders","partitions":3}]}' > seed.json
  chronik apply seed.json --dry-run
  chronik apply seed.json`;

type ApplyOptions = RegistryOptions & ChangeOptions;

/** `chronik apply` */
export function addApplyCommand(program: Command): void {
  program
    .command('apply <file>')
    .description(
      'create what a seed file declares: topics, settings, schemas, records, offsets, users, ACLs and saved queries',
    )
    .option('--dry-run', 'only show the plan')
    .option('-y, --yes', 'do not ask before a change that deletes records')
    .addOption(registryOption())
    .option(...URL_OPTION)
    .addHelpText('after', HELP)
    .action((file: string, _: unknown, command: Command) => apply(file, command.optsWithGlobals()));
}

async function apply(file: string, options: ApplyOptions): Promise<void> {
  const { applyPlan, InputError, planSeed, readSeedFile } = await import('../../seed/index.ts');
  let advice = '';
  try {
    const seed = await readSeedFile(file, terminal().environment);
    await withKafka(options, async (client) => {
      const steps = await planSeed(seed, {
        client,
        registry: remoteRegistry(new Registry(options)),
        queries: remoteQueries(options),
      });
      const plan = steps.map(({ action, kind, name, detail }) => ({ action, kind, name, detail }));
      if (options.output === 'table') printRecords('table', plan, ['action', 'kind', 'name', 'detail']);
      await announceImpact(client, steps, options);
      const changes = steps.filter(({ run }) => run !== undefined).length;
      const isApplied = options.dryRun !== true;
      advice = '\nThe steps before this one are done. Correct the file and apply it again.';
      if (isApplied) await applyPlan(steps);
      const text =
        changes === 0 ? 'nothing to change' : `${isApplied ? 'made' : 'would make'} ${counted(changes, 'change')}`;
      report(options.output, { plan, changes, applied: isApplied }, text);
    });
  } catch (error) {
    throw error instanceof InputError ? new CommandError(error.message + advice) : error;
  }
}

/** Says what the plan's settings mean for stored records, and asks once if they delete some. */
async function announceImpact(client: KafkaClient, steps: readonly Step[], options: ChangeOptions): Promise<void> {
  const { settingsImpact } = await import('../../diagnosis/index.ts');
  let isLoss = false;
  for (const { resource, values } of new Set(steps.flatMap(({ update }) => update ?? []))) {
    const { effects, warnings, losesRecords } = await settingsImpact(client, resource, values);
    for (const sentence of [...effects, ...warnings]) note(`${resource.resourceName || 'cluster'}: ${sentence}`);
    isLoss ||= losesRecords;
  }
  if (isLoss && options.dryRun !== true) await confirmOnTerminal('apply the plan?', options);
}

function remoteRegistry(registry: Registry): SeedRegistry {
  const requestOf = ({ type, schema, references }: SeedSchema) => ({ json: { schemaType: type, schema, references } });
  return Object.assign(new RegistrySchemas(registry), {
    has: async (schema: SeedSchema) =>
      (await registry.find(subjectPath(schema.subject), requestOf(schema))) !== undefined,
    register: (schema: SeedSchema) => registry.ask(`${subjectPath(schema.subject)}/versions`, requestOf(schema)),
  });
}

function remoteQueries(options: ApplyOptions): SeedQueries {
  let api: ConsoleApi;
  return {
    async list() {
      api = await ConsoleApi.find(options, 'a seed with queries');
      return (await api.ask<{ queries: ListedQuery[] }>('queries')).queries;
    },
    save: ({ name, definition, owner }) =>
      api.ask(`queries/${name}`, { method: 'PUT', json: { ...definition, owner } }),
  };
}
