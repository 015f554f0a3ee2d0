import type { Handler } from './injected-error.ts';
import type { Message } from './request-subjects.ts';

const HEARTBEATS = ['Heartbeat', 'ConsumerGroupHeartbeat', 'ShareGroupHeartbeat', 'StreamsGroupHeartbeat'];
const MEMBER_APIS = [...HEARTBEATS, 'JoinGroup', 'SyncGroup', 'LeaveGroup'];

/** Holds back the requests of clients during a reset, and knows which members of groups are still connected. */
export class ClientGate {
  /** The connection of each member's latest request, by member id. */
  readonly #members = new Map<string, AbortSignal>();
  #hold: { readonly isAll: boolean; readonly released: PromiseWithResolvers<void> } | undefined;

  /** Holds back attempts to join a group, or all requests, until `release`. */
  hold(what: 'joins' | 'all'): void {
    this.#hold = { isAll: what === 'all', released: this.#hold?.released ?? Promise.withResolvers() };
  }

  release(): void {
    this.#hold?.released.resolve();
    this.#hold = undefined;
    this.#members.clear();
  }

  /**
   * Returns a test of whether each of these members has sent a request since now, and so knows that it was removed from
   * its group, or has disconnected.
   */
  watch(memberIds: readonly string[]): () => boolean {
    const unaware = memberIds.map((id) => [id, this.#members.get(id)] as const);
    this.#members.clear();
    return () => unaware.every(([id, connection]) => connection?.aborted !== false || this.#members.has(id));
  }

  wrap(handler: Handler): Handler {
    const { name } = handler.api;
    const isOfMember = MEMBER_APIS.includes(name);
    const isJoin = (request: Message): boolean => name === 'JoinGroup' || (isOfMember && request['memberEpoch'] === 0);
    return {
      ...handler,
      handle: (context, request) => {
        if (isOfMember) this.#members.set(request['memberId'] as string, context.signal);
        const hold = this.#hold;
        if (hold === undefined || !(hold.isAll || isJoin(request))) return handler.handle(context, request);
        return hold.released.promise.then(() => handler.handle(context, request));
      },
    };
  }
}
