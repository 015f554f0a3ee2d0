import { type Command, Option } from 'commander';
import { AclOperation, AclResource, CLUSTER_RESOURCE } from '../../api/index.ts';
import { createAcls, deleteAcls, listAcls } from '../../client/index.ts';
import { type AclFilter, AclPermission, type AclRule, PatternType } from '../../security/index.ts';
import type { GlobalOptions } from '../connection/session.ts';
import { withKafka } from '../connection/with-kafka.ts';
import { UsageError } from '../failure.ts';
import { note, printRecords, report } from '../output/output.ts';

const HELP = `
Without authorizer.class.name on the servers there are no ACLs, and everyone may do everything. With it, only what an ACL
allows; denying comes before allowing.

Examples:
  chronik acl add --principal User:alice --operation Read Write --topic orders
  chronik acl add --principal User:app --operation Read --topic logs- --prefixed --group '*'
  chronik acl add --deny --principal 'User:*' --host 10.0.0.7 --operation All --topic '*'
  chronik acl remove --principal User:alice`;

interface AclOptions extends GlobalOptions {
  readonly principal?: string;
  readonly host?: string;
  readonly operation?: readonly (keyof typeof AclOperation)[];
  readonly topic?: readonly string[];
  readonly group?: readonly string[];
  readonly transactionalId?: readonly string[];
  readonly cluster?: boolean;
  readonly prefixed?: boolean;
  readonly deny?: boolean;
}

/** `chronik acl …` */
export function addAclCommands(program: Command): void {
  const acl = program.command('acl').description('what users may do').addHelpText('after', HELP);
  withFilters(acl.command('list'))
    .description('ACLs, all of them or those that match the options')
    .action((_: unknown, command: Command) => showAcls(command.optsWithGlobals()));
  withFilters(acl.command('add'))
    .description('allow, or deny, operations on resources')
    .option('--deny', 'forbid instead of allowing')
    .action((_: unknown, command: Command) => addAcls(command.optsWithGlobals()));
  withFilters(acl.command('remove').alias('delete'))
    .description('remove the ACLs that match all options')
    .option('--deny', 'only those that forbid')
    .action((_: unknown, command: Command) => removeAcls(command.optsWithGlobals()));
}

function withFilters(command: Command): Command {
  return command
    .option('--principal <user>', 'User:NAME, or User:* for everyone')
    .option('--host <address>', 'IP address of the client, or a network such as 10.0.0.0/8; default: all')
    .addOption(new Option('--operation <name...>', 'what it is about').choices(Object.keys(AclOperation)))
    .option('--topic <name...>', 'topics; * for all')
    .option('--group <name...>', 'groups of consumers; * for all')
    .option('--transactional-id <id...>', 'transactional ids; * for all')
    .option('--cluster', 'the cluster: administration, creation of topics, idempotent producers')
    .option('--prefixed', 'the names are beginnings of names');
}

async function showAcls(options: AclOptions): Promise<void> {
  const filters = filtersOf(options);
  const found = await withKafka(options, async (client) => {
    const lists = await Promise.all(filters.map((filter) => listAcls(client, filter)));
    return lists.flat();
  });
  const records = found.map((rule) => ({
    permission: nameOf(AclPermission, rule.permission),
    principal: rule.principal,
    host: rule.host,
    operation: nameOf(AclOperation, rule.operation),
    resource: nameOf(AclResource, rule.resourceType),
    name: rule.resourceName,
    pattern: nameOf(PatternType, rule.patternType),
  }));
  printRecords(options.output, records, [
    'permission',
    'principal',
    'host',
    'operation',
    'resource',
    'name',
    'pattern',
  ]);
  if (records.length === 0 && options.output === 'table') note('there are none');
}

async function addAcls(options: AclOptions): Promise<void> {
  const { principal, host = '*', operation = [] } = options;
  if (principal === undefined) throw new UsageError('say whom it is about: --principal User:NAME');
  const resources = resourcesOf(options);
  if (resources.length === 0)
    throw new UsageError('say what it is about: --topic, --group, --transactional-id or --cluster');
  if (operation.length === 0) throw new UsageError(`say which --operation: ${Object.keys(AclOperation).join(', ')}`);
  const permission = options.deny === true ? AclPermission.Deny : AclPermission.Allow;
  const rules: AclRule[] = resources.flatMap((resource) =>
    operation.map((name) => ({ ...resource, principal, host, operation: AclOperation[name], permission })),
  );
  await withKafka(options, (client) => createAcls(client, rules));
  report(
    options.output,
    { created: rules.length },
    `${rules.length} ${rules.length === 1 ? 'ACL is' : 'ACLs are'} in effect`,
  );
}

async function removeAcls(options: AclOptions): Promise<void> {
  const filters = filtersOf(options);
  if (filters.every((filter) => Object.keys(filter).length === 0))
    throw new UsageError(
      "say which ACLs, for example with --principal User:NAME; --topic '*' means those for all topics",
    );
  const deleted = await withKafka(options, async (client) => {
    let count = 0;
    for (const filter of filters) count += await deleteAcls(client, filter);
    return count;
  });
  report(options.output, { deleted }, `removed ${deleted} ${deleted === 1 ? 'ACL' : 'ACLs'}`);
}

type Resource = Pick<AclRule, 'resourceType' | 'resourceName' | 'patternType'>;

function resourcesOf(options: AclOptions): readonly Resource[] {
  const patternType = options.prefixed === true ? PatternType.Prefixed : PatternType.Literal;
  const named = (resourceType: AclResource, names: readonly string[] = []): Resource[] =>
    names.map((resourceName) => ({ resourceType, resourceName, patternType }));
  return [
    ...named(AclResource.Topic, options.topic),
    ...named(AclResource.Group, options.group),
    ...named(AclResource.TransactionalId, options.transactionalId),
    ...(options.cluster === true
      ? [{ resourceType: AclResource.Cluster, resourceName: CLUSTER_RESOURCE, patternType: PatternType.Literal }]
      : []),
  ];
}

/** One filter for each resource and operation that the options name. */
function filtersOf(options: AclOptions): readonly Partial<AclFilter>[] {
  const { principal, host, operation = [], deny } = options;
  const common: Partial<AclFilter> = {
    ...(principal === undefined ? {} : { principal }),
    ...(host === undefined ? {} : { host }),
    ...(deny === true ? { permission: AclPermission.Deny } : {}),
  };
  const resources: readonly Partial<AclFilter>[] = resourcesOf(options);
  const operations: readonly Partial<AclFilter>[] = operation.map((name) => ({ operation: AclOperation[name] }));
  return (resources.length === 0 ? [{}] : resources).flatMap((resource) =>
    (operations.length === 0 ? [{}] : operations).map((each) => ({ ...common, ...resource, ...each })),
  );
}

function nameOf(codes: Readonly<Record<string, number>>, code: number): string {
  return Object.keys(codes).find((name) => codes[name] === code) ?? String(code);
}
