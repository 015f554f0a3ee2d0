/**
 * Thrown by a handler when closing the connection is the only way to tell the client, as after a failed produce with
 * acks=0. `message` goes to the log.
 */
export class CloseConnection extends Error {
  override readonly name = 'CloseConnection';
  /** The errors that a response would have had. */
  readonly errorCodes: readonly number[];

  constructor(message: string, errorCodes: readonly number[] = []) {
    super(message);
    this.errorCodes = errorCodes;
  }
}
