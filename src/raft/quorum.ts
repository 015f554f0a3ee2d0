import type { Index } from './types.ts';

/** The state of an election. */
export type VoteResult = 'won' | 'lost' | 'pending';

/**
 * The largest index that a majority of `members` has acknowledged (paper, 5.3). Infinity without members, because an
 * empty half of a joint configuration imposes no limit. Quadratic in the number of members, which is small; allocates
 * nothing.
 */
export function majorityIndex<Member>(members: readonly Member[], ackedOf: (member: Member) => Index): Index {
  if (members.length === 0) return Number.POSITIVE_INFINITY;
  if (members.length === 1) return ackedOf(members[0]!);
  const needed = majority(members.length);
  let best = 0;
  for (const candidate of members) {
    const index = ackedOf(candidate);
    if (index <= best) continue;
    let reached = 0;
    for (const member of members) if (ackedOf(member) >= index) reached++;
    if (reached >= needed) best = index;
  }
  return best;
}

/** In a joint configuration, each half must agree separately (dissertation, 4.3). */
export function jointIndex<Member>(
  incoming: readonly Member[],
  outgoing: readonly Member[],
  ackedOf: (member: Member) => Index,
): Index {
  const index = majorityIndex(incoming, ackedOf);
  return outgoing.length === 0 ? index : Math.min(index, majorityIndex(outgoing, ackedOf));
}

/**
 * Counts the votes of one half. `voteOf` is undefined for a member that has not responded. Without members, the result
 * is 'won'.
 */
export function majorityVote<Member>(
  members: readonly Member[],
  voteOf: (member: Member) => boolean | undefined,
): VoteResult {
  const needed = majority(members.length);
  let granted = 0;
  let missing = 0;
  for (const member of members) {
    const vote = voteOf(member);
    if (vote === true) granted++;
    else if (vote === undefined) missing++;
  }
  if (members.length === 0 || granted >= needed) return 'won';
  return granted + missing >= needed ? 'pending' : 'lost';
}

/** Won when both halves are won, lost as soon as one is (dissertation, 4.3). */
export function jointVote<Member>(
  incoming: readonly Member[],
  outgoing: readonly Member[],
  voteOf: (member: Member) => boolean | undefined,
): VoteResult {
  const first = majorityVote(incoming, voteOf);
  const second = majorityVote(outgoing, voteOf);
  if (first === second) return first;
  return first === 'lost' || second === 'lost' ? 'lost' : 'pending';
}

export function majority(members: number): number {
  return Math.floor(members / 2) + 1;
}
