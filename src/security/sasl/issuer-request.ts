import type { ConnectionOptions } from 'node:tls';
import { httpRequest, responseText } from '../../base/index.ts';

const ANSWER_BYTES_MAX = 1 << 20;
const TIMEOUT_MS = 5_000;

export interface IssuerRequest {
  readonly tls?: ConnectionOptions | undefined;
  readonly headers?: Readonly<Record<string, string>>;
  /** Form body; makes the request a POST. */
  readonly form?: URLSearchParams;
  readonly signal?: AbortSignal | undefined;
}

/** Sends a request to a token issuer. Rejects without a response. */
export async function askIssuer(
  url: URL,
  { tls, headers, form, signal }: IssuerRequest,
): Promise<{ readonly status: number; readonly text: string; readonly type: string | undefined }> {
  const late = AbortSignal.timeout(TIMEOUT_MS);
  try {
    const response = await httpRequest(url, {
      ...tls,
      body: form?.toString(),
      method: form === undefined ? 'GET' : 'POST',
      headers: {
        accept: 'application/json',
        'user-agent': 'chronik',
        ...(form === undefined ? {} : { 'content-type': 'application/x-www-form-urlencoded' }),
        ...headers,
      },
      signal: signal === undefined ? late : AbortSignal.any([signal, late]),
    });
    const text = await responseText(response, ANSWER_BYTES_MAX);
    if (text === undefined) throw new Error(`its answer has more than ${ANSWER_BYTES_MAX} bytes`);
    return { status: response.statusCode!, text, type: response.headers['content-type'] };
  } catch (error) {
    const { message, code } = error as NodeJS.ErrnoException;
    throw new Error(late.aborted ? `no answer in ${TIMEOUT_MS} ms` : message || code, { cause: error });
  }
}
