import { type KafkaClient, planRecordDeletion } from '../../../client/index.ts';
import { isTrue } from '../../../config/index.ts';
import { counted, period, sized } from '../preview.ts';
import type { TopicSnapshot } from '../snapshot/index.ts';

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

/** What a change of settings means for the records of a topic. */
export async function topicImpact(client: KafkaClient, topic: TopicSnapshot, values: Values): Promise<Impact> {
  const { before, after } = values;
  const effects: string[] = [];
  const warnings: string[] = [];
  const changes = (name: string): boolean => before.get(name) !== after.get(name);
  const policy = after.get('cleanup.policy') ?? 'delete';
  const deletes = policy.includes('delete');
  let losesRecords = false;

  const retentionMs = numberOf(after, 'retention.ms');
  if (deletes && (changes('retention.ms') || changes('cleanup.policy')) && retentionMs >= 0) {
    const partitions = topic.partitions.map(({ partition }) => ({ topic: topic.name, partition }));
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
    const over = topic.partitions.map(({ sizeBytes }) => Math.max(0, (sizeBytes ?? 0) - retentionBytes));
    const bytes = over.reduce((sum, each) => sum + each, 0);
    if (bytes > 0) {
      losesRecords = true;
      const count = over.filter((each) => each > 0).length;
      effects.push(`The oldest ${sized(bytes)} in ${counted(count, 'partition')} will be deleted.`);
    }
  }
  if (changes('cleanup.policy') && policy.includes('compact') && !before.get('cleanup.policy')?.includes('compact')) {
    losesRecords ||= topic.records + topic.unmeasured > 0;
    effects.push('Of records with the same key, only the newest will stay.');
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
  const short = topic.partitions.filter(({ isr }) => isr.length < needed).length;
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
