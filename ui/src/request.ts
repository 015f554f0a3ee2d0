import { signal } from '@preact/signals';

/** Number of pending requests and of console parts being loaded. */
export const pending = signal(0);

/** Counts the responses that demand authentication. */
export const unauthorized = signal(0);

/** A response with an error status, or no response (status 0). */
export class RequestError extends Error {
  readonly status: number;
  /** The JSON of the response. */
  readonly answer: object;
  constructor(status: number, message: string, answer: object = {}) {
    super(message);
    this.answer = answer;
    this.status = status;
  }
}

/** Whether the server may have carried out the request that failed with this error. 502 and 504 come from proxies. */
export function isUnanswered(error: unknown): boolean {
  return !(error instanceof RequestError) || [0, 502, 504].includes(error.status);
}

/** A name for a request. `crypto.randomUUID` exists only with HTTPS or on localhost. */
export function newRequestId(): string {
  return crypto.getRandomValues(new Uint32Array(4)).join('-');
}

export interface RequestOptions {
  readonly method?: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** Sent as JSON. */
  readonly body?: unknown;
  /** Sent as it is, instead of `body`: a file, or JSON text whose numbers must not change. */
  readonly content?: { readonly type: string; readonly data: string | Blob };
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
}

/** Asks the server. `path` has no slash at the beginning, because the console may be below another path. */
export async function request<Answer>(path: string, options: RequestOptions = {}): Promise<Answer> {
  pending.value++;
  try {
    const response = await send(path, options);
    return (response.status === 204 ? undefined : await response.json()) as Answer;
  } finally {
    pending.value--;
  }
}

/** Returns the raw response, for streams and bodies that are not JSON. Throws RequestError. */
export async function send(path: string, options: RequestOptions = {}): Promise<Response> {
  const { method = 'GET', body, signal: abort, headers } = options;
  const content = body === undefined ? options.content : { type: 'application/json', data: JSON.stringify(body) };
  let response: Response;
  try {
    response = await fetch(withEscapedDots(path), {
      method,
      headers: {
        // Shows the server that no other site has sent this.
        'x-requested-with': 'chronik',
        ...headers,
        ...(content === undefined ? {} : { 'content-type': content.type }),
      },
      ...(content === undefined ? {} : { body: content.data }),
      ...(abort === undefined ? {} : { signal: abort }),
    });
  } catch (error) {
    if (abort?.aborted) throw error;
    throw new RequestError(0, 'The server does not respond. Is it running?');
  }
  if (response.ok) return response;
  if (response.status === 401) unauthorized.value++;
  const answer = await response.json().catch(() => ({}));
  const reason = answer.message ?? answer.error?.reason ?? answer.error;
  throw new RequestError(
    response.status,
    typeof reason === 'string' ? reason : `The server responded with status ${response.status}.`,
    answer,
  );
}

/** A browser takes the names `.` and `..` for folders. The server removes the `~` again. */
function withEscapedDots(path: string): string {
  return path.replace(/^[^?]*/, (start) => start.replace(/(?<=\/)~*\.\.?(?=\/|$)/g, '~$&'));
}

/** Calls `onLine` for each line of a streamed NDJSON response. Resolves at its end. */
export async function requestLines<Line>(
  path: string,
  options: RequestOptions,
  onLine: (line: Line) => void,
): Promise<void> {
  const response = await send(path, options);
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (;;) {
    const { done, value } = await reader.read();
    const lines = (rest + (value ?? '')).split('\n');
    rest = done ? '' : lines.pop()!;
    for (const line of lines) if (line !== '') onLine(JSON.parse(line) as Line);
    if (done) return;
  }
}

/** Appends query parameters to a path, which may already have some. Omits undefined and empty values, and repeats the name for a list. */
export function withQuery(path: string, query: Readonly<Record<string, unknown>>): string {
  const parameters = new URLSearchParams();
  for (const [name, value] of Object.entries(query))
    for (const each of [value].flat())
      if (each !== undefined && each !== null && each !== '') parameters.append(name, String(each));
  const text = parameters.toString();
  if (text === '') return path;
  return `${path}${path.includes('?') ? '&' : '?'}${text}`;
}
