/**
 * - `timeout`: no response in time; the call may or may not have been executed.
 * - `unreachable`: there is no connection, or it broke; as with `timeout`, a call already sent may have been executed.
 * - `refused`: not started: too many calls, too large, unknown method, or one of the nodes does not admit the other.
 * - `failed`: the handler on the other node threw an error; the message is its own.
 */
export type RpcErrorCode = 'timeout' | 'unreachable' | 'refused' | 'failed';

/** A failed call to another node. */
export class RpcError extends Error {
  override readonly name = 'RpcError';
  readonly code: RpcErrorCode;

  constructor(code: RpcErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}
