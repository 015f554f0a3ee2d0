import { explained, type Meaning, networkFailure } from '../bucket/failures.ts';
import type { Explained } from '../bucket/retry.ts';
import { ACCOUNT_KEY, ENDPOINT, SAS_TOKEN } from './setting-names.ts';
import type { AzureStart } from './start.ts';
import { IdentityError } from './workload-identity.ts';

/** The fields of the client's errors. Their messages are never shown: they can quote a URL with its SAS token. */
interface ClientError {
  readonly name?: string;
  readonly code?: string;
  readonly statusCode?: number;
  readonly response?: { readonly headers: { get(name: string): string | undefined } };
}

/** An answer that the client accepts, but that cannot be used. */
export class AnswerError extends Error {
  readonly meaning: Meaning;

  constructor(meaning: Meaning) {
    super(meaning[1]);
    this.meaning = meaning;
  }
}

const ARCHIVED: Meaning = [
  'denied',
  'the object is archived. Rehydrate it, and remove the rule that moves objects to the archive tier',
];
const PROTECTED: Meaning = ['denied', 'the container has an immutability policy or a legal hold: use one without'];

export const BEYOND_END: Meaning = ['invalid', 'the object ends before the bytes that are asked for'];
export const BROKEN: Meaning = ['unreachable', 'the connection broke', 'soon'];
export const INCOMPLETE: Meaning = ['unreachable', 'its answer is incomplete, or no XML', 'soon'];
export const HIERARCHICAL: Meaning = [
  'denied',
  'accounts with a hierarchical namespace (Data Lake Storage) are not supported, because they list objects in another order: use an account without one',
];

/** Meanings of the error codes in Azure's responses. */
const CODES: Readonly<Record<string, Meaning>> = {
  BlobNotFound: ['missing', 'there is no such object'],
  ContainerNotFound: ['denied', 'there is no such container: create it, or correct its name in the address'],
  ContainerBeingDeleted: ['denied', 'the container is being deleted'],
  AccountIsDisabled: ['denied', 'the account is disabled'],
  AccountRequiresHttps: ['denied', `the account demands TLS: ${ENDPOINT} must start with https://`],
  KeyBasedAuthenticationNotPermitted: ['denied', 'the account forbids keys: use workload identity'],
  InvalidRange: BEYOND_END,
  Md5Mismatch: ['invalid', 'the bytes were damaged on the way: their checksum differs', 'soon'],
  // The first upload of a name that completes discards the blocks of all others.
  InvalidBlockList: ['busy', 'the store has forgotten this upload, so it has to start again'],
  OperationTimedOut: ['busy', 'it has not finished the request in time', 'soon'],
  ServerBusy: ['busy', 'it gets too many requests', 'later'],
  BlobArchived: ARCHIVED,
  BlobBeingRehydrated: ARCHIVED,
  BlobImmutableDueToPolicy: PROTECTED,
  BlobImmutableDueToLegalHold: PROTECTED,
  // Not codes of Azure: the client's names for answers that break off.
  PARSE_ERROR: INCOMPLETE,
  AbortError: BROKEN,
  SnapshotsPresent: ['denied', 'the object has snapshots: delete them'],
};

/** `doing` names the request for the message, such as "read topics/a/1". */
export function explain(thrown: unknown, doing: string, start: AzureStart): Explained {
  const retryAfter = (thrown as ClientError).response?.headers.get('retry-after');
  return explained(
    `${doing} in the container ${start.container} at ${start.endpoint}`,
    meaning(thrown, start),
    retryAfter,
  );
}

/** Responses without a body have their code only in a header. */
export function codeOf(thrown: unknown): string {
  const { response, code, name } = thrown as ClientError;
  return /^\w+$/.exec(response?.headers.get('x-ms-error-code') ?? code ?? name ?? '')?.[0] ?? '';
}

function meaning(thrown: unknown, start: AzureStart): Meaning {
  if (thrown instanceof AnswerError || thrown instanceof IdentityError) return thrown.meaning;
  const [code, status = 0] = [codeOf(thrown), (thrown as ClientError).statusCode];
  const known = CODES[code] ?? networkFailure(thrown, ENDPOINT);
  if (known !== undefined) return known;
  const answer = `it answers ${status} ${code}`.trim();
  if (status === 429) return CODES['ServerBusy']!;
  if (status >= 500) return ['busy', answer, status === 503 ? 'later' : 'soon'];
  if (status === 401 || status === 403) return ['denied', `${answer}: ${refusal(start)}`];
  // Only the codes above say that an object is missing: a wrong response must not look like lost data.
  if (status >= 400) return [status === 404 ? 'denied' : 'invalid', answer];
  return ['invalid', `it does not answer as Azure does (${code}): is ${ENDPOINT} right?`];
}

function refusal({ account, login }: AzureStart): string {
  const firewall = 'and that the account’s firewall admits this machine';
  if (login.kind === 'identity')
    return `check that the identity has the role Storage Blob Data Contributor, ${firewall}`;
  if (login.kind === 'key')
    return `check that ${ACCOUNT_KEY} is a key of the account ${account}, that the clock is right, ${firewall}`;
  const endMs = Date.parse(new URLSearchParams(login.secret).get('se') ?? '');
  if (endMs < Date.now()) return `the SAS token has expired at ${new Date(endMs).toISOString()}: renew ${SAS_TOKEN}`;
  return `check that ${SAS_TOKEN} is for this container and allows to read, write, delete and list, ${firewall}`;
}
