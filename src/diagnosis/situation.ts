import type { GroupMember, GroupState, PartitionLag, TopicPartition } from '../client/index.ts';
import { totalLagOf } from '../protocol/index.ts';
import type { LagRates, Skipped } from './lag-history.ts';

/** Consumers commit every 5 s by default, Kafka Streams every 30 s. No conclusion is drawn from a shorter silence. */
export const SILENT_MS = 60_000;

/** What is known about a partition that a group reads. */
export interface GroupPartition extends PartitionLag {
  /** Where `read_committed` consumers wait for an open transaction; null without one. */
  readonly stableOffset: number | null;
  /** Time of the last commit; null if the coordinator did not report it. */
  readonly committedMs: number | null;
  /** The time since which the offset is known to be unchanged. */
  readonly stillMs: number | null;
}

/** A consumer has joined the group as a new member. */
export interface Join {
  readonly timeMs: number;
  readonly host: string;
}

/** The evidence from which the rules draw their findings. Missing evidence leads to fewer findings, never to others. */
export interface Situation {
  readonly nowMs: number;
  readonly group: GroupState;
  readonly partitions: readonly GroupPartition[];
  readonly rates: LagRates;
  readonly skipped?: readonly Skipped[];
  readonly joins?: readonly Join[];
  /** When the last member left, as the coordinator has stored it. */
  readonly emptySinceMs?: number | undefined;
  /** Records of a share group that wait for the end of their retry delay. */
  readonly delayedRecords?: number;
  readonly isBookkeeping?: boolean;
  /**
   * By partition key: since when the next record has waited for the group, if that is known to be later than the last
   * commit. Null: the lag consists of transaction markers and of aborted or open transactions.
   */
  readonly waitingSince?: ReadonlyMap<string, number | null>;
  /** By partition key: the last write of the oldest open transaction. */
  readonly transactionWrites?: ReadonlyMap<string, number>;
  /** Keys of partitions without a commit in which records arrived long ago, and after the last consumer joined. */
  readonly neverCommitted?: ReadonlySet<string>;
}

export type FindingKind =
  | 'no-leader'
  | 'missing-topics'
  | 'stopped'
  | 'self-assigned'
  | 'crash-loop'
  | 'rejoining'
  | 'rebalancing'
  | 'unassigned'
  | 'unsubscribed'
  | 'open-transaction'
  | 'stuck'
  | 'paused'
  | 'slow'
  | 'backlog'
  | 'never-committed'
  | 'deleted-records'
  | 'beyond-end'
  | 'uneven'
  | 'idle-members'
  | 'bookkeeping'
  | 'failing-records'
  | 'dead-letters'
  | 'retries';

export interface Finding {
  /** Machine-readable name of the rule. */
  readonly kind: FindingKind;
  /** 'bad': records are not read. 'warn': they soon may not be. 'plain': worth knowing. */
  readonly tone: 'bad' | 'warn' | 'plain';
  readonly text: string;
  /** The finding in a few words, for lists of groups. Notes have none. */
  readonly summary?: string;
  /** Whether `chronik doctor` reports the group. False for common findings, such as an unused group. */
  readonly isUrgent?: boolean;
  readonly advice?: string;
  /** The partition that the finding concerns. */
  readonly partition?: TopicPartition;
  readonly member?: string;
  readonly topic?: string;
}

/** Since when the offset has not been committed, or has not moved. */
export function standingSince({ committedMs, stillMs }: GroupPartition, nowMs: number): number {
  return Math.min(committedMs ?? nowMs, stillMs ?? nowMs);
}

export function isSilent(partition: GroupPartition, nowMs: number): boolean {
  return nowMs - standingSince(partition, nowMs) >= SILENT_MS;
}

export function memberName(member: GroupMember | undefined, id: string): string {
  if (member === undefined) return `Member ${id}`;
  return `${member.client} on ${hostOf(member)}`;
}

/** Strips the leading slash that coordinators put before an address, as Java does. */
export function hostOf({ host }: { readonly host: string }): string {
  return host.replace(/^\//, '');
}

export function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

/** The reference to a partition in a finding, without its offsets. */
export function pointAt({ topic, partition }: TopicPartition): Pick<Finding, 'partition'> {
  return { partition: { topic, partition } };
}

export function mostBehind<Partition extends PartitionLag>(partitions: readonly Partition[]): Partition {
  return partitions.reduce((worst, each) => ((each.lag ?? 0) > (worst.lag ?? 0) ? each : worst));
}

/** Counts unknown lags as 0, which can only suppress a finding. */
export function sumOfLags(partitions: readonly PartitionLag[]): number {
  return totalLagOf(partitions) ?? 0;
}

/** The part of the lag whose records no longer exist. */
export function deletedOf({ committed, logStartOffset }: PartitionLag): number {
  return Math.max(0, (logStartOffset ?? 0) - (committed ?? Number.POSITIVE_INFINITY));
}
