import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { plainAddress } from '../base/index.ts';
import { hostRefusal } from '../security/index.ts';

/**
 * Result of checking a name and password. 'forbidden': authenticated but not authorized. 'later': cannot be checked
 * yet.
 */
type LoginResult = 'accepted' | 'wrong' | 'forbidden' | 'later';

/** Authentication for the metrics endpoint. */
export interface HttpAccess {
  /** Whether access is refused even without `token` and `logIn`. */
  readonly needsLogin?: boolean;
  /** Names by which browsers may know a port that needs no login. */
  readonly hostNames?: readonly string[];
  /** The token that programs send as `Authorization: Bearer …`. */
  readonly token?: string | undefined;
  /** Checks a name and a password (HTTP Basic) that came from `host`. */
  readonly logIn?: ((user: string, password: string, host: string) => Promise<LoginResult>) | undefined;
}

interface Refusal {
  readonly status: number;
  readonly reason: string;
  /** The accepted authentication schemes, for the header WWW-Authenticate. */
  readonly challenges: readonly string[];
}

const NO_WAY =
  'metrics need a login, as Kafka clients do: set metrics.token on the server, or add METRICS:SASL_SSL to listener.security.protocol.map';
const FORBIDDEN = 'metrics need the permission to describe the cluster';

/** Returns undefined if the request is allowed. */
export async function refusalOf(
  { headers, socket }: IncomingMessage,
  { needsLogin = false, hostNames = [], token, logIn }: HttpAccess,
): Promise<Refusal | undefined> {
  const hasWay = token !== undefined || logIn !== undefined;
  if (!needsLogin && !hasWay) {
    const reason = hostRefusal(headers, hostNames);
    return reason === undefined ? undefined : { status: 403, reason, challenges: [] };
  }
  if (!hasWay) return { status: 403, reason: NO_WAY, challenges: [] };
  const [, scheme = '', value = ''] = /^(\w+) +(.*)$/.exec(headers.authorization ?? '') ?? [];
  if (token !== undefined && scheme.toLowerCase() === 'bearer' && isEqual(value, token)) return undefined;
  if (logIn !== undefined && scheme.toLowerCase() === 'basic') {
    const [, user = '', password = ''] = /^([^:]*):(.*)$/s.exec(Buffer.from(value, 'base64').toString()) ?? [];
    const result = user === '' ? 'wrong' : await logIn(user, password, plainAddress(socket.remoteAddress));
    if (result === 'accepted') return undefined;
    if (result === 'forbidden') return { status: 403, reason: FORBIDDEN, challenges: [] };
    if (result === 'later') return { status: 503, reason: 'the server is starting', challenges: [] };
  }
  const ways = [
    ...(token === undefined ? [] : ['the metrics.token of this server: Authorization: Bearer TOKEN']),
    ...(logIn === undefined ? [] : ['the name and password of a Kafka user']),
  ];
  const challenges = [
    ...(token === undefined ? [] : ['Bearer realm="Chronik metrics"']),
    ...(logIn === undefined ? [] : ['Basic realm="Chronik", charset="UTF-8"']),
  ];
  return { status: 401, reason: `send ${ways.join(', or ')}`, challenges };
}

/** Compares in constant time, so that timing does not reveal how much of the text matches. */
function isEqual(given: string, expected: string): boolean {
  const [a, b] = [given, expected].map((text) => createHash('sha256').update(text).digest()) as [Buffer, Buffer];
  return timingSafeEqual(a, b);
}
