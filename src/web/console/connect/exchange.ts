import { readFile } from 'node:fs/promises';
import { HttpError, httpRequest, responseText } from '../../../base/index.ts';
import type { ConnectWorker, LiveConfig } from '../../../config/index.ts';

/** Maximum response size. One response holds the settings and stack traces of all connectors. */
const ANSWER_BYTES_MAX = 32 * 1024 * 1024;
/** Connection timeout. A host that is down must not use the whole request timeout while other workers are up. */
const CONNECT_MS_MAX = 5_000;

export interface WorkerRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  readonly path: string;
  readonly body?: object | undefined;
}

export interface WorkerAnswer {
  readonly status: number;
  readonly text: string;
}

/** A worker did not respond. The message continues a sentence that begins with the worker's URL. */
export class NoAnswer extends Error {
  /** The worker may have received the request. */
  readonly wasSent: boolean;
  readonly isLate: boolean;

  constructor(message: string, wasSent: boolean, isLate = false) {
    super(message);
    this.wasSent = wasSent;
    this.isLate = isLate;
  }
}

/**
 * Sends one request to one worker. Follows no redirects, so only configured URLs are contacted. Rejects with NoAnswer.
 */
export async function exchange(
  { address, login }: ConnectWorker,
  { method, path, body }: WorkerRequest,
  config: LiveConfig,
): Promise<WorkerAnswer> {
  const url = new URL(address);
  const headers = {
    accept: 'application/json',
    ...(body === undefined ? {} : { 'content-type': 'application/json' }),
    ...(login === undefined ? {} : { authorization: `Basic ${Buffer.from(login).toString('base64')}` }),
  };
  const tls = url.protocol === 'https:' ? await tlsFiles(config) : {};
  const timeoutMs = config.number('connect.request.timeout.ms');
  const late = AbortSignal.timeout(timeoutMs);
  const unreachable = new AbortController();
  const connecting = setTimeout(() => unreachable.abort(), CONNECT_MS_MAX);
  let wasSent = false;
  try {
    const response = await httpRequest(url, {
      ...tls,
      method,
      path: url.pathname.replace(/\/$/, '') + path,
      headers,
      body: JSON.stringify(body),
      signal: AbortSignal.any([late, unreachable.signal]),
      onConnect() {
        wasSent = true;
        clearTimeout(connecting);
      },
    });
    const text = await responseText(response, ANSWER_BYTES_MAX);
    if (text !== undefined) return { status: response.statusCode!, text };
  } catch (error) {
    if (late.aborted)
      throw new NoAnswer(`does not respond within ${timeoutMs / 1_000} s (connect.request.timeout.ms)`, wasSent, true);
    if (unreachable.signal.aborted)
      throw new NoAnswer(`accepts no connection within ${CONNECT_MS_MAX / 1_000} s`, false);
    throw new NoAnswer(explain(error as Error), wasSent);
  } finally {
    clearTimeout(connecting);
  }
  throw new NoAnswer(`sends more than ${ANSWER_BYTES_MAX / 1024 / 1024} MB`, true);
}

/** Reads the TLS files for each request, so that renewed certificates need no restart. */
async function tlsFiles(config: LiveConfig): Promise<object> {
  const { createSecureContext } = process.getBuiltinModule('node:tls');
  const read = async (setting: string, options: (pem: string) => object): Promise<object> => {
    const file = config.string(setting);
    if (file === '') return {};
    try {
      const pem = await readFile(file, 'utf8');
      if (!pem.includes('-----BEGIN CERTIFICATE-----')) throw new Error('it has no certificate in PEM format');
      createSecureContext(options(pem));
      return options(pem);
    } catch (error) {
      throw new HttpError(503, `the file in ${setting} cannot be used: ${(error as Error).message}`);
    }
  };
  return {
    ...(await read('connect.ssl.truststore.location', (ca) => ({ ca }))),
    ...(await read('connect.ssl.keystore.location', (pem) => ({ key: pem, cert: pem }))),
  };
}

function explain({ code = '', message }: NodeJS.ErrnoException): string {
  if (code === 'ECONNREFUSED') return 'refuses the connection: check that the worker runs';
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') return 'has an unknown host name: check connect.workers';
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return 'has a certificate for another host: use that name in connect.workers';
  if (/alert.*(certificate|unknown ca)/i.test(message))
    return 'requires a client certificate that it trusts: set connect.ssl.keystore.location';
  if (/CERT|UNABLE_TO_VERIFY/.test(code))
    return `has a certificate that is not trusted (${code}): check it and connect.ssl.truststore.location`;
  if (/wrong version number|packet length too long/.test(message))
    return 'does not speak TLS: use http:// in connect.workers';
  if (code === 'ECONNRESET' || code === 'EPIPE' || code.startsWith('HPE_'))
    return 'closed the connection without an HTTP answer: it may be stopping, or expect https:// in connect.workers';
  return `cannot be reached (${code || message})`;
}
