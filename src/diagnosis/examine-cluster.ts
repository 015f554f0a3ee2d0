import { type DiagnosisInput, HIDDEN_TOPIC } from '../api/index.ts';
import { counted, Limiter, withTimeout } from '../base/index.ts';
import { allGroups, type DescribedLink, describeLinks, type KafkaClient, KafkaError } from '../client/index.ts';
import { describeHealthApi } from '../protocol/generated/describe-health.ts';
import { describeLogDirsApi } from '../protocol/generated/describe-log-dirs.ts';
import { ErrorCode } from '../protocol/index.ts';
import { brokerSources } from './broker-sources.ts';
import { allFindings, NAMED_GROUPS_MAX } from './cluster-problems.ts';
import { DeadLetterCounts } from './dead-letter-counts.ts';
import { diagnoseGroup } from './diagnose-group.ts';
import { LagHistory } from './lag-history.ts';
import { isAway } from './member-problems.ts';
import type { Problem } from './problem.ts';
import { readGroup } from './read-group.ts';
import type { DiskFacts } from './storage-problems.ts';
import { verdictOn } from './verdict.ts';

/** Groups that are examined, those with members first. */
const GROUPS_MAX = 200;
const GROUPS_AT_ONCE = 16;
/** Time for each check. They run together. */
const CHECK_MS_MAX = 20_000;
const DEAD_LETTER_BYTES_MAX = 16 * 1024 * 1024;

export interface Examination {
  /** The most urgent first; empty only if all checks have run and found nothing. */
  readonly findings: readonly Problem[];
  /** The evidence; undefined where a check has failed. */
  readonly health?: DiagnosisInput | undefined;
  readonly disks?: readonly DiskFacts[] | undefined;
  readonly links?: readonly DescribedLink[] | undefined;
}

/** Runs a check. If it fails or takes too long, notes that `subject` is unchecked and returns undefined. */
type Attempt = <Result>(subject: string, check: Promise<Result>) => Promise<Result | undefined>;

/** Collects as a Kafka client what the console's overview gets from its node, and applies the same rules. */
export async function examineCluster(client: KafkaClient): Promise<Examination> {
  let brokers: Awaited<ReturnType<KafkaClient['metadata']>>['brokers'];
  try {
    ({ brokers } = await client.metadata([]));
  } catch (error) {
    const advice = 'Check the address and the login, and that a node is running. Its log says why it has stopped.';
    return { findings: [{ tone: 'bad', text: `No node can be asked (${reasonOf(error)})`, advice, path: ['nodes'] }] };
  }
  const failures = new Map<string, string>();
  const attempt: Attempt = (subject, check) =>
    inTime(client, check).catch((error: unknown) => {
      failures.set(subject, `${subject} (${reasonOf(error)})`);
      return undefined;
    });
  const [health, answered, links, groups] = await Promise.all([
    attempt('nodes and partitions', readHealth(client)),
    Promise.all(brokers.map((broker) => attempt(`the disk of node ${broker.nodeId}`, readDisk(client, broker)))),
    attempt('links', describeLinks(client, null)),
    attempt('groups', examineGroups(client)),
  ]);
  const disks = answered.filter((disk) => disk !== undefined);
  const isVisible = ({ topic }: { readonly topic: string }): boolean => !topic.startsWith(HIDDEN_TOPIC);
  const { problems } = verdictOn({ ...health, disks, links, groups }, isVisible);
  for (const subject of groups?.unchecked ?? []) failures.set(subject, subject);
  // A node that is down has its own finding.
  for (const { nodeId } of health?.cluster?.members.filter(isAway) ?? []) {
    failures.delete(`the disk of node ${nodeId}`);
    failures.delete(`the groups of node ${nodeId}`);
  }
  const findings = allFindings(problems, [...failures.values()].sort());
  return { findings, health, disks, links };
}

function readHealth(client: KafkaClient): Promise<DiagnosisInput> {
  return client.retry(async () => {
    const broker = await client.anyBroker();
    if (broker.versionOf(describeHealthApi) === undefined)
      throw new Error(`${broker.address} is not a Chronik node, or runs an earlier release`);
    const { errorCode, json } = await broker.ask(describeHealthApi, { includeLoads: true });
    if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode);
    return JSON.parse(json.toString()) as DiagnosisInput;
  });
}

async function readDisk(
  client: KafkaClient,
  broker: { readonly nodeId: number; readonly host: string; readonly port: number },
): Promise<DiskFacts> {
  const { errorCode, results } = await (await client.broker(broker)).ask(describeLogDirsApi, { topics: [] });
  const failure = [errorCode, ...results.map((folder) => folder.errorCode)].find((code) => code !== ErrorCode.NONE);
  if (failure !== undefined) throw new KafkaError(failure);
  // A node that keeps its data in memory reports no size.
  const folder = results.find(({ totalBytes }) => totalBytes > 0);
  return { nodeId: broker.nodeId, diskBytes: folder?.totalBytes ?? null, diskFreeBytes: folder?.usableBytes ?? null };
}

async function examineGroups(client: KafkaClient) {
  const { groups, silent } = await allGroups(client);
  const ordered = groups.toSorted((a, b) => Number(a.state === 'EMPTY') - Number(b.state === 'EMPTY'));
  const memory = { history: new LagHistory(), deadLetters: new DeadLetterCounts(client, DEAD_LETTER_BYTES_MAX) };
  const limiter = new Limiter(GROUPS_AT_ONCE);
  const examine = async (group: string) => {
    const [reading, sources] = await Promise.all([readGroup(client, group), brokerSources(client, group)]);
    // Commit times are those of the broker's clock, from which this machine's may differ.
    const takenMs = sources.timeMs ?? reading.takenMs;
    const { findings } = await diagnoseGroup(client, group, { ...reading, takenMs }, sources, memory);
    const urgent = findings.find(({ isUrgent }) => isUrgent);
    return urgent === undefined ? [] : [{ group, problem: urgent.summary ?? urgent.text, tone: urgent.tone }];
  };
  const results = await Promise.allSettled(
    ordered.slice(0, GROUPS_MAX).map(({ group }) => limiter.run(() => examine(group))),
  );
  const found = results
    .flatMap((result) => (result.status === 'fulfilled' ? result.value : []))
    .sort((a, b) => Number(b.tone === 'bad') - Number(a.tone === 'bad'));
  const rejected = results.filter((result) => result.status === 'rejected');
  const missing = rejected.length + ordered.slice(GROUPS_MAX).filter(({ state }) => state !== 'EMPTY').length;
  // Other errors may name a group that the user must not see.
  const isDenied = ({ reason }: PromiseRejectedResult): boolean =>
    reason instanceof KafkaError && reason.is(ErrorCode.GROUP_AUTHORIZATION_FAILED);
  const subject = `${counted(missing, 'group')}${rejected.some(isDenied) ? ' (this needs Describe on each group)' : ''}`;
  return {
    groups: found.slice(0, NAMED_GROUPS_MAX),
    total: found.length,
    unchecked: [...(missing > 0 ? [subject] : []), ...silent.map((node) => `the groups of ${node}`)],
  };
}

function inTime<Result>({ clock }: KafkaClient, check: Promise<Result>): Promise<Result> {
  return withTimeout(clock, CHECK_MS_MAX, check, () => {
    throw new Error(`no response in ${CHECK_MS_MAX / 1_000} s`);
  });
}

function reasonOf(error: unknown): string {
  if (error instanceof KafkaError && error.is(ErrorCode.CLUSTER_AUTHORIZATION_FAILED))
    return 'this needs Describe on the cluster';
  if (error instanceof AggregateError) return error.errors.map(reasonOf).join('; ');
  return error instanceof Error ? error.message : String(error);
}
