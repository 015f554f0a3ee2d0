import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import type { ConnectionOptions } from 'node:tls';

const ANSWER_BYTES_MAX = 1 << 20;
const TIMEOUT_MS = 5_000;

export interface IssuerRequest {
  readonly tls?: ConnectionOptions | undefined;
  readonly headers?: Readonly<Record<string, string>>;
  /** Form body; makes the request a POST. */
  readonly form?: URLSearchParams;
  readonly signal?: AbortSignal | undefined;
}

/** Sends a request to a token issuer. Avoids `fetch`, which cannot be given a custom CA. Rejects without a response. */
export async function askIssuer(
  url: URL,
  { tls, headers, form, signal }: IssuerRequest,
): Promise<{ readonly status: number; readonly text: string; readonly type: string | undefined }> {
  const isEncrypted = url.protocol === 'https:';
  const { request } = isEncrypted ? process.getBuiltinModule('node:https') : process.getBuiltinModule('node:http');
  const late = AbortSignal.timeout(TIMEOUT_MS);
  const asked = request(url, {
    ...(isEncrypted ? tls : {}),
    method: form === undefined ? 'GET' : 'POST',
    headers: {
      accept: 'application/json',
      connection: 'close',
      'user-agent': 'chronik',
      ...(form === undefined ? {} : { 'content-type': 'application/x-www-form-urlencoded' }),
      ...headers,
    },
    signal: signal === undefined ? late : AbortSignal.any([signal, late]),
  });
  try {
    // Errors after the headers reach the reader of the response.
    asked.on('error', () => {}).end(form?.toString());
    const [response] = (await once(asked, 'response')) as [IncomingMessage];
    let answer = Buffer.alloc(0);
    for await (const chunk of response) {
      answer = Buffer.concat([answer, chunk]);
      if (answer.length > ANSWER_BYTES_MAX) throw new Error(`its answer has more than ${ANSWER_BYTES_MAX} bytes`);
    }
    return { status: response.statusCode!, text: answer.toString(), type: response.headers['content-type'] };
  } catch (error) {
    const { message, code } = error as NodeJS.ErrnoException;
    throw new Error(late.aborted ? `no answer in ${TIMEOUT_MS} ms` : message || code, { cause: error });
  }
}
