import { pbkdf2Sync, randomBytes } from 'node:crypto';
import { alterUserScramCredentialsApi } from '../../protocol/generated/alter-user-scram-credentials.ts';
import { describeUserScramCredentialsApi } from '../../protocol/generated/describe-user-scram-credentials.ts';
import { ErrorCode } from '../../protocol/index.ts';
import {
  jaasPasswordNoticeIn,
  PREPARED_MECHANISM,
  preparedPassword,
  SCRAM_ITERATIONS_DEFAULT,
  ScramMechanism,
  type ScramName,
} from '../../security/index.ts';
import { KafkaError } from '../errors.ts';
import type { KafkaClient } from '../kafka-client.ts';

const NAMES = Object.keys(ScramMechanism) as ScramName[];

export interface User {
  readonly name: string;
  readonly mechanisms: readonly string[];
}

/** The users who have a password, sorted by name. */
export async function listUsers(client: KafkaClient): Promise<User[]> {
  const { errorCode, errorMessage, results } = await client.ask(describeUserScramCredentialsApi, { users: null });
  if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, errorMessage);
  return results
    .map(({ user, credentialInfos }) => {
      const has = ({ mechanism }: { readonly mechanism: number }) =>
        NAMES.find((each) => ScramMechanism[each] === mechanism);
      return { name: user, mechanisms: credentialInfos.map((info) => has(info) ?? `mechanism ${info.mechanism}`) };
    })
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/**
 * Sets a user's password for all mechanisms, or deletes it with null. The password itself does not leave this process.
 * Resolves with the broker's notice if PLAIN still uses another password, from a JAAS entry.
 */
export async function changePasswords(
  client: KafkaClient,
  name: string,
  password: string | null,
): Promise<string | undefined> {
  const known = password === null ? (await listUsers(client)).find((user) => user.name === name)?.mechanisms : NAMES;
  let notice: string | undefined;
  // Send the deletion even for an unknown user, because only the response reveals a JAAS entry. A request may name a
  // user only once.
  for (const scram of NAMES.filter((each) => known?.includes(each) ?? true)) {
    const mechanism = ScramMechanism[scram];
    const salt = randomBytes(20);
    const change =
      password === null
        ? { deletions: [{ name, mechanism }], upsertions: [] }
        : { deletions: [], upsertions: [{ name, mechanism, ...salted(scram, password, salt) }] };
    const { results } = await client.ask(alterUserScramCredentialsApi, change);
    const { errorCode, errorMessage } = results[0]!;
    const isAbsent = known === undefined && errorCode === ErrorCode.RESOURCE_NOT_FOUND;
    if (errorCode !== ErrorCode.NONE && !isAbsent) throw new KafkaError(errorCode, errorMessage);
    notice ??= jaasPasswordNoticeIn(errorMessage);
    if (scram === 'SCRAM-SHA-256' && password !== null) await setPrepared(client, name, password, salt);
  }
  return notice;
}

async function setPrepared(client: KafkaClient, name: string, password: string, salt: Buffer): Promise<void> {
  const prepared = preparedPassword(password);
  if (prepared === password) return;
  const upsertions = [{ name, mechanism: PREPARED_MECHANISM, ...salted('SCRAM-SHA-256', prepared, salt) }];
  const { results } = await client.ask(alterUserScramCredentialsApi, { deletions: [], upsertions });
  const { errorCode, errorMessage } = results[0]!;
  // Kafka has no PostgreSQL port, and does not know the mechanism.
  if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.UNSUPPORTED_SASL_MECHANISM)
    throw new KafkaError(errorCode, errorMessage);
}

function salted(name: ScramName, password: string, salt: Buffer) {
  const [bytes, hash] = name === 'SCRAM-SHA-256' ? ([32, 'sha256'] as const) : ([64, 'sha512'] as const);
  const iterations = SCRAM_ITERATIONS_DEFAULT;
  return { iterations, salt, saltedPassword: pbkdf2Sync(password, salt, iterations, bytes, hash) };
}
