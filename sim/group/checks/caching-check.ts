import type { Index, MembershipConfig, NodeId, Term } from '../../../src/raft/index.ts';
import { check } from '../../run/violation.ts';
import type { SafetyChecker, Witness } from './safety.ts';

/** A leader has acknowledged its log up to `index` before it was committed. */
interface Acknowledged {
  readonly index: Index;
  readonly term: Term;
  readonly membership: MembershipConfig;
}

/** Checks that entries acknowledged from memory are committed later, unless a majority loses its memory first. */
export class CachingCheck {
  /** How often entries were acknowledged from memory. */
  count = 0;
  private readonly safety: SafetyChecker;
  private readonly hasLostMemory: (id: NodeId) => boolean;
  private open: Acknowledged[] = [];

  /** `hasLostMemory`: the node is down, or has not caught up since it was. */
  constructor(safety: SafetyChecker, hasLostMemory: (id: NodeId) => boolean) {
    this.safety = safety;
    this.hasLostMemory = hasLostMemory;
  }

  /** Must be called after every call into a core. */
  observe({ node }: Witness): void {
    const { cachedIndex: index, commitIndex, term, membership } = node;
    if (index > commitIndex && !this.open.some((each) => each.term === term && each.index >= index)) {
      this.open.push({ index, term, membership });
      this.count++;
    }
    this.settle();
  }

  /** Must be called after every crash too. */
  settle(): void {
    if (this.open.length > 0) this.open = this.open.filter((each) => !this.isCommitted(each) && !this.mayBeLost(each));
  }

  private isCommitted({ index, term }: Acknowledged): boolean {
    const at = Math.min(index, this.safety.committedIndex);
    const found = this.safety.committed[at]?.term ?? 0;
    check(at === index ? found === term : found <= term, 'cached entries survive a minority', () => {
      return `entry ${index} of term ${term} was acknowledged from memory, but ${at} is committed with term ${found}`;
    });
    return at === index;
  }

  private mayBeLost({ membership }: Acknowledged): boolean {
    const { voters, votersOutgoing } = membership;
    return [voters, votersOutgoing].some((half) => 2 * half.filter(this.hasLostMemory).length > half.length);
  }
}
