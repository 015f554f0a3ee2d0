import type { StreamsMember } from './member.ts';
import { ROLES, type Role, taskKey } from './tasks.ts';

/**
 * Who holds which tasks now, including those that still have to be revoked. A task is active in one place at most. All
 * members of a process share its state directory, so a process holds each task once at most, in whatever role.
 */
export class TaskHolders {
  /** The member with the active task, by task. */
  readonly #active = new Map<string, string>();
  /** The member that holds a task in any role, by process and task. */
  readonly #processes = new Map<string, Map<string, string>>();

  take(member: StreamsMember): void {
    const { memberId, facts } = member;
    for (const [role, key] of heldBy(member)) {
      if (role === 'active') this.#active.set(key, memberId);
      const held = this.#processes.getOrInsertComputed(facts.processId, () => new Map());
      held.set(key, memberId);
    }
  }

  release(member: StreamsMember): void {
    const { memberId, facts } = member;
    const held = this.#processes.get(facts.processId);
    for (const [role, key] of heldBy(member)) {
      if (role === 'active' && this.#active.get(key) === memberId) this.#active.delete(key);
      if (held?.get(key) === memberId) held.delete(key);
    }
    if (held?.size === 0) this.#processes.delete(facts.processId);
  }

  /** Whether no other member has to give up the task before this one can get it. */
  isFree(role: Role, subtopologyId: string, partition: number, { memberId, facts }: StreamsMember): boolean {
    const key = taskKey(subtopologyId, partition);
    const isHeldByOther = (holder: string | undefined) => holder !== undefined && holder !== memberId;
    if (isHeldByOther(this.#processes.get(facts.processId)?.get(key))) return false;
    return role !== 'active' || !isHeldByOther(this.#active.get(key));
  }
}

function* heldBy({ current }: StreamsMember): Generator<readonly [role: Role, key: string]> {
  for (const owned of [current.assigned, current.pendingRevocation]) {
    for (const role of ROLES) {
      for (const [subtopologyId, epochs] of owned[role]) {
        for (const partition of epochs.keys()) yield [role, taskKey(subtopologyId, partition)];
      }
    }
  }
}
