export const BROWSER = { 'user-agent': 'Mozilla/5.0', 'accept-language': 'en' };

interface Options {
  readonly method?: string;
  readonly body?: object;
  /** Undefined leaves out a header that the console's pages send. */
  readonly headers?: Readonly<Record<string, string | undefined>>;
}

/** As much of a browser as logins need: cookies and redirects. */
export class Visitor {
  /** By name, for all hosts and paths. */
  readonly cookies = new Map<string, string>();
  /** All Set-Cookie headers so far. */
  readonly received: string[] = [];
  readonly #url: string;

  constructor(consoleUrl: string) {
    this.#url = consoleUrl;
  }

  /** The name and the value of the session's cookie. */
  get session(): readonly [string, string] | undefined {
    return [...this.cookies].find(([name]) => name.startsWith('chronik-session-'));
  }

  /** Another browser with the same cookies. */
  copy(consoleUrl = this.#url): Visitor {
    const copy = new Visitor(consoleUrl);
    for (const [name, value] of this.cookies) copy.cookies.set(name, value);
    return copy;
  }

  async send(path: string, { method = 'GET', body, headers }: Options = {}): Promise<Response> {
    const all = {
      ...BROWSER,
      'x-requested-with': 'chronik',
      cookie: [...this.cookies].map((pair) => pair.join('=')).join('; '),
      'content-type': body && 'application/json',
      ...headers,
    };
    const response = await fetch(new URL(path, this.#url), {
      method,
      redirect: 'manual',
      headers: Object.entries(all).filter((entry): entry is [string, string] => entry[1] !== undefined),
      ...(body && { body: JSON.stringify(body) }),
    });
    for (const cookie of response.headers.getSetCookie()) {
      const [, name, value] = /^([^=]+)=([^;]*)/.exec(cookie)!;
      this.received.push(cookie);
      if (value === '') this.cookies.delete(name!);
      else this.cookies.set(name!, value!);
    }
    return response;
  }

  // biome-ignore lint/suspicious/noExplicitAny: tests look into it
  async ask(path: string, options?: Options): Promise<{ status: number; headers: Headers; body: any }> {
    const response = await this.send(path, options);
    const text = await response.text();
    const isJson = response.headers.get('content-type')?.includes('json') === true;
    return { status: response.status, headers: response.headers, body: isJson ? JSON.parse(text) : text };
  }

  /** Where the answer redirects to. */
  async next(path: string): Promise<string> {
    const { status, headers, body } = await this.ask(path);
    const location = headers.get('location');
    if (location === null) throw new Error(`${path} answers ${status}: ${JSON.stringify(body)}`);
    return new URL(location, new URL(path, this.#url)).href;
  }

  /** Signs in at the provider. Resolves with the URL to which that sends the browser back. */
  async callback(account: string, view = '', edit = (url: string) => url): Promise<string> {
    const form = await this.next(edit(await this.next(`_session/oidc?${new URLSearchParams({ view })}`)));
    return this.next(await this.next(`${form}?${new URLSearchParams({ account })}`));
  }

  /** Resolves with what the console's page is then told about the session. */
  async signOn(account: string) {
    await this.next(await this.callback(account));
    return (await this.ask('_session')).body;
  }

  async signIn(user: string, password: string, headers: Options['headers'] = {}): Promise<number> {
    return (await this.ask('_session', { method: 'POST', body: { user, password }, headers })).status;
  }

  /** The names of the topics that the user sees, or the status of the refusal. */
  async topics(): Promise<string[] | number> {
    const { status, body } = await this.ask('_api/topics');
    const names = status === 200 ? body.topics.map(({ name }: { name: string }) => name) : undefined;
    return names?.filter((name: string) => !name.startsWith('_')) ?? status;
  }
}
