import { KafkaClient } from '../../src/client/index.ts';
import type { runInProcess } from '../../test/support/run-command.ts';
import { expect } from '../../test/support/system/expect.ts';
import { type Archive, LOGIN } from './archives.ts';
import { kafkaPort, WEB_URL } from './nodes.ts';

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
  readonly bootstrap: string;
  readonly client: KafkaClient;
  readonly #checkout: string;
  readonly #fields: Set<string>;

  constructor(checkout: string, archive: Archive, fields = new Set<string>(), at = 0) {
    this.bootstrap = `127.0.0.1:${kafkaPort(at)}`;
    this.client = new KafkaClient([{ host: '127.0.0.1', port: kafkaPort(at) }]);
    this.#checkout = checkout;
    this.archive = archive;
    this.#fields = fields;
  }

  /** A session for commands and Kafka requests to the source of the archive's link. */
  atSource(): Session {
    return new Session(this.#checkout, this.archive, new Set(), this.archive.folders.length);
  }

  get hasUsers(): boolean {
    return this.archive.settings?.['super.users'] !== undefined;
  }

  /** Runs the checkout's own command line, and returns its output. */
  async chronik(words: string, input = ''): Promise<string> {
    const run: typeof runInProcess = (await import(`${this.#checkout}/test/support/run-command.ts`)).runInProcess;
    const { code, stdout, stderr } = await run([...words.split(' '), '--bootstrap', this.bootstrap], { input });
    expect(code === 0, `chronik ${words}: ${stdout.slice(-2_000)}${stderr}`);
    return stdout;
  }

  /** Notes no fields, for answers that depend on the moment. */
  async peek(words: string): Promise<Json> {
    return JSON.parse(await this.chronik(`${words} --output json`));
  }

  async json(command: string, argument?: string): Promise<Json> {
    return this.#note(
      `chronik ${command}`,
      await this.peek(argument === undefined ? command : `${command} ${argument}`),
    );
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
