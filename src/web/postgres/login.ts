import { SaslError, ScramExchange } from '../../security/index.ts';
import { type PortLogins, type PortUser, statusOf } from '../api/index.ts';
import { Fields, int32, message, protocolError, stateError } from '../sql/index.ts';
import { STARTUP_BYTES_MAX } from './frontend.ts';
import type { Peer } from './peer.ts';

const MECHANISM = 'SCRAM-SHA-256';
/** The codes of the message Authentication. */
const Ask = { Password: 3, Sasl: 10, SaslContinue: 11, SaslFinal: 12 } as const;

/** Asks the client for proof that it is this user. Throws SqlError. */
export async function logIn(peer: Peer, logins: PortLogins, user: string): Promise<PortUser> {
  const { credentials, isUsable } = await logins.scramCredential(user);
  const [credential, others] = [credentials[0]!, credentials.slice(1)];
  const address = peer.socket.remoteAddress;
  // A user without such a credential may have another password.
  const asksPassword = logins.tls !== undefined && !isUsable;
  const attempt = async (): Promise<PortUser | undefined> => {
    if (asksPassword) return logins.logIn(address, user, (await ask(peer, int32(Ask.Password))).string());
    // The name in the exchange is empty: that of the first message counts.
    const exchange = new ScramExchange({
      name: MECHANISM,
      credentialOf: () => credential,
      others,
      secret: credential.salt,
    });
    const first = await ask(peer, int32(Ask.Sasl), MECHANISM, '');
    if (first.string() !== MECHANISM) throw protocolError(`the only SASL mechanism is ${MECHANISM}`);
    const challenge = exchange.next(first.sized() ?? Buffer.alloc(0)).reply;
    const last = await ask(peer, int32(Ask.SaslContinue), challenge);
    const proof = last.bytes(last.left);
    const reply = replyTo(exchange, proof);
    // The password may have changed while the client was thinking.
    const isCurrent = (await logins.scramCredential(user)).credentials[0]!.storedKey.equals(credential.storedKey);
    const proven = await logins.logIn(address, user, {
      proof: proof.toString(),
      isRight: reply !== undefined && isCurrent,
    });
    if (proven !== undefined) peer.write(message('R', int32(Ask.SaslFinal), reply!));
    return proven;
  };
  const found = await attempt().catch((error: Error) => {
    if (error instanceof SaslError) throw protocolError(error.message);
    const sqlState = { 403: '28000', 429: '28000', 503: '57P03' }[statusOf(error)];
    throw sqlState === undefined ? error : stateError(sqlState, error.message);
  });
  if (found === undefined) throw stateError('28P01', `password authentication failed for user "${user}"`);
  return found;
}

async function ask(peer: Peer, ...fields: readonly (string | Uint8Array)[]): Promise<Fields> {
  peer.write(message('R', ...fields));
  await peer.flush();
  const { type, body } = await peer.read(true, STARTUP_BYTES_MAX);
  if (type !== 'p') throw protocolError('the server has asked for a password');
  return new Fields(body);
}

/** Undefined if the proof is wrong. */
function replyTo(exchange: ScramExchange, proof: Buffer): Buffer | undefined {
  try {
    return exchange.next(proof).reply;
  } catch (error) {
    if (error instanceof SaslError) return undefined;
    throw error;
  }
}
