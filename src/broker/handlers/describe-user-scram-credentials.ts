import { AclOperation, type ApiHandler } from '../../api/index.ts';
import { describeUserScramCredentialsApi } from '../../protocol/generated/describe-user-scram-credentials.ts';
import {
  type DescribeUserScramCredentialsRequest,
  type DescribeUserScramCredentialsResponseInput,
  ErrorCode,
} from '../../protocol/index.ts';
import { ScramMechanism, type ScramName } from '../../security/index.ts';
import { onCluster } from '../cluster/cluster-access.ts';
import { duplicatesOf } from '../requests/duplicates.ts';
import type { HandlerServices } from '../types.ts';

const SUCCESS = { errorCode: ErrorCode.NONE, errorMessage: null } as const;

/** DescribeUserScramCredentials, version 0: which users have a password for which mechanism. */
export function describeUserScramCredentialsHandler({
  users,
}: HandlerServices): ApiHandler<DescribeUserScramCredentialsRequest, DescribeUserScramCredentialsResponseInput> {
  const credentialsOf = (user: string) =>
    (Object.keys(ScramMechanism) as ScramName[]).flatMap((name) => {
      const credential = users.credential(user, name);
      return credential === undefined ? [] : [{ mechanism: ScramMechanism[name], iterations: credential.iterations }];
    });
  const describe = (user: string, isRepeated: boolean) => {
    const refuse = (errorCode: number, text: string) => ({
      user,
      errorCode,
      errorMessage: `${text}: ${user}`,
      credentialInfos: [],
    });
    const twice = 'Cannot describe SCRAM credentials for the same user twice in a single request';
    if (isRepeated) return refuse(ErrorCode.DUPLICATE_RESOURCE, twice);
    const credentialInfos = credentialsOf(user);
    const unknown = 'Attempt to describe a user credential that does not exist';
    return credentialInfos.length === 0
      ? refuse(ErrorCode.RESOURCE_NOT_FOUND, unknown)
      : { user, ...SUCCESS, credentialInfos };
  };
  return {
    api: describeUserScramCredentialsApi,
    minVersion: 0,
    maxVersion: 0,
    access: onCluster(AclOperation.Describe, (errorCode) => ({ errorCode, errorMessage: null, results: [] })),
    handle(_, request) {
      const asked = request.users?.map(({ name }) => name) ?? [];
      const names = asked.length === 0 ? users.names() : [...new Set(asked)];
      const repeated = duplicatesOf(asked);
      return { ...SUCCESS, results: names.map((user) => describe(user, repeated.has(user))) };
    },
  };
}
