import type { ShareStateClient } from '../../../src/coordinator/share-state/client.ts';
import { coordinatorKey, type SharePartition } from '../../../src/coordinator/share-state/model.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';

const UNREACHABLE = { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, errorMessage: null };

/** Keeps the start offsets of share groups in a map. */
export class FakeShareStates implements Pick<ShareStateClient, 'initialize' | 'delete' | 'summarize'> {
  readonly states = new Map<string, { readonly stateEpoch: number; readonly startOffset: number }>();
  /** The result of all changes; nothing changes if it is an error. */
  answersWith: number = ErrorCode.NONE;
  /** While this is set, changes wait for it, as if they were being repeated. */
  reachable: Promise<void> | undefined;
  waiting = 0;

  async initialize(
    key: SharePartition,
    state: { readonly stateEpoch: number; readonly startOffset: number | bigint },
    isWanted = () => true,
  ) {
    if (this.reachable !== undefined && !(await this.#isRepeated(isWanted))) return UNREACHABLE;
    const startOffset = Number(state.startOffset);
    if ((this.states.get(coordinatorKey(key))?.stateEpoch ?? 0) > state.stateEpoch)
      return { errorCode: ErrorCode.FENCED_STATE_EPOCH, errorMessage: null };
    if (this.answersWith === ErrorCode.NONE) this.states.set(coordinatorKey(key), { ...state, startOffset });
    return { errorCode: this.answersWith, errorMessage: null };
  }

  async delete(key: SharePartition, isWanted = () => true) {
    if (this.reachable !== undefined && !(await this.#isRepeated(isWanted))) return UNREACHABLE;
    if (this.answersWith === ErrorCode.NONE) this.states.delete(coordinatorKey(key));
    return { errorCode: this.answersWith, errorMessage: null };
  }

  async summarize(key: SharePartition) {
    const { stateEpoch = 0, startOffset = -1 } = this.states.get(coordinatorKey(key)) ?? {};
    const { partition } = key;
    const facts = { errorCode: ErrorCode.NONE, errorMessage: null, partition };
    return { ...facts, stateEpoch, startOffset, leaderEpoch: 1, deliveryCompleteCount: -1 };
  }

  async #isRepeated(isWanted: () => boolean): Promise<boolean> {
    this.waiting++;
    await this.reachable;
    this.waiting--;
    return isWanted();
  }
}
