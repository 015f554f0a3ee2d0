import type { RequestContext } from '../../api/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { Handler } from './injected-error.ts';
import type { Message } from './request-subjects.ts';

const HEARTBEATS = ['Heartbeat', 'ConsumerGroupHeartbeat', 'ShareGroupHeartbeat', 'StreamsGroupHeartbeat'];
const MEMBER_APIS = [...HEARTBEATS, 'JoinGroup', 'SyncGroup', 'LeaveGroup', 'OffsetCommit'];
/** After these errors a member gives up its partitions. */
const REMOVED: readonly unknown[] = [ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.FENCED_MEMBER_EPOCH];

interface MemberResponse {
  readonly errorCode?: number;
  /** OffsetCommit has its errors here. */
  readonly topics?: readonly { readonly partitions: readonly { readonly errorCode: number }[] }[];
}

/** Holds back the requests of clients during a reset, and knows which clients take themselves for members of a group. */
export class ClientGate {
  /** The connection of each such client, by its member id. */
  readonly #members = new Map<unknown, AbortSignal>();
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

  /** Whether the client is connected, and has not been told that it is no member any more. */
  isMember(memberId: string): boolean {
    return this.#members.get(memberId)?.aborted === false;
  }

  wrap(handler: Handler): Handler {
    const { name } = handler.api;
    const isOfMember = MEMBER_APIS.includes(name);
    const pass = (context: RequestContext, request: Message): unknown =>
      isOfMember ? this.#follow(handler, context, request) : handler.handle(context, request);
    return {
      ...handler,
      handle: (context, request) => {
        const isJoin = name === 'JoinGroup' || (isOfMember && request['memberEpoch'] === 0);
        if (isJoin) this.#members.delete(request['memberId']);
        const hold = this.#hold;
        if (hold === undefined || !(hold.isAll || isJoin)) return pass(context, request);
        return hold.released.promise.then(() => pass(context, request));
      },
    };
  }

  async #follow(handler: Handler, context: RequestContext, request: Message): Promise<unknown> {
    const response = (await handler.handle(context, request)) as MemberResponse | undefined;
    const errorCode = response?.errorCode ?? response?.topics?.[0]?.partitions[0]?.errorCode;
    if (REMOVED.includes(errorCode)) this.#members.delete(request['memberId']);
    else this.#members.set(request['memberId'], context.signal);
    return response;
  }
}
