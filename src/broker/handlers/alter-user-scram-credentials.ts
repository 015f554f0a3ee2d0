import { AclOperation, type ApiHandler } from '../../api/index.ts';
import { alterUserScramCredentialsApi } from '../../protocol/generated/alter-user-scram-credentials.ts';
import {
  type AlterUserScramCredentialsRequest,
  type AlterUserScramCredentialsResponseInput,
  ErrorCode,
} from '../../protocol/index.ts';
import {
  jaasPasswordNotice,
  PREPARED_MECHANISM,
  SCRAM_ITERATIONS_MAX,
  SCRAM_ITERATIONS_MIN,
  type ScramCredential,
  ScramMechanism,
  type ScramName,
  scramCredentialOf,
} from '../../security/index.ts';
import { onCluster } from '../cluster/cluster-access.ts';
import { type Refusal, refusalOf } from '../requests/api-errors.ts';
import { duplicatesOf } from '../requests/duplicates.ts';
import type { ClusterUsers } from '../security/cluster-users.ts';
import type { HandlerServices } from '../types.ts';

interface Change {
  readonly name: string;
  readonly mechanism: number;
  /** Null deletes it. */
  readonly credential: ((name: ScramName) => ScramCredential) | null;
  readonly iterations: number;
}

/** AlterUserScramCredentials, version 0: sets and deletes passwords, each user's by itself. */
export function alterUserScramCredentialsHandler({
  users,
  config,
}: HandlerServices): ApiHandler<AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponseInput> {
  const resultsOf = (request: AlterUserScramCredentialsRequest, refusal: Refusal) => ({
    results: [...new Set([...request.deletions, ...request.upsertions].map(({ name }) => name))].map((user) => {
      return { user, ...refusal };
    }),
  });
  return {
    api: alterUserScramCredentialsApi,
    minVersion: 0,
    maxVersion: 0,
    access: onCluster(AclOperation.Alter, (errorCode, request) =>
      resultsOf(request, { errorCode, errorMessage: null }),
    ),
    async handle(_, request) {
      const behind = await refusalOf(() => users.catchUp());
      if (behind !== undefined) return resultsOf(request, behind);
      const changes: Change[] = [
        ...request.deletions.map((each) => ({ ...each, credential: null, iterations: SCRAM_ITERATIONS_MIN })),
        ...request.upsertions.map(({ name, mechanism, iterations, salt, saltedPassword }) => {
          const credential = (scram: ScramName) =>
            scramCredentialOf(scram, saltedPassword, Buffer.from(salt), iterations);
          return { name, mechanism, iterations, credential };
        }),
      ];
      const twice = duplicatesOf(changes.map(({ name }) => name));
      const single = changes.filter(({ name }) => !twice.has(name));
      const results = await Promise.all(
        single.map(async (change) => ({ user: change.name, ...(await apply(users, change, config.string('secure'))) })),
      );
      const errorMessage = 'A user credential cannot be altered twice in the same request';
      const refused = [...twice].map((user) => ({ user, errorCode: ErrorCode.DUPLICATE_RESOURCE, errorMessage }));
      return { results: [...results, ...refused] };
    },
  };
}

async function apply(
  users: ClusterUsers,
  { name, mechanism, credential, iterations }: Change,
  secureFolder: string,
): Promise<Refusal> {
  if (name === '') return refusal(ErrorCode.UNACCEPTABLE_CREDENTIAL, 'Username must not be empty');
  if (mechanism === PREPARED_MECHANISM && credential !== null)
    return (
      (await refusalOf(() => users.setPrepared(name, credential('SCRAM-SHA-256')))) ?? refusal(ErrorCode.NONE, null)
    );
  const scram = (Object.keys(ScramMechanism) as ScramName[]).find((each) => ScramMechanism[each] === mechanism);
  if (scram === undefined) return refusal(ErrorCode.UNSUPPORTED_SASL_MECHANISM, 'Unknown SCRAM mechanism');
  if (iterations < SCRAM_ITERATIONS_MIN) return refusal(ErrorCode.UNACCEPTABLE_CREDENTIAL, 'Too few iterations');
  if (iterations > SCRAM_ITERATIONS_MAX) return refusal(ErrorCode.UNACCEPTABLE_CREDENTIAL, 'Too many iterations');
  const next = credential?.(scram) ?? null;
  const listeners = await users.listenersWithOtherPassword(name, scram, next);
  const notice = listeners.length === 0 ? null : jaasPasswordNotice(name, listeners, secureFolder);
  if (next === null && users.credential(name, scram) === undefined) {
    const message = 'Attempt to delete a user credential that does not exist';
    return refusal(ErrorCode.RESOURCE_NOT_FOUND, notice === null ? message : `${message}. ${notice}`);
  }
  const failure = await refusalOf(() => users.change(name, scram, next));
  return failure ?? refusal(ErrorCode.NONE, notice);
}

function refusal(errorCode: number, errorMessage: string | null): Refusal {
  return { errorCode, errorMessage };
}
