import type { runInProcess } from '../../test/support/run-command.ts';
import { expect } from '../../test/support/system/expect.ts';
import { type Archive, LOGIN } from './archives.ts';
import { BOOTSTRAP, WEB_URL } from './nodes.ts';

// biome-ignore lint/suspicious/noExplicitAny: the JSON of commands and routes is only looked into
export type Json = any;

/** Fields whose content depends on the time and on how far a start has come. */
const CHANGING = new Set([
  'findings',
  'finding',
  'problems',
  'balancer',
  'reassignments',
  'underReplicated',
  'leaderless',
]);

/** Asks the running nodes, and notes the fields of each answer as lines of the interface. */
export class Session {
  readonly archive: Archive;
  readonly #checkout: string;
  readonly #fields: Set<string>;

  constructor(checkout: string, archive: Archive, fields: Set<string>) {
    this.#checkout = checkout;
    this.archive = archive;
    this.#fields = fields;
  }

  get hasUsers(): boolean {
    return this.archive.settings?.['super.users'] !== undefined;
  }

  /** Runs the checkout's own command line, and returns its output. */
  async chronik(words: string, input = ''): Promise<string> {
    const run: typeof runInProcess = (await import(`${this.#checkout}/test/support/run-command.ts`)).runInProcess;
    const { code, stdout, stderr } = await run([...words.split(' '), '--bootstrap', BOOTSTRAP], { input });
    expect(code === 0, `chronik ${words}: ${stderr}`);
    return stdout;
  }

  async json(command: string, argument?: string): Promise<Json> {
    const words = argument === undefined ? command : `${command} ${argument}`;
    return this.#note(`chronik ${command}`, JSON.parse(await this.chronik(`${words} --output json`)));
  }

  /** `route` has a `*` for each parameter. With a body, the request is a POST. */
  async http(route: string, parameters: readonly (string | number)[] = [], body?: object): Promise<Json> {
    const path = parameters.reduce<string>((text, each) => text.replace('*', encodeURIComponent(each)), route);
    const headers = {
      accept: 'application/json, text/event-stream',
      'content-type': 'application/json',
      ...(this.hasUsers ? { authorization: `Basic ${btoa(LOGIN)}` } : {}),
    };
    const response = await fetch(WEB_URL + path, {
      headers,
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    });
    const text = await response.text();
    expect(response.ok, `${path}: ${response.status} ${text}`);
    const answer = JSON.parse(/^data: (.*)$/m.exec(text)?.[1] ?? text);
    return route.includes('*') ? this.#note(`GET ${route}`, answer) : answer;
  }

  #note(source: string, value: Json, path = ''): Json {
    if (Array.isArray(value)) for (const item of value) this.#note(source, item, `${path}[]`);
    else if (typeof value !== 'object') this.#fields.add(`field ${source} ${path}: ${typeof value}`);
    else if (value !== null) {
      for (const [key, item] of Object.entries(value)) {
        this.#fields.add(`field ${source} ${path}.${key}`);
        if (!CHANGING.has(key)) this.#note(source, item, `${path}.${key}`);
      }
    }
    return value;
  }
}
