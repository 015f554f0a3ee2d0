import { createTopics, sendRecords } from '../../../../src/client/index.ts';
import type { RecordInput } from '../../../../src/protocol/index.ts';
import { registryModule } from '../../../../src/web/registry/index.ts';
import { sqlModule } from '../../../../src/web/sql/index.ts';
import { type Answer, startWeb, type TestWeb } from '../../host/support/web.ts';

/** A server with the SQL routes, whose engine process stays for all tests of a file. */
export class TestSql implements AsyncDisposable {
  readonly web: TestWeb;

  private constructor(web: TestWeb) {
    this.web = web;
  }

  static async start(
    topics: readonly (string | { readonly name: string; readonly partitions: number })[],
    settings: Readonly<Record<string, string>> = {},
  ): Promise<TestSql> {
    // With the default, a query gets a hundredth of a busy machine.
    const all = Object.entries({ 'sql.niceness': '0', ...settings });
    return new TestSql(await startWeb([sqlModule, registryModule], { topics }, { settings: all }));
  }

  async createTopic(name: string): Promise<void> {
    await createTopics(this.web.services.kafka, [{ name, partitions: 1, replicationFactor: 1, settings: [] }]);
  }

  /** Values are sent as JSON, unless they are bytes or text. */
  async send(topic: string, values: readonly unknown[], partition = 0): Promise<void> {
    const records = values.map((value): RecordInput => ({ timestamp: Date.now(), value: bytesOf(value) }));
    await this.sendRecords(topic, records, partition);
  }

  sendRecords(topic: string, records: readonly RecordInput[], partition = 0): Promise<number[]> {
    return sendRecords(this.web.services.kafka, { topic, partition }, records);
  }

  ask(query: string, more: Record<string, unknown> = {}): Promise<Answer> {
    return this.web.request('/_sql', { method: 'POST', body: { query, timeout_secs: 60, ...more } });
  }

  /** With parameters as JSON text, whose numbers keep their digits. */
  async askWith(query: string, parameters: string): Promise<Answer['body']> {
    const body = `{"query":${JSON.stringify(query)},"parameters":${parameters},"timeout_secs":60}`;
    const headers = { 'content-type': 'application/json' };
    return (await fetch(`${this.web.url}/_sql`, { method: 'POST', headers, body })).json();
  }

  /** Registers a schema, and returns the bytes that name it before a value. */
  async register(subject: string, schema: { schema: string; schemaType?: string }): Promise<Buffer> {
    const { body } = await this.web.request(`/subjects/${subject}/versions`, { method: 'POST', body: schema });
    if (body.id === undefined) throw new Error(JSON.stringify(body));
    const mark = Buffer.alloc(5);
    mark.writeInt32BE(body.id, 1);
    return mark;
  }

  /** The rows of a query that must succeed. */
  async rows(query: string, more: Record<string, unknown> = {}): Promise<Record<string, unknown>[]> {
    const { status, body } = await this.ask(query, more);
    if (status !== 200) throw new Error(`${status}: ${JSON.stringify(body)}`);
    return body.rows;
  }

  /** The answer in another format. */
  async text(query: string, format: string, more: Record<string, unknown> = {}): Promise<string> {
    const body = JSON.stringify({ query, format, timeout_secs: 60, ...more });
    const headers = { 'content-type': 'application/json' };
    return (await fetch(`${this.web.url}/_sql`, { method: 'POST', headers, body })).text();
  }

  /** The lines of the format `events`. */
  async events(query: string): Promise<Record<string, unknown>[]> {
    const lines = (await this.text(query, 'events')).trim().split('\n');
    return lines.map((line) => JSON.parse(line));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.web[Symbol.asyncDispose]();
  }
}

function bytesOf(value: unknown): Buffer | null {
  if (value === null || Buffer.isBuffer(value)) return value;
  return Buffer.from(typeof value === 'string' ? value : JSON.stringify(value));
}
