// Signs tokens for Amazon MSK.
import { setTimeout } from 'node:timers/promises';
import { parentPort } from 'node:worker_threads';
import { fromIni, fromNodeProviderChain, fromTemporaryCredentials } from '@aws-sdk/credential-providers';
import { generateAuthTokenFromCredentialsProvider } from 'aws-msk-iam-sasl-signer-js';
import { Channel, type ChannelMessage } from '../../base/index.ts';
import type { TokenAnswer, TokenRequest } from './types.ts';

/** MSK refuses to renew a session for another principal, and the library's own name for a session contains the time. */
const SESSION_NAME = process.env['AWS_ROLE_SESSION_NAME'] || 'chronik';
const FIRST_BACKOFF_MS = 500;

function keysOf({ profile, role, region, stsRegion }: TokenRequest): ReturnType<typeof fromIni> {
  // Other modes than this one may ask the machine's metadata service.
  const clientConfig = { region: stsRegion ?? region, defaultsMode: 'standard' } as const;
  const found =
    profile === undefined
      ? fromNodeProviderChain({ clientConfig, roleSessionName: SESSION_NAME })
      : fromIni({ clientConfig, profile });
  if (role === undefined) return found;
  const { arn, sessionName = SESSION_NAME, externalId, keys } = role;
  const params = { RoleArn: arn, RoleSessionName: sessionName, ExternalId: externalId };
  return fromTemporaryCredentials({ clientConfig, params, masterCredentials: keys ?? found });
}

/** Repeats a failed request as Amazon's library for Java does: after a random part of a pause that doubles. */
async function fetchKeys(request: TokenRequest): ReturnType<ReturnType<typeof keysOf>> {
  for (let retries = 0; ; retries++) {
    try {
      return await keysOf(request)();
    } catch (error) {
      if (retries === request.retriesMax || isFinal(error as Error, request)) throw error;
    }
    await setTimeout(Math.random() * Math.min(request.backoffMsMax, FIRST_BACKOFF_MS * 2 ** retries));
  }
}

/** Whether a service has refused the request, or the keys were only looked for in variables and files. */
function isFinal(error: Error & { $metadata?: { httpStatusCode?: number } }, request: TokenRequest): boolean {
  if (error.name === 'CredentialsProviderError') return !request.mayAskInstance;
  return error.$metadata?.httpStatusCode !== undefined;
}

async function sign(request: TokenRequest): Promise<TokenAnswer> {
  // For keys that expire soon, the signer would write a fraction of seconds into the token.
  const { expiration, ...keys } = await fetchKeys(request);
  const { token, expiryTime } = await generateAuthTokenFromCredentialsProvider({
    region: request.region,
    awsCredentialsProvider: async () => keys,
  });
  return { token, validMs: Math.min(expiryTime, expiration?.getTime() ?? expiryTime) - Date.now() };
}

function explain({ name, message }: Error, { profile, mayAskInstance }: TokenRequest): string {
  const [detail] = message.split('\n');
  if (name !== 'CredentialsProviderError') return `${name}: ${detail}`;
  if (profile !== undefined) return `the profile ${profile} gives no keys (${detail})`;
  if (mayAskInstance) return `there are no keys: check that this machine or container has a role (${detail})`;
  return `there are no keys: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or awsProfileName in sasl.jaas.config; for the role of this machine or container, add the line sasl.aws.credentials=instance (${detail})`;
}

const channel = new Channel((message) => parentPort!.postMessage(message), {
  sign: (request: TokenRequest) => sign(request).catch((error: Error) => ({ failure: explain(error, request) })),
});
parentPort!.on('message', (message: ChannelMessage) => channel.receive(message));
