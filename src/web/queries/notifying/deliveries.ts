import { backoffMs, httpRequest, responseText } from '../../../base/index.ts';
import { type LiveConfig, parseReceivers, type Receiver } from '../../../config/index.ts';
import { lasting, type Notice, type RunReport } from '../../../saved-queries/index.ts';
import type { SavedQueryQuestions, ScheduleEntry, WebHost } from '../../api/index.ts';
import { bodyFor } from './messages.ts';

const TIMEOUT_MS = 10_000;
const [PAUSE_MS, PAUSE_MS_MAX] = [1_000, 60_000];
/** Alertmanager keeps alerts only in memory, and expects them again and again. */
const REPEAT_MS = 60_000;
/** These statuses are about one notice, which must not hold up the later ones for ever. */
const REFUSALS: readonly unknown[] = [400, 413, 422];
/** The last notice of a deleted query, or for a removed receiver, is given up after this time. */
const LAST_NOTICE_MS = 3_600_000;

type Query = SavedQueryQuestions['notifications']['answer'];

interface Context {
  readonly host: WebHost;
  readonly consoleUrl: string;
  report(report: RunReport): void;
}

interface Line {
  isBusy: boolean;
  failures: number;
  pausedUntilMs: number;
  repeatedMs: number;
  error?: string | undefined;
}

export function receiversOf(config: LiveConfig): readonly Receiver[] {
  return parseReceivers(config.string('alert.receivers'))!;
}

/** Sends the notices of one query at least once. Each receiver gets them in order, and holds up no other. */
export class Deliveries {
  readonly #name: string;
  readonly #context: Context;
  readonly #lines = new Map<string, Line>();
  #readMs = 0;
  #isReading = false;

  constructor(name: string, context: Context) {
    this.#name = name;
    this.#context = context;
  }

  poll({ hasNotices }: ScheduleEntry): void {
    if (this.#isReading || (!hasNotices && Date.now() - this.#readMs < REPEAT_MS)) return;
    [this.#isReading, this.#readMs] = [true, Date.now()];
    this.#sendAll()
      // The next poll tries again.
      .catch(() => {})
      .finally(() => {
        this.#isReading = false;
      });
  }

  async #sendAll(): Promise<void> {
    // A line that is busy now may delete a notice that the answer still has.
    const busy = new Set([...this.#lines].flatMap(([name, { isBusy }]) => (isBusy ? name : [])));
    const query = await this.#context.host.ownNode.ask('notifications', this.#name);
    const names = new Set([...(query.definition.notify ?? []), ...query.notices.map(({ receiver }) => receiver)]);
    for (const name of this.#lines.keys()) if (!names.has(name)) this.#lines.delete(name);
    for (const name of names) {
      const line = this.#lines.getOrInsert(name, { isBusy: false, failures: 0, pausedUntilMs: 0, repeatedMs: 0 });
      if (isFree(line) && !busy.has(name)) void this.#serve(query, name, line);
    }
  }

  async #serve(query: Query, receiver: string, line: Line): Promise<void> {
    const { host, report } = this.#context;
    line.isBusy = true;
    try {
      const notices = query.notices.filter((notice) => notice.receiver === receiver);
      for (const notice of notices) {
        const skip = (error: Error): void => {
          const isGivenUp = notice.former !== undefined && Date.now() - notice.atMs > LAST_NOTICE_MS;
          if (!isGivenUp && (!REFUSALS.includes(error.cause) || notice === notices.at(-1))) throw error;
          host.logger.warn({ query: this.#name }, `a notification for ${receiver} is dropped: ${error.message}`);
        };
        await this.#send(query, receiver, notice).catch(skip);
        await host.ownNode.ask('noticeDelivered', { name: this.#name, receiver, serial: notice.serial });
      }
      const [changes, isDue] = [
        lasting(query.progress),
        notices.length === 0 && Date.now() - line.repeatedMs > REPEAT_MS / 2,
      ];
      if (this.#receiver(receiver)?.kind === 'alertmanager' && changes.length > 0 && isDue) {
        await this.#send(query, receiver, { changes, atMs: Date.now() });
        line.repeatedMs = Date.now();
      }
      Object.assign(line, { failures: 0, error: undefined });
    } catch (error) {
      line.error = (error as Error).message;
      line.pausedUntilMs = Date.now() + backoffMs(++line.failures, PAUSE_MS, PAUSE_MS_MAX);
      if (line.failures === 1) host.logger.warn({ query: this.#name }, `cannot notify ${receiver}: ${line.error}`);
    }
    line.isBusy = false;
    const errors = [...this.#lines].flatMap(([name, { error }]) => (error === undefined ? [] : [[name, error]]));
    report({ deliveryErrors: Object.fromEntries(errors) });
  }

  #receiver(name: string): Receiver | undefined {
    return receiversOf(this.#context.host.config).find((each) => each.name === name);
  }

  /** Users see the errors, so these have neither the address nor the answer. */
  async #send(query: Query, name: string, notice: Pick<Notice, 'changes' | 'atMs' | 'former'>): Promise<void> {
    const { host, consoleUrl } = this.#context;
    const receiver = this.#receiver(name);
    if (receiver === undefined) throw new Error(`alert.receivers of node ${host.facts.nodeId} lacks it`);
    const url = new URL(receiver.url);
    if (receiver.kind === 'alertmanager')
      url.pathname = url.pathname.replace(/(\/api\/v2\/alerts)?\/*$/, '/api/v2/alerts');
    const about = { name: query.name, definition: notice.former ?? query.definition };
    const body = JSON.stringify(bodyFor(receiver.kind, { query: about, ...notice, consoleUrl }));
    const [headers, signal] = [{ 'content-type': 'application/json' }, AbortSignal.timeout(TIMEOUT_MS)];
    const response = await httpRequest(url, { method: 'POST', headers, body, signal }).catch(({ code }) => {
      throw new Error(
        signal.aborted ? `it has not answered in ${TIMEOUT_MS / 1_000} s` : `it does not answer (${code})`,
      );
    });
    const answer = await responseText(response, 1_000).catch(() => undefined);
    if (response.statusCode! < 300) return;
    host.logger.debug({ receiver: name, answer }, 'a receiver refuses a notification');
    throw new Error(`it answers with status ${response.statusCode}`, { cause: response.statusCode });
  }
}

function isFree({ isBusy, pausedUntilMs }: Line): boolean {
  return !isBusy && Date.now() >= pausedUntilMs;
}
