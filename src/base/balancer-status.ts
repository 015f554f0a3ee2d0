export interface BalancerStatus {
  /** `waiting` ends by itself; `blocked` may need the operator. */
  readonly state: 'off' | 'idle' | 'waiting' | 'moving' | 'blocked';
  /** The reason or the progress, for people. Names no topics, which a user may not be allowed to see. */
  readonly text: string;
  /** What the operator can do; '' unless the balancer is blocked. */
  readonly advice: string;
}

/** Whether a member is down, but nothing depends on it: others have its replicas and its vote on the metadata. */
export function isReplaced(
  member: { readonly state: string; readonly partitions: number; readonly metadataRole: string },
  balancer: BalancerStatus | undefined,
): boolean {
  if (balancer === undefined || balancer.state === 'off') return false;
  return member.state === 'fenced' && member.partitions === 0 && member.metadataRole === 'learner';
}
