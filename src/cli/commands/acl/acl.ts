import { type Command, Option } from 'commander';
import { AclOperation, AclResource, CLUSTER_RESOURCE } from '../../../api/index.ts';
import { createAcls, deleteAcls, listAcls } from '../../../client/index.ts';
import {
  ACL_PRESETS,
  type AclFilter,
  AclPermission,
  type AclPreset,
  type AclRule,
  PatternType,
  presetAcls,
  schemasWarning,
} from '../../../security/index.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { UsageError } from '../../failure.ts';
import { note, printRecords, report } from '../../output/output.ts';
import { checkAcls } from './acl-check.ts';
import { aclRecord } from './acl-record.ts';

const SCHEMAS_TOPIC = '_schemas';
const HELP = `
Without authorizer.class.name on the servers there are no ACLs, and everyone may do everything. With it, only what an ACL
allows; denying comes before allowing.

Presets:
  producer        Write on --topic and --transactional-id; Read, Write and Create on --schemas
  consumer        Read on --topic, --group and --schemas
  console-reader  Read and DescribeConfigs on --topic; Describe and DescribeConfigs on --group;
                  Read on --schemas; Describe on --cluster

Examples:
  chronik acl add --principal User:alice --preset consumer --topic orders --group billing --schemas
  chronik acl check --principal User:alice --operation Write --topic orders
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
  readonly preset?: AclPreset;
  readonly schemas?: string;
}

/** `chronik acl …` */
export function addAclCommands(program: Command): void {
  const acl = program.command('acl').description('access control lists: what users may do').addHelpText('after', HELP);
  withFilters(acl.command('list'))
    .description('ACLs, all of them or those that match the options')
    .action((_: unknown, command: Command) => showAcls(command.optsWithGlobals()));
  withPresets(withFilters(acl.command('add')))
    .description('allow, or deny, operations on resources')
    .option('--deny', 'forbid instead of allowing')
    .action((_: unknown, command: Command) => addAcls(command.optsWithGlobals()));
  withPresets(withFilters(acl.command('remove').alias('delete')))
    .description('remove the ACLs that match all options')
    .option('--deny', 'only those that forbid')
    .action((_: unknown, command: Command) => removeAcls(command.optsWithGlobals()));
  withPresets(withResources(acl.command('check')))
    .description('whether a user may do something, and the ACL that decides; exit code 1 if not')
    .option('--host <address>', 'IP address of the client; without it, ACLs for single hosts are shown as exceptions')
    .action((_: unknown, command: Command) => {
      const options = command.optsWithGlobals<AclOptions>();
      const questions = rulesOf(options).map((rule) => ({ ...rule, host: options.host }));
      return checkAcls(questions, options);
    });
}

function withPresets(command: Command): Command {
  return command
    .addOption(
      new Option('--preset <name>', 'the operations of a typical client')
        .choices(ACL_PRESETS)
        .conflicts(['operation', 'deny']),
    )
    .addOption(new Option('--schemas [topic]', 'with --preset: also the schema registry').preset(SCHEMAS_TOPIC));
}

function withFilters(command: Command): Command {
  return withResources(command)
    .option('--host <address>', 'IP address of the client, or a network such as 10.0.0.0/8; default: all')
    .option('--prefixed', 'treat the names as prefixes');
}

function withResources(command: Command): Command {
  return command
    .option('--principal <user>', 'User:NAME, or User:* for everyone')
    .addOption(new Option('--operation <name...>', 'the operations').choices(Object.keys(AclOperation)))
    .option('--topic <name...>', 'topics; * for all')
    .option('--group <name...>', 'groups of consumers; * for all')
    .option('--transactional-id <id...>', 'transactional ids; * for all')
    .option('--cluster', 'the cluster: administration, creation of topics, idempotent producers');
}

async function showAcls(options: AclOptions): Promise<void> {
  const filters = filtersOf(options);
  const found = await withKafka(options, async (client) => {
    const lists = await Promise.all(filters.map((filter) => listAcls(client, filter)));
    return lists.flat();
  });
  const records = found.map(aclRecord);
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

/** The ACLs that the options describe. Throws UsageError. */
function rulesOf(options: AclOptions): readonly AclRule[] {
  const { principal, host = '*', operation = [], preset } = options;
  if (preset === undefined && options.schemas !== undefined) throw new UsageError('--schemas needs --preset');
  if (principal === undefined) throw new UsageError('say whom it is about: --principal User:NAME');
  if (preset !== undefined) {
    const rules = presetAcls({
      preset,
      principal,
      host,
      topics: options.topic,
      groups: options.group,
      transactionalIds: options.transactionalId,
      isPrefixed: options.prefixed,
      schemasTopic: options.schemas,
      hasCluster: options.cluster,
    });
    if (typeof rules === 'string') throw new UsageError(rules);
    return rules;
  }
  const resources = resourcesOf(options);
  if (resources.length === 0)
    throw new UsageError('say what it is about: --topic, --group, --transactional-id or --cluster');
  if (operation.length === 0) throw new UsageError(`say which --operation: ${Object.keys(AclOperation).join(', ')}`);
  const permission = options.deny === true ? AclPermission.Deny : AclPermission.Allow;
  return resources.flatMap((resource) =>
    operation.map((name) => ({ ...resource, principal, host, operation: AclOperation[name], permission })),
  );
}

async function addAcls(options: AclOptions): Promise<void> {
  const rules = rulesOf(options);
  await withKafka(options, (client) => createAcls(client, rules));
  const warning = options.preset && schemasWarning(rules, options.schemas ?? SCHEMAS_TOPIC);
  if (warning !== undefined) note(warning);
  report(
    options.output,
    { created: rules.length },
    `${rules.length} ${rules.length === 1 ? 'ACL is' : 'ACLs are'} in effect`,
  );
}

async function removeAcls(options: AclOptions): Promise<void> {
  const isPreset = options.preset !== undefined || options.schemas !== undefined;
  const filters: readonly Partial<AclFilter>[] = isPreset ? rulesOf(options) : filtersOf(options);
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
