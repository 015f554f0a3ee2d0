import { ErrorCode } from '../../protocol/index.ts';
import { ask } from '../runtime/index.ts';
import type { GroupCore } from './core/index.ts';
import type { GroupRuntime } from './group-definition.ts';
import type { GroupRecord } from './records/model.ts';

/** A client that wants to become the first member of a group. */
export interface FirstJoin {
  readonly group: string;
  readonly isShare: boolean;
  /** Null if it subscribes with a pattern. */
  readonly topics: readonly string[] | null;
}

/** A client that asks for the offsets of partitions in which its group has none. */
export interface FirstRead {
  readonly group: string;
  readonly hasMembers: boolean;
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[];
}

/** Lets links keep the clients of a group waiting until they can continue where the group is at the source. */
export interface JoinGate {
  /** False for almost all joins, which then cost nothing more. */
  concerns(join: FirstJoin): boolean;
  /** Resolves with the reason why the client has to try again, or with undefined if it may join. */
  hold(join: FirstJoin): Promise<string | undefined>;
  /** As `hold`; the group may have got offsets then. Undefined at once if no link copies these partitions. */
  holdRead(read: FirstRead): Promise<string | undefined> | undefined;
}

/** Clients of all protocols repeat their request after this error, without an end and without telling the application. */
export const HELD = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;

/** Resolves with the error for a client that cannot join yet. Undefined at once if the gate is not concerned. */
export function heldJoin(
  runtime: GroupRuntime,
  gate: JoinGate | undefined,
  joinOf: () => FirstJoin,
): Promise<{ readonly errorCode: number; readonly reason: string | null } | undefined> | undefined {
  if (gate === undefined) return undefined;
  const join = joinOf();
  if (!gate.concerns(join)) return undefined;
  const isEmpty = ask<GroupCore, GroupRecord, number | boolean>(
    runtime,
    join.group,
    (errorCode) => errorCode,
    (core, reply) => reply(core.groups.get(join.group)?.isDeletable !== false),
  );
  return isEmpty.then(async (answer) => {
    if (typeof answer === 'number') return { errorCode: answer, reason: null };
    const reason = answer ? await gate.hold(join) : undefined;
    return reason === undefined ? undefined : { errorCode: HELD, reason };
  });
}
