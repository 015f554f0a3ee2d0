import { setTimeout as sleep } from 'node:timers/promises';
import { Admin, type BaseOptions } from '@platformatic/kafka';
import type { ConnectionSecurity } from '../../client/index.ts';
import { isElecting } from '../failure.ts';
import type { OutputFormat } from '../output/output.ts';
import { bootstrapBrokers } from './addresses.ts';

export { bootstrapBrokers };

/** What every command has: where the brokers are and how to show results. */
export interface GlobalOptions {
  readonly bootstrap: string;
  readonly output: OutputFormat;
  /** How to encrypt and log in. */
  readonly security?: ConnectionSecurity;
}

const CONNECT_TIMEOUT_MS = 5_000;
const REQUEST_TIMEOUT_MS = 30_000;
/** How long a command waits for the election of a leader. The client library waits for less than a second. */
const ELECTION_MS = 15_000;
const ELECTION_RETRY_MS = 250;

/** Options for the clients of one command. */
export function clientOptions(options: GlobalOptions): BaseOptions {
  return {
    clientId: 'chronik-cli',
    bootstrapBrokers: bootstrapBrokers(options),
    retries: 3,
    retryDelay: 250,
    connectTimeout: CONNECT_TIMEOUT_MS,
    timeout: REQUEST_TIMEOUT_MS,
    // A tool that asks about a topic must not make one.
    autocreateTopics: false,
    ...librarySecurity(options.security),
  };
}

/** The same in the words of the client library. */
function librarySecurity({ tls, login }: ConnectionSecurity = {}): Pick<BaseOptions, 'tls' | 'sasl'> {
  return {
    ...(tls === undefined ? {} : { tls }),
    ...(login === undefined
      ? {}
      : { sasl: { mechanism: login.mechanism, username: login.user, password: login.password } }),
  };
}

/** Runs `work` with an admin client and closes it in any case. */
export async function withAdmin<Result>(
  options: GlobalOptions,
  work: (admin: Admin) => Promise<Result>,
): Promise<Result> {
  const admin = new Admin(clientOptions(options));
  try {
    return await work(admin);
  } finally {
    await admin.close();
  }
}

/** Repeats a request for metadata while a partition is without a leader. */
export async function whenLed<Result>(ask: () => Promise<Result>): Promise<Result> {
  const startMs = performance.now();
  for (;;) {
    try {
      return await ask();
    } catch (error) {
      if (!isElecting(error) || performance.now() - startMs > ELECTION_MS) throw error;
      await sleep(ELECTION_RETRY_MS);
    }
  }
}
