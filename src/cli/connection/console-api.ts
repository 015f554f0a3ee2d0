import { CommandError, InterruptedError } from '../failure.ts';
import { terminal } from '../output/terminal.ts';
import { askNode, consoleAddress, loginFailure, type NodeRequest, whyUnavailable } from './node-http.ts';
import type { GlobalOptions } from './session.ts';
import { withKafka } from './with-kafka.ts';

export const URL_OPTION = ['--url <address>', 'URL of the console, if not the one that the brokers advertise'] as const;

/** The console has refused a request. Without a status, it has not answered. */
export class ConsoleError extends CommandError {
  status: number | undefined;
}

/** The routes under /_api of a node's console. */
export class ConsoleApi {
  readonly url: string;
  readonly #security: GlobalOptions['security'];

  constructor(url: string, { security }: Pick<GlobalOptions, 'security'>) {
    this.url = url.replace(/\/$/, '');
    this.#security = security;
  }

  /** `purpose` begins the message if no node has a console. */
  static async find(options: GlobalOptions & { readonly url?: string }, purpose: string): Promise<ConsoleApi> {
    const url =
      options.url ?? (await withKafka(options, (client) => consoleAddress(client, options.security, purpose, '--url')));
    return new ConsoleApi(url, options);
  }

  /** Numbers keep all their digits. Throws ConsoleError, or InterruptedError. */
  async ask<Answer>(path: string, request: NodeRequest = {}): Promise<Answer> {
    const text = await (await this.#open(path, request)).text().catch(this.#failed);
    return (await import('../../decoding/index.ts')).parseJson(text) as Answer;
  }

  /** An answer with one JSON value in each line, as they arrive. Throws like `ask`. */
  async *lines<Line>(path: string): AsyncGenerator<Line, void> {
    const { body } = await this.#open(path, {});
    let rest = '';
    try {
      for await (const text of body!.pipeThrough(new TextDecoderStream())) {
        const lines = (rest + text).split('\n');
        rest = lines.pop()!;
        for (const line of lines) yield JSON.parse(line);
      }
    } catch (error) {
      this.#failed(error as Error);
    }
  }

  readonly #failed = (error: Error): never => {
    if (terminal().interrupted?.aborted === true) throw new InterruptedError('interrupted');
    throw new ConsoleError(
      error instanceof CommandError ? error.message : `${this.url} has ended the answer too early`,
    );
  };

  async #open(path: string, request: NodeRequest): Promise<Response> {
    const asked = { ...request, signal: terminal().interrupted };
    const response = await askNode(`${this.url}/_api/${path}`, this.#security, asked).catch(this.#failed);
    if (response.ok) return response;
    const unavailable = await whyUnavailable(this.url, response);
    const { error = unavailable, hint } = (await response.json().catch(() => ({}))) as Record<
      string,
      string | undefined
    >;
    if (response.status === 401) throw loginFailure(this.url, this.#security, error);
    const message =
      typeof error === 'string' ? [error, hint].filter(Boolean).join('\n') : `${this.url} answers ${response.status}`;
    throw Object.assign(new ConsoleError(message), { status: response.status });
  }
}
