import { type KafkaClient, KafkaError, listAcls, readAclPolicy } from '../../../client/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import {
  type AccessQuestion,
  type AclPolicy,
  type AclRule,
  checkAccess,
  questionProblem,
  superUsersOf,
} from '../../../security/index.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { CommandError, UsageError } from '../../failure.ts';
import { note, printJson, printLine } from '../../output/output.ts';
import { aclRecord } from './acl-record.ts';

/** `chronik acl check`. Throws CommandError if anything is denied. */
export async function checkAcls(questions: readonly AccessQuestion[], options: GlobalOptions): Promise<void> {
  const problem = questions.map(questionProblem).find((each) => each !== undefined);
  if (problem !== undefined) throw new UsageError(problem);
  const { acls, policy } = await withKafka(options, readRules);
  const answers = questions.map((question) => {
    const { isAllowed, reason, acl, exceptions } = checkAccess(question, acls, policy);
    const { principal, operation, resource, name } = aclRecord(question);
    return {
      principal,
      operation,
      resource,
      name,
      allowed: isAllowed,
      reason,
      acl: acl === undefined ? null : aclRecord(acl),
      exceptions: exceptions.map(aclRecord),
    };
  });
  if (options.output === 'json') printJson(answers);
  else
    for (const { operation, resource, name, allowed, reason, acl, exceptions } of answers) {
      printLine(`${allowed ? 'allowed' : 'denied'}: ${operation} on ${resource} ${name}, because ${reason}`);
      if (acl !== null) printLine(`  ${aclText(acl)}`);
      for (const each of exceptions) printLine(`  but: ${aclText(each)}`);
    }
  const denied = answers.filter(({ allowed }) => !allowed).length;
  if (denied > 0) throw new CommandError(`${denied} of ${answers.length} denied`);
}

function aclText(acl: ReturnType<typeof aclRecord>): string {
  const { permission, principal, operation, resource, name, pattern, host } = acl;
  const from = host === '*' ? '' : ` from ${host}`;
  return `${permission} ${principal} ${operation} on ${resource} ${name} (${pattern})${from}`;
}

async function readRules(client: KafkaClient): Promise<{ acls: readonly AclRule[]; policy: AclPolicy | undefined }> {
  try {
    return { acls: await listAcls(client), policy: await readPolicy(client) };
  } catch (error) {
    if (error instanceof KafkaError && error.is(ErrorCode.SECURITY_DISABLED)) return { acls: [], policy: undefined };
    throw error;
  }
}

async function readPolicy(client: KafkaClient): Promise<AclPolicy> {
  const policy = await readAclPolicy(client);
  if (policy === undefined)
    note(
      'only ACLs are considered: super.users and allow.everyone.if.no.acl.found may allow more, and reading them needs a Chronik broker and DescribeConfigs on the cluster',
    );
  return policy ?? { superUsers: superUsersOf(''), allowIfNoAcl: false };
}
