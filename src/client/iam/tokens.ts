import { joinedWorkerFile, Thread } from '../../base/index.ts';
import { awsEnvironment } from '../../config/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { ExplainedError } from '../errors.ts';
import type { TokenAnswer, TokenRequest } from './types.ts';

/** Tokens last 15 minutes. They are used for less, so that corrected keys take effect soon. */
const REUSE_MS_MAX = 60_000;
/** Clients that keep failing do not start a thread for each attempt. */
const FAILURE_REUSE_MS = 3_000;
const SIGNING_MS_MAX = 20_000;

interface Entry {
  readonly answer: Promise<TokenAnswer>;
  renewalMs: number;
}

/** Tokens for Amazon MSK, which the clients of one node or command share. */
export class IamTokens {
  readonly #entries = new Map<string, Entry>();

  /** Resolves with a current token. Rejects with KafkaError. */
  async get(request: TokenRequest): Promise<string> {
    for (const [key, { renewalMs }] of this.#entries) if (performance.now() >= renewalMs) this.#entries.delete(key);
    const key = JSON.stringify(request);
    const entry = this.#entries.getOrInsertComputed(key, () => newEntry(request));
    const answer = await entry.answer;
    if ('token' in answer) return answer.token;
    const sentence = `the login has failed: no token for Amazon MSK: ${answer.failure}`;
    throw new ExplainedError(ErrorCode.SASL_AUTHENTICATION_FAILED, sentence);
  }
}

function newEntry(request: TokenRequest): Entry {
  const answer = sign(request).then((signed) => {
    const reuseMs = 'token' in signed ? Math.min(REUSE_MS_MAX, signed.validMs / 2) : FAILURE_REUSE_MS;
    entry.renewalMs = performance.now() + reuseMs;
    return signed;
  });
  const entry = { answer, renewalMs: Number.POSITIVE_INFINITY };
  return entry;
}

/** Amazon's libraries run in a thread, which has an environment of its own, and frees their memory when it ends. */
async function sign(request: TokenRequest): Promise<TokenAnswer> {
  const thread = new Thread<{ sign(request: TokenRequest): TokenAnswer }>({
    program: () => ({ file: joinedWorkerFile('client/iam/signer'), env: awsEnvironment(request.mayAskInstance) }),
    onEnd: (cause) => cause ?? new Error('the signer has ended'),
  });
  const signal = AbortSignal.timeout(SIGNING_MS_MAX);
  try {
    return await thread.call('sign', request, signal);
  } catch (error) {
    const late = `the service for keys has not answered for ${SIGNING_MS_MAX / 1000} s`;
    return { failure: signal.aborted ? late : (error as Error).message };
  } finally {
    void thread.close();
  }
}
