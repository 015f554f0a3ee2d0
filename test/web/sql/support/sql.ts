import { sendRecords } from '../../../../src/client/index.ts';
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
