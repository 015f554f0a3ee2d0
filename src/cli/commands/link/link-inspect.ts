import { basename } from 'node:path';
import {
  createLink,
  createTopics,
  type KafkaClient,
  KafkaError,
  type LinkSettings,
  partitionKey,
} from '../../../client/index.ts';
import type { Check, GroupComparison } from '../../../links/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { CommandError, InterruptedError } from '../../failure.ts';
import { note, printHeading, printJson, printLine, printTable } from '../../output/output.ts';
import { StepProgress } from '../../output/progress.ts';
import { terminal } from '../../output/terminal.ts';
import { bytesOrNull } from '../topic/topic-describe.ts';
import { counted } from './link-changes.ts';
import { type SourceOptions, settingsOf } from './link-options.ts';
import {
  chosenTopics,
  divergedGroups,
  type FileOption,
  isChosen,
  settingsOfLink,
  withSourceClient,
  withSourceOf,
} from './link-source.ts';
import { describeLink } from './link-status.ts';

/** Name of the link or topic in validate-only requests. */
const TRIAL_NAME = 'chronik-link-check';

/** Shows the progress of `work`: a bar on a terminal, otherwise a line for every ten percent. */
async function withSteps<Result>(
  verb: string,
  work: (onProgress: (done: number, total: number) => void) => Promise<Result>,
): Promise<Result> {
  const progress = new StepProgress();
  const step = terminal().stderr.isTTY === true ? 1 : 10;
  let shown = 0;
  const startMs = performance.now();
  try {
    return await work((done, total) => {
      const percent = Math.floor((done / total) * (100 / step)) * step;
      if (percent === shown || performance.now() - startMs < 1_000) return;
      shown = percent;
      progress.step({ message: `${verb} ${percent} %`, done, total });
    });
  } finally {
    progress.end();
  }
}

export async function check(options: SourceOptions & FileOption): Promise<void> {
  const credentials = options.credentials ?? basename(options.fromConfig ?? '', '.properties');
  const settings = { ...settingsOf(options), credentials } as LinkSettings & {
    readonly options: Record<string, string>;
  };
  const { checkLink, scopeOf } = await import('../../../links/index.ts');
  const result = await withKafka(options, (here) =>
    withSourceClient(options.from!, options, credentials, async (source, { login }): Promise<Check> => {
      const refusal = await refusalOf(here, settings);
      const common = {
        source,
        here,
        scope: scopeOf(settings),
        acceptsGaps: settings.acceptsGaps === true,
        usesPlain: login?.mechanism === 'PLAIN',
      };
      const replicationFactor = await replicasOfNewTopic(here);
      const checked = await withSteps('checked', (onProgress) =>
        checkLink({ ...common, replicationFactor, onProgress }),
      );
      return { ...checked, findings: [...refusal, ...checked.findings] };
    }),
  );
  const errors = result.findings.filter(({ level }) => level === 'error').length;
  if (options.output === 'json') printJson(result);
  else printCheck(result);
  if (errors > 0) throw new CommandError(`${counted(errors, 'error')}: a link would not copy everything`);
  note(`A link can copy these topics${result.findings.length > 0 ? '; mind the warnings' : ''}. Nothing was changed.`);
}

/** Validates the link, and returns the cluster's refusal as a finding. */
async function refusalOf(here: KafkaClient, settings: LinkSettings): Promise<Check['findings']> {
  try {
    await createLink(here, TRIAL_NAME, settings, true);
    return [];
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    // checkLink reports each existing topic itself.
    if (error.is(ErrorCode.TOPIC_ALREADY_EXISTS)) return [];
    return error.is(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
      ? [{ level: 'error', kind: 'rights', subject: 'this cluster', message: 'your login lacks Alter on the cluster' }]
      : [{ level: 'error', kind: 'link', subject: 'this cluster', message: error.message }];
  }
}

async function replicasOfNewTopic(here: KafkaClient): Promise<number> {
  const [topic] = await createTopics(
    here,
    [{ name: TRIAL_NAME, partitions: 1, replicationFactor: -1, settings: [] }],
    true,
  );
  if (topic !== undefined && topic.replicationFactor > 0) return topic.replicationFactor;
  // A user who may create links need not be allowed to create topics.
  return Math.min(3, (await here.metadata([])).brokers.length);
}

function printCheck({ topics, groups, acls, quotas, neededBytes, freeBytes, findings }: Check): void {
  printTable(
    ['TOPIC', 'PARTITIONS', 'OFFSETS', 'SIZE'],
    topics.map(({ topic, partitions, offsets, sizeBytes }) => [topic, partitions, offsets, bytesOrNull(sizeBytes)]),
  );
  printLine();
  printLine(`Groups: ${groups ?? 'unknown'}, ACLs: ${acls ?? 'unknown'}, quotas: ${quotas ?? 'unknown'}`);
  printLine(
    `Disk space for all replicas: ${bytesOrNull(neededBytes) ?? 'unknown'}, free: ${bytesOrNull(freeBytes) ?? 'unknown'}`,
  );
  if (findings.length === 0) return;
  printHeading('Findings');
  printTable(
    ['LEVEL', 'KIND', 'NAME', 'MESSAGE'],
    findings.map(({ level, kind, subject, message }) => [level, kind, subject, message]),
    (row, column) => (column > 0 ? undefined : findings[row]!.level === 'error' ? 'red' : 'yellow'),
  );
}

export async function verify(
  name: string,
  options: GlobalOptions & FileOption & { readonly topics?: readonly string[]; readonly wait: number },
): Promise<void> {
  const { compareGroups, scopeOf, sourceTopics, verifyTopics } = await import('../../../links/index.ts');
  const { interrupted: signal } = terminal();
  const { results, groups } = await withKafka(options, async (copy) => {
    const link = await describeLink(copy, name);
    const topics = chosenTopics(link, options.topics);
    return withSourceOf(link, options, async (source) => {
      const scope = scopeOf(settingsOfLink(link));
      const linked = new Set(link.topics.map((topic) => topic.name));
      const selected = await sourceTopics(source, scope);
      const uncopied = [
        ...selected.topics.map((topic) => topic.name),
        ...selected.findings.flatMap(({ kind, subject }) => (kind === 'topic' ? [subject] : [])),
      ].filter((each) => isChosen(options.topics, each) && !linked.has(each));
      const common = { clients: { source, copy }, waitMs: options.wait * 1_000, signal };
      const results = await withSteps('compared', (onProgress) =>
        verifyTopics({ ...common, topics, uncopied, onProgress }),
      );
      // After a failover, offsets are no longer copied.
      const followed = new Set(topics.filter(({ isFailover }) => !isFailover).map((topic) => topic.name));
      const partitions = results.filter(({ topic, from }) => from !== null && followed.has(topic));
      const diverged = async (): Promise<ReadonlySet<string>> => divergedGroups(await describeLink(copy, name));
      const groups = await compareGroups({ ...common, patterns: scope.groups, partitions, diverged }).catch(
        (error: Error) => {
          signal?.throwIfAborted();
          return error;
        },
      );
      return { results, groups };
    });
  }).catch((error: unknown) => {
    throw signal?.aborted === true ? new InterruptedError('interrupted; the comparison is not complete') : error;
  });
  const offsets = groups instanceof Error ? [] : groups.offsets;
  if (options.output === 'json') {
    const byPartition = Map.groupBy(offsets, partitionKey);
    const groupsOf = (key: string) =>
      (byPartition.get(key) ?? []).map(({ group, source, here, result }) => ({ group, source, here, result }));
    printJson(results.map((each) => ({ ...each, groups: groupsOf(partitionKey(each)) })));
  } else {
    const rows = results.map(({ topic, partition, result, from, to, records, message }) => {
      return [topic, partition < 0 ? null : partition, result, from, to, records, message];
    });
    printTable(['TOPIC', 'PARTITION', 'RESULT', 'FROM', 'TO', 'RECORDS', 'MESSAGE'], rows, (row, column) =>
      column === 2 && results[row]!.result !== 'equal' ? 'red' : undefined,
    );
    printGroups(offsets);
  }
  const count = (result: string): number => results.filter((each) => each.result === result).length;
  if (count('equal') < results.length)
    throw new CommandError(
      `${count('different')} different, ${count('incomplete')} not compared completely, ${count('equal')} equal`,
    );
  if (groups instanceof Error) throw new CommandError(`the groups were not compared: ${groups.message}`);
  const skipping = new Set(offsets.filter(canSkip).map(({ group }) => group));
  if (skipping.size > 0)
    throw new CommandError(
      `the records are equal, but ${counted(skipping.size, 'group')} could skip some: see "chronik link status ${name}"`,
    );
  if (groups.hidden.length > 0)
    note(
      `${counted(groups.hidden.length, 'group')} not compared, such as ${groups.hidden[0]}: that needs Describe on them`,
    );
  const records = results.reduce((sum, each) => sum + each.records, 0);
  note(`${counted(records, 'record')} in ${counted(results.length, 'partition')}: the copies are equal to the source`);
}

type Offsets = GroupComparison['offsets'];

function canSkip({ result }: Offsets[number]): boolean {
  return result === 'missing' || result === 'diverged';
}

function printGroups(offsets: Offsets): void {
  if (offsets.length === 0) return;
  printHeading('Groups');
  printTable(
    ['GROUP', 'TOPIC', 'PARTITION', 'RESULT', 'SOURCE', 'HERE'],
    offsets.map(({ group, topic, partition, result, source, here }) => [group, topic, partition, result, source, here]),
    (row, column) => (column === 3 && canSkip(offsets[row]!) ? 'red' : undefined),
  );
}
