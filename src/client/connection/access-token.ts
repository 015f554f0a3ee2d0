import { readFile } from 'node:fs/promises';
import type { ConnectionOptions } from 'node:tls';
import { ErrorCode } from '../../protocol/index.ts';
import { askIssuer } from '../../security/index.ts';
import { ExplainedError } from '../errors.ts';

/** Fraction of a token's lifetime after which it is renewed, so that new sessions do not expire at once. */
const USED_PART = 0.5;

/** Where a client gets access tokens, and with which credentials. */
interface TokenEndpoint {
  /** URL of the token endpoint. A file: URL names a file with a token that another program renews. */
  readonly url: URL;
  readonly id: string;
  readonly secret: string;
  readonly scope: string | undefined;
  /** Whether id and secret are URL-encoded, which RFC 6749 requires but some issuers do not support. */
  readonly encodesHeader: boolean;
  readonly tls: ConnectionOptions | undefined;
}

/** Returns a function that resolves with a current token, and rejects with KafkaError. All connections share one. */
export function tokenSource(endpoint: TokenEndpoint): () => Promise<string> {
  const { protocol, host, pathname } = endpoint.url;
  let token: Promise<string> | undefined;
  let renewalMs = 0;
  const renew = async (): Promise<string> => {
    renewalMs = Number.POSITIVE_INFINITY;
    try {
      const { text, seconds } = protocol === 'file:' ? await readToken(endpoint.url) : await requestToken(endpoint);
      renewalMs = performance.now() + seconds * 1_000 * USED_PART;
      return text;
    } catch (error) {
      renewalMs = 0;
      const sentence = `the login has failed: no token from ${protocol}//${host}${pathname}: ${(error as Error).message}`;
      throw new ExplainedError(ErrorCode.SASL_AUTHENTICATION_FAILED, sentence);
    }
  };
  return () => {
    if (token === undefined || performance.now() >= renewalMs) token = renew();
    return token;
  };
}

async function readToken(url: URL) {
  return { text: (await readFile(url, 'utf8')).trim(), seconds: 0 };
}

/** Requests a token with the client credentials grant (RFC 6749, section 4.4). */
async function requestToken({ url, id, secret, scope, encodesHeader, tls }: TokenEndpoint) {
  const credentials = [id, secret].map((each) => (encodesHeader ? encodeURIComponent(each) : each)).join(':');
  const { status, text } = await askIssuer(url, {
    tls,
    headers: { authorization: `Basic ${Buffer.from(credentials).toString('base64')}` },
    form: new URLSearchParams({ grant_type: 'client_credentials', ...(scope ? { scope } : {}) }),
  });
  const { access_token: token, expires_in: seconds, error, error_description: description } = fieldsOf(text);
  if (status === 200 && typeof token === 'string') return { text: token, seconds: Number(seconds) || 0 };
  const reason = [error, description].filter((each) => typeof each === 'string').join(': ');
  throw new Error(`it answers with the status ${status}${reason === '' ? '' : ` (${reason.replaceAll(secret, '…')})`}`);
}

function fieldsOf(text: string): Readonly<Record<string, unknown>> {
  try {
    return JSON.parse(text) ?? {};
  } catch {
    return {};
  }
}
