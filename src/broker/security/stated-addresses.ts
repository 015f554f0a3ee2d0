import { randomBytes } from 'node:crypto';
import { isSignedWith, readStatedAddress, SaslError } from '../../security/index.ts';
import { RpcError, type Transport } from '../../transport/index.ts';
import { InvalidRequest } from '../requests/invalid-request.ts';

const METHOD = 'check-stated-address';
/** Below the time that a client waits for the response to its login. */
const TIMEOUT_MS = 4_000;

/**
 * Checks the addresses that web processes state for their users. Each node has a key of its own, in memory only, and
 * the others ask it. So the check needs no controller, and no copy of the metadata can forge an address.
 */
export class StatedAddresses {
  /** For this node's web process. */
  readonly key = randomBytes(32).toString('base64url');
  readonly #nodeId: number;
  readonly #transport: Transport | undefined;

  constructor(nodeId: number, transport: Transport | undefined) {
    this.#nodeId = nodeId;
    this.#transport = transport;
    transport?.serve(METHOD, (_, payload) => {
      const stated = readStatedAddress(payload.toString());
      return Buffer.of(Number(stated !== undefined && isSignedWith(this.key, stated)));
    });
  }

  /**
   * Resolves with the address. Rejects with SaslError if no web process has stated it, and with InvalidRequest if its
   * node cannot be asked: the client then connects again, instead of reporting a wrong password.
   */
  async check(text: string): Promise<string> {
    const stated = readStatedAddress(text);
    const isSigned =
      stated !== undefined &&
      (stated.nodeId === this.#nodeId ? isSignedWith(this.key, stated) : await this.#ask(stated.nodeId, text));
    if (!isSigned) throw new SaslError('the client states an address that no node has signed');
    return stated.host;
  }

  async #ask(nodeId: number, text: string): Promise<boolean> {
    try {
      return (await this.#transport?.call(nodeId, METHOD, Buffer.from(text), { timeoutMs: TIMEOUT_MS }))?.[0] === 1;
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      throw new InvalidRequest(`node ${nodeId} cannot confirm the address that the client states: ${error.message}`);
    }
  }
}
