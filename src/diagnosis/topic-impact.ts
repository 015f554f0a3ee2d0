import { bytesText, counted, period } from '../base/index.ts';
import { type KafkaClient, logBytesOf, partitionSizes, planRecordDeletion } from '../client/index.ts';
import { isTrue } from '../config/index.ts';
import type { MetadataResponseTopic } from '../protocol/generated/metadata.ts';
import { keylessSentence } from './keyless-records.ts';

/** The values of a topic before and after a change, by name. */
export interface Values {
  readonly before: ReadonlyMap<string, string | null>;
  readonly after: ReadonlyMap<string, string | null>;
}

export interface Impact {
  readonly effects: readonly string[];
  readonly warnings: readonly string[];
  /** Whether records will be deleted permanently. */
  readonly losesRecords: boolean;
}

export const NO_IMPACT: Impact = { effects: [], warnings: [], losesRecords: false };

/** What a change of settings means for the records of a topic. Reads up to about `readBytes` of them. */
export async function topicImpact(
  client: KafkaClient,
  topic: MetadataResponseTopic,
  values: Values,
  readBytes: number,
): Promise<Impact> {
  const { before, after } = values;
  const effects: string[] = [];
  const warnings: string[] = [];
  const changes = (name: string): boolean => before.get(name) !== after.get(name);
  const policy = after.get('cleanup.policy') ?? 'delete';
  const deletes = policy.includes('delete');
  const partitions = topic.partitions.map(({ partitionIndex: partition }) => ({ topic: topic.name!, partition }));
  let losesRecords = false;

  const retentionMs = numberOf(after, 'retention.ms');
  if (deletes && (changes('retention.ms') || changes('cleanup.policy')) && retentionMs >= 0) {
    const plan = await planRecordDeletion(client, partitions, { timestampMs: Date.now() - retentionMs });
    const records = plan.reduce((sum, each) => sum + each.records, 0);
    if (records > 0) {
      losesRecords = true;
      const are = records === 1 ? 'is' : 'are';
      effects.push(
        `${counted(records, 'record')} ${are} older than ${period(retentionMs)} and will be deleted, whole segments at a time.`,
      );
    }
  }
  const retentionBytes = numberOf(after, 'retention.bytes');
  if (deletes && (changes('retention.bytes') || changes('cleanup.policy')) && retentionBytes >= 0) {
    const sizes = [...(await partitionSizes(client, partitions)).values()];
    // The disk and the object store overlap by an unknown amount.
    const over = sizes.map((size) =>
      Math.max(0, Math.max(logBytesOf(size), size.remoteSizeBytes ?? 0) - retentionBytes),
    );
    if (sizes.length < partitions.length) {
      losesRecords = true;
      effects.push(
        `Each partition will lose its oldest records beyond ${bytesText(retentionBytes)}. Their sizes cannot be read.`,
      );
    }
    const bytes = over.reduce((sum, each) => sum + each, 0);
    if (bytes > 0) {
      losesRecords = true;
      const count = over.filter((each) => each > 0).length;
      effects.push(`The oldest ${bytesText(bytes)} in ${counted(count, 'partition')} will be deleted.`);
    }
  }
  if (changes('cleanup.policy') && policy.includes('compact') && !before.get('cleanup.policy')?.includes('compact')) {
    const ranges = (await planRecordDeletion(client, partitions, 'all')).filter(({ records }) => records > 0);
    const keyless = await keylessSentence(client, ranges, readBytes);
    losesRecords ||= ranges.length > 0;
    effects.push('Of records with the same key, only the newest will stay.');
    if (keyless !== undefined) warnings.push(keyless);
    warnings.push('Records without a key are refused from then on.');
  }
  warnings.push(...idleRetentions(policy, [...after.keys()].filter(changes)));
  if (changes('searchable'))
    effects.push(
      isTrue(after.get('searchable') ?? undefined)
        ? 'An index is built in the background, which needs disk space and makes searches and SQL fast.'
        : 'The index is deleted. Searches and SQL still work, but read the whole topic.',
    );
  const needed = numberOf(after, 'min.insync.replicas');
  const short = topic.partitions.filter(({ isrNodes }) => isrNodes.length < needed).length;
  if (changes('min.insync.replicas') && short > 0) {
    warnings.push(`${counted(short, 'partition')} will refuse writes with acks=all: fewer replicas are in sync.`);
  }
  return { effects, warnings, losesRecords };
}

/** Warns of those of the `given` settings that a topic with this policy ignores. */
export function idleRetentions(policy: string, given: readonly string[]): string[] {
  if (policy.includes('delete')) return [];
  return given
    .filter((name) => name === 'retention.ms' || name === 'retention.bytes')
    .map(
      (name) =>
        `${name} has no effect on a topic that is only compacted. To delete old records too, set cleanup.policy to compact,delete.`,
    );
}

/** -1 where there is no limit; Kafka's largest numbers mean the same. */
function numberOf(values: ReadonlyMap<string, string | null>, name: string): number {
  const number = Number(values.get(name) ?? -1);
  return number > Number.MAX_SAFE_INTEGER ? -1 : number;
}
